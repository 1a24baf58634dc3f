import type { PointerStore } from '@signaldb/iceberg-catalog';
import { type Machine, proposeOrThrow } from '../state/machine.ts';

/** Keeps the Iceberg catalog's pointers to tables in the state machine. */
export function createPointerStore(machine: Machine): PointerStore {
  const namespace = async (name: string) => (await machine.read()).namespaces.get(name);
  const swapAll: PointerStore['compareAndSwapAll'] = (changes) =>
    proposeOrThrow(machine, { type: 'swap-pointers', changes });
  return {
    listNamespaces: async () => [...(await machine.read()).namespaces.keys()].sort(),
    namespaceProperties: async (name) => {
      const record = await namespace(name);
      return record && Object.fromEntries(record.properties);
    },
    createNamespace: (name, properties) =>
      proposeOrThrow(machine, { type: 'create-namespace', namespace: name, properties: Object.entries(properties) }),
    setNamespaceProperties: (name, properties) =>
      proposeOrThrow(machine, { type: 'set-namespace', namespace: name, properties: Object.entries(properties) }),
    dropNamespace: (name) => proposeOrThrow(machine, { type: 'drop-namespace', namespace: name }),
    get: async (name, table) => (await namespace(name))?.tables.get(table) ?? null,
    entries: async (name) => (await namespace(name))?.tables ?? new Map(),
    compareAndSwap: (name, table, expected, next) => swapAll([{ namespace: name, table, expected, next }]),
    compareAndSwapAll: swapAll,
  };
}
