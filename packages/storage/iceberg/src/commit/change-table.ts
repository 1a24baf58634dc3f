import type { Catalog, CommitRequest, LoadTableResult } from '../catalog/catalog.ts';
import type { TableMetadata } from '../metadata/table-metadata.ts';
import { commitWithRetry } from './commit-loop.ts';

/** Identifies the last change of a table's columns, partitions or properties, so that it is made once. */
export const changeKeyProperty = 'signaldb.change-key';

/**
 * Changes a table in one commit. `change` is called for each version of the table for which the commit is prepared, so it
 * also holds if others change or write the table at the same time. If it returns undefined, or if the last change had the
 * same key, nothing is committed. Throws what `change` throws, and CatalogError.
 */
export async function changeTable(
  catalog: Catalog,
  namespace: string,
  table: string,
  key: string,
  change: (base: TableMetadata) => CommitRequest | undefined | Promise<CommitRequest | undefined>,
): Promise<LoadTableResult> {
  const isCommitted = ({ properties }: TableMetadata) => properties[changeKeyProperty] === key;
  const { committed: _, ...result } = await commitWithRetry({
    catalog,
    namespace,
    table,
    prepare: async (base) => {
      const request = isCommitted(base) ? undefined : await change(base);
      if (!request) return undefined;
      const note = { action: 'set-properties' as const, updates: { [changeKeyProperty]: key } };
      return { request: { ...request, updates: [...request.updates, note] }, isCommitted };
    },
  });
  return result;
}
