import { folderOfFile, type RecordedNamespace } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { keyInStore } from '@signaldb/object-store';
import type { FlowState } from '../state/state.ts';

/** The contents of the catalog as the record has them. Locations outside of the store are left out. */
export function recordedNamespaces(namespaces: FlowState['namespaces'], store: ObjectStore): RecordedNamespace[] {
  return [...namespaces].map(([name, { properties, tables }]) => ({
    name,
    properties: [...properties],
    tables: [...tables].flatMap(([table, location]) => {
      const key = keyInStore(store, location);
      return key === undefined ? [] : [[table, folderOfFile(key)] as const];
    }),
  }));
}

/** Whether the record has to be written again. Commits alone don't change it. */
export function isRecordChanged(before: FlowState['namespaces'], after: FlowState['namespaces']): boolean {
  if (before === after) return false;
  if (before.size !== after.size) return true;
  for (const [name, namespace] of after) {
    const old = before.get(name);
    if (old === namespace) continue;
    if (old?.properties !== namespace.properties || old.tables.size !== namespace.tables.size) return true;
    for (const [table, location] of namespace.tables) {
      const oldLocation = old.tables.get(table);
      if (oldLocation === location) continue;
      if (oldLocation === undefined || folderOfFile(oldLocation) !== folderOfFile(location)) return true;
    }
  }
  return false;
}
