import type { RecordedNamespace, StoredTable, StoredTables, StoredView, StoreRecord } from '@signaldb/iceberg';

/** A table whose pointer is restored. */
export interface PlannedTable {
  readonly namespace: string;
  readonly table: string;
  readonly found: StoredTable;
}

/** A view whose pointer is restored. */
export interface PlannedView {
  readonly namespace: string;
  readonly view: string;
  readonly found: StoredView;
}

export interface TablePlan {
  readonly namespaces: readonly RecordedNamespace[];
  readonly tables: readonly PlannedTable[];
  readonly views: readonly PlannedView[];
  /** Tables of the catalog whose metadata is unreadable, as `namespace.table`. */
  readonly lost: readonly string[];
  /** Folders that don't become tables, each with the reason. */
  readonly left: readonly string[];
}

/**
 * Finds out the names of the tables in the object store. The last known contents of the catalog say which tables
 * existed, and which were renamed or dropped. Tables that are newer than these contents are named by their folders, and
 * so are all tables if the contents are unknown.
 * @param knownAtMs the age of the known contents, in milliseconds since 1970; 0 if there are none
 */
export function planTables(
  known: readonly RecordedNamespace[],
  knownAtMs: StoreRecord['writtenAtMs'],
  { tables: found, views: foundViews, unreadable }: StoredTables,
): TablePlan {
  const byFolder = new Map(found.map((table) => [table.metadataFolder, table]));
  const viewsByFolder = new Map(foundViews.map((view) => [view.metadataFolder, view]));
  const views: PlannedView[] = [];
  const tables: PlannedTable[] = [];
  const lost: string[] = [];
  const left = unreadable.map(({ metadataFolder, skipped }) => `${metadataFolder}: no usable metadata (${skipped[0]})`);
  for (const { name: namespace, tables: names } of known) {
    for (const [table, folder] of names) {
      const match = byFolder.get(folder);
      const view = viewsByFolder.get(folder);
      if (match) tables.push({ namespace, table, found: match });
      else if (view) views.push({ namespace, view: table, found: view });
      else lost.push(`${namespace}.${table}`);
      byFolder.delete(folder);
      viewsByFolder.delete(folder);
    }
  }
  const taken = new Set([
    ...tables.map(({ namespace, table }) => `${namespace}/${table}`),
    ...views.map(({ namespace, view }) => `${namespace}/${view}`),
  ]);
  // If several folders stand for the same name, the table that was changed last is the one that wasn't dropped.
  const unknown = [...byFolder.values()].sort((a, b) => b.metadata['last-updated-ms'] - a.metadata['last-updated-ms']);
  for (const table of unknown) {
    const { namespace, metadataFolder } = table;
    const name = nameOfFolder(metadataFolder);
    if (table.metadata['last-updated-ms'] <= knownAtMs) {
      left.push(`${metadataFolder}: dropped before`);
    } else if (taken.has(`${namespace}/${name}`)) {
      left.push(`${metadataFolder}: there is another table ${namespace}.${name}`);
    } else {
      taken.add(`${namespace}/${name}`);
      tables.push({ namespace, table: name, found: table });
    }
  }
  // The file of a view is deleted when the view is dropped, so the remaining files belong to new views.
  for (const view of viewsByFolder.values()) {
    const { namespace, metadataFolder } = view;
    const name = nameOfFolder(metadataFolder);
    if (taken.has(`${namespace}/${name}`)) left.push(`${metadataFolder}: there is another table ${namespace}.${name}`);
    else views.push({ namespace, view: name, found: view });
    taken.add(`${namespace}/${name}`);
  }
  const names = new Set([...known.map(({ name }) => name), ...[...tables, ...views].map(({ namespace }) => namespace)]);
  const namespaces = [...names].map(
    (name) => known.find((namespace) => namespace.name === name) ?? { name, properties: [], tables: [] },
  );
  return { namespaces, tables, views, lost, left };
}

/** `default/orders-1a2b3c4d/metadata` is the folder of `orders`. Other engines may have chosen any name. */
function nameOfFolder(metadataFolder: string): string {
  const folders = metadataFolder.split('/');
  const folder = folders.at(-1) === 'metadata' ? folders.at(-2)! : folders.at(-1)!;
  return folder.replace(/-[0-9a-f]{8}$/, '');
}
