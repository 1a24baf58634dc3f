import { GrpcError } from '@signaldb/grpc';
import { CatalogError } from '@signaldb/iceberg';
import type { PointerStore } from '@signaldb/iceberg-catalog';
import { type Machine, proposeOrThrow } from '../state/machine.ts';

/** Keeps the Iceberg catalog's pointers to tables in the state machine. */
export function createPointerStore(machine: Machine): PointerStore {
  // Without a majority, the catalog is unavailable and not broken. Queriers then read the object store.
  const read = () =>
    machine.read().catch((cause) => {
      if (!(cause instanceof GrpcError)) throw cause;
      throw new CatalogError('ServiceUnavailableException', cause.details, { cause });
    });
  const namespace = async (name: string) => (await read()).namespaces.get(name);
  return {
    listNamespaces: async () => [...(await read()).namespaces.keys()].sort(),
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
    compareAndSwap: (changes) => proposeOrThrow(machine, { type: 'swap-pointers', changes }),
  };
}
