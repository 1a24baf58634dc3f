import type { Properties } from '@signaldb/iceberg';
import type { PointerChange, PointerStore } from '../pointers.ts';

/** Keeps pointers in memory, for tests. */
export function createMemoryPointers(): PointerStore {
  const namespaces = new Map<string, { properties: Properties; readonly tables: Map<string, string> }>();
  const matches = (change: PointerChange) => {
    const tables = namespaces.get(change.namespace)?.tables;
    return tables !== undefined && (tables.get(change.table) ?? null) === change.expected;
  };
  const apply = ({ namespace, table, next }: PointerChange) => {
    const { tables } = namespaces.get(namespace)!;
    if (next === null) tables.delete(table);
    else tables.set(table, next);
  };
  const swapAll = (changes: readonly PointerChange[]) => {
    if (!changes.every(matches)) return false;
    for (const change of changes) apply(change);
    return true;
  };
  return {
    listNamespaces: async () => [...namespaces.keys()].sort(),
    namespaceProperties: async (namespace) => namespaces.get(namespace)?.properties,
    createNamespace: async (namespace, properties) => {
      if (namespaces.has(namespace)) return false;
      namespaces.set(namespace, { properties, tables: new Map() });
      return true;
    },
    setNamespaceProperties: async (namespace, properties) => {
      const found = namespaces.get(namespace);
      if (found) found.properties = properties;
      return found !== undefined;
    },
    dropNamespace: async (namespace) => {
      const found = namespaces.get(namespace);
      if (!found) return 'missing';
      if (found.tables.size > 0) return 'not-empty';
      namespaces.delete(namespace);
      return 'dropped';
    },
    get: async (namespace, table) => namespaces.get(namespace)?.tables.get(table) ?? null,
    entries: async (namespace) => new Map(namespaces.get(namespace)?.tables),
    compareAndSwap: async (changes) => swapAll(changes),
  };
}
