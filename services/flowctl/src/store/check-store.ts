import { randomUUID } from 'node:crypto';
import { findFormerRoot, readStoreRecord, storeRecordKey } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { rootOf } from '@signaldb/operations';
import { StartupError } from '@signaldb/runtime';
import { nextRecord } from './keep-record.ts';
import { pointersOf, type TablePointer } from './pointers.ts';
import type { StoreOptions } from './store-options.ts';

/**
 * Checks that the control plane's state and the object store belong together. The first start claims the store.
 * @throws StartupError if the state is missing or older than the store, or if the store belongs to another cluster;
 * ObjectStoreError
 */
export async function checkStore(options: StoreOptions): Promise<void> {
  const { machine, store, restoreCommand } = options;
  const place = rootOf(store);
  const mismatch = (what: string, advice: string) => new StartupError('STORE_MISMATCH', `${what} ${advice}`);
  const restore = `Restore the control plane's directory from a backup, or rebuild it from the object store with: ${restoreCommand}`;

  await store.ready();
  const record = await readStoreRecord(store);
  // The state is read after the record, because the node that served before may have changed both a moment ago.
  const { clusterId, storeGeneration, namespaces } = machine.state;
  if (record === undefined) {
    const pointers = pointersOf(namespaces);
    if (pointers.length === 0 && (await hasTables(store)))
      throw mismatch(`The object store ${place} has tables, but the control plane knows none of them.`, restore);
    if (pointers.length > 0 && !(await hasAnyOf(store, pointers)))
      throw mismatch(
        `The object store ${place} has none of the ${pointers.length} tables of this cluster, such as ${pointers[0]!.location}.`,
        'Set store.url to the store that has them, or restore its contents from a backup.',
      );
    return claim(options);
  }
  if (clusterId === '') {
    throw mismatch(
      `The object store ${place} belongs to an existing cluster, but the control plane's state is missing or empty.`,
      `${restore}. To begin anew instead, delete everything in the object store.`,
    );
  }
  if (record.clusterId !== clusterId) {
    throw mismatch(
      `The object store ${place} belongs to cluster ${record.clusterId}, and the control plane's state to cluster ${clusterId}.`,
      "Two clusters can't share a store: set store.url to the store of this cluster, or to an empty one for a new cluster with an empty data directory.",
    );
  }
  if (record.generation > storeGeneration) {
    throw mismatch(
      `The control plane's state is older than the object store ${place}, as after restoring an old backup: newer tables and rows would be missing.`,
      `Restore a newer backup, or bring the state up to date from the object store with: ${restoreCommand}`,
    );
  }
}

/**
 * The state records the owner of the store first. If the start is interrupted after that, the next one repeats the
 * rest.
 */
async function claim(options: StoreOptions): Promise<void> {
  const { machine, store, logger } = options;
  const clusterId = machine.state.clusterId || randomUUID();
  if (await store.putIfAbsent(storeRecordKey, await nextRecord(options, clusterId))) {
    logger.info({ clusterId, object: store.uri(storeRecordKey) }, 'object store claimed for this cluster');
    return;
  }
  const other = await readStoreRecord(store);
  if (other?.clusterId === clusterId) return;
  throw new StartupError(
    'STORE_MISMATCH',
    `Another cluster (${other?.clusterId}) has just begun to use the object store ${rootOf(store)}. Two clusters can't share a store: set another store.url.`,
  );
}

async function hasAnyOf(store: ObjectStore, pointers: readonly TablePointer[]): Promise<boolean> {
  for (const { namespace, location } of pointers) if (await findFormerRoot(store, namespace, location)) return true;
  return false;
}

/**
 * How many objects are looked at. A store that only SignalDB uses begins with a table, but one that it shares with
 * other programs may not.
 */
const objectsMax = 1000;
const tableObject = /^[^/]+\/(.+\/)?(metadata\/[^/]+\.(metadata\.json|avro)|data\/.*\.parquet)$/;

async function hasTables(store: ObjectStore): Promise<boolean> {
  let count = 0;
  for await (const { key } of store.list('')) {
    if (tableObject.test(key)) return true;
    if (++count === objectsMax) break;
  }
  return false;
}
