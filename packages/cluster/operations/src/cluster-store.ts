import { type Catalog, readStoreRecord } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { keyInStore } from '@signaldb/object-store';

const advice = 'Give the command the same --config, --store-url or --data-dir as the server.';

/** The URI of a store, without a slash at the end. */
export const rootOf = (store: ObjectStore): string => store.uri('x').slice(0, -2);

/**
 * Checks that a command has opened the object store of the cluster. In another one, tables would seem damaged or empty.
 * @param catalog that of the running cluster. Without it, the store of any cluster passes
 * @throws Error that names both stores
 */
export async function checkClusterStore(store: ObjectStore, catalog?: Catalog): Promise<void> {
  const table = catalog && (await someTable(catalog));
  if (table) {
    const { namespace, location } = table;
    if (keyInStore(store, location) !== undefined) return;
    const root = location.slice(0, location.lastIndexOf(`/${namespace}/`));
    throw new Error(
      `Wrong object store: the server keeps its tables in ${root}, but this command opened ${rootOf(store)}. ${advice}`,
    );
  }
  if ((await readStoreRecord(store)) === undefined)
    throw new Error(`Wrong object store: no SignalDB has used ${rootOf(store)}. ${advice}`);
}

/** The metadata file of the first table that can be read. */
async function someTable(catalog: Catalog): Promise<{ namespace: string; location: string } | undefined> {
  for (const namespace of await catalog.listNamespaces())
    for (const name of await catalog.listTables(namespace)) {
      const location = (await catalog.loadTable(namespace, name).catch(() => undefined))?.['metadata-location'];
      if (location) return { namespace, location };
    }
  return undefined;
}
