import { createRelocation, findFormerRoot, isViewFile, relocateTable, relocateView } from '@signaldb/iceberg';
import { rootOf } from '@signaldb/operations';
import { proposeOrThrow } from '../state/machine.ts';
import { isIn, pointersOf, type TablePointer } from './pointers.ts';
import { relocateDeletes } from './relocate-deletes.ts';
import type { StoreOptions } from './store-options.ts';

const progressEveryMs = 5000;

/**
 * Rewrites the metadata of all tables after the object store was moved or copied to another place, because Iceberg
 * names files by full URIs. Does nothing if the store wasn't moved. If a table can't be moved, this is logged, and the
 * table stays as it is.
 * @throws ObjectStoreError if the store can't be used now
 */
export async function moveTables(options: StoreOptions): Promise<void> {
  const { machine, store, logger } = options;
  const pointers = pointersOf(machine.state.namespaces).filter(({ location }) => !isIn(store, location));
  if (pointers.length === 0) return;
  logger.info(
    { tables: pointers.length, store: rootOf(store) },
    'the object store was moved; rewriting table metadata for its new place',
  );
  let moved = 0;
  let lastProgressMs = performance.now();
  for (const [i, pointer] of pointers.entries()) {
    if (await moveTable(options, pointer)) moved++;
    if (performance.now() - lastProgressMs < progressEveryMs) continue;
    lastProgressMs = performance.now();
    logger.info({ done: i + 1, of: pointers.length }, 'rewriting table metadata');
  }
  logger.info({ tables: moved }, 'table metadata rewritten');
}

/** @returns whether the table is at its new place */
async function moveTable({ machine, store, logger }: StoreOptions, pointer: TablePointer): Promise<boolean> {
  const { namespace, table, location } = pointer;
  const former = await findFormerRoot(store, namespace, location);
  if (former === undefined) {
    logger.error(
      { namespace, table, location },
      'a table was not moved: its metadata file is missing from the object store',
    );
    return false;
  }
  try {
    const relocate = createRelocation(store, former.formerRoot);
    const move = isViewFile(location) ? relocateView : relocateTable;
    await move({ store, metadataKey: former.key, relocate, relocateDeletes });
  } catch (error) {
    if ((error as { retryable?: boolean }).retryable) throw error;
    logger.error({ err: error, namespace, table }, 'a table was not moved and can only be read at its former place');
    return false;
  }
  const changes = [{ namespace, table, expected: location, next: store.uri(former.key) }];
  await proposeOrThrow(machine, { type: 'swap-pointers', changes });
  return true;
}
