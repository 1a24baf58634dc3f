// Compacts primary-key tables: rewrites files with many replaced rows, and groups of small files, without the replaced
// rows.

import { type DataFile, type PlannedFile, planFiles, type TableMetadata } from '@signaldb/iceberg';
import { formerVersionIds } from '@signaldb/tables';
import { isOfFormerSpec, partitionKey } from '../../columns/partitioning.ts';
import type { IndexedTable } from '../../keys/key-index.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { deletionsKeptSince, rewriteKeyedFiles } from '../rewrite/rewrite-keyed-files.ts';
import { atOnce, deletedShareMin, sizeClass } from './small-files.ts';

/**
 * If nobody writes to a table, a large file is rewritten when this share of its rows was replaced or deleted. A small
 * file is always rewritten then.
 */
const restingShareMin = 0.02;

/** What is known about a table's files. */
interface TableRows extends Pick<IndexedTable, 'files' | 'replaced'> {
  /** URIs of files from which another engine has deleted rows by their values. */
  readonly deletedByValue: ReadonlySet<string>;
}

interface CompactKeysOptions {
  /** Whether nobody writes to the table at the moment, so that rows which are left out now aren't soon followed by others. */
  readonly isIdle: boolean;
  readonly isExcluded: (file: DataFile) => boolean;
}

/** Compacts one group of files. Returns false if there is none. */
export async function compactKeys(
  context: MaintenanceContext,
  table: MaintainedTable,
  given: CompactKeysOptions,
): Promise<boolean> {
  const { metadata } = table.state;
  const options = { ...given, metadata };
  // All keys of the table are needed to find the replaced rows, so they are read only if there may be a group.
  const estimated = await estimateRows(context, metadata);
  if (!chooseGroup(context, estimated, options)) return false;
  const keptSince = await deletionsKeptSince(context, metadata);
  const indexed = await context.keys.indexOf(metadata).describe(metadata, keptSince);
  const group = chooseGroup(context, { ...estimated, ...indexed }, options);
  if (!group || indexed.hasUnknownDeletes) return false;
  await rewriteKeyedFiles(context, table, group);
  return true;
}

/** The greatest possible number of replaced rows, according to the manifests. */
async function estimateRows({ store, reader }: MaintenanceContext, metadata: TableMetadata): Promise<TableRows> {
  const { files } = await planFiles({ metadata, store, reader });
  const isByValue = ({ deletes }: PlannedFile) => deletes.some(({ content }) => content === 'equality-deletes');
  const rowsOf = (deletes: readonly DataFile[]) => deletes.reduce((sum, file) => sum + file['record-count'], 0);
  return {
    files: files.map(({ file }) => file),
    replaced: new Map(files.map(({ file, deletes }) => [file['file-path'], rowsOf(deletes)])),
    deletedByValue: new Set(files.filter(isByValue).map(({ file }) => file['file-path'])),
  };
}

/**
 * Chooses files of one partition: those with equality deletes, which not every engine can read, several small files of
 * similar size, or files with many replaced rows. If nobody writes to the table, fewer replaced rows are enough,
 * because they slow down queries. Small files with a former partition spec are rewritten even if they are alone. Last
 * come files whose version columns have their former ids, which ClickHouse refuses.
 */
function chooseGroup(
  { config }: MaintenanceContext,
  { files, replaced, deletedByValue }: TableRows,
  { metadata, isIdle, isExcluded }: CompactKeysOptions & { readonly metadata: TableMetadata },
): DataFile[] | undefined {
  const own = files.filter((file) => file['file-format'] === 'PARQUET' && !isExcluded(file));
  const isSmall = (file: DataFile) => file['file-size-in-bytes'] < config.compactFileBytesMax;
  const isWasteful = (file: DataFile) => {
    const shareMin = !isIdle ? deletedShareMin : isSmall(file) ? 0 : restingShareMin;
    return (replaced.get(file['file-path']) ?? 0) > file['record-count'] * shareMin;
  };
  for (const group of Map.groupBy(own, partitionKey).values()) {
    const filesMin = isOfFormerSpec(group[0]!, metadata) ? 1 : config.compactFilesMin;
    const byValue = group.filter((file) => deletedByValue.has(file['file-path']));
    if (byValue.length > 0) return atOnce(byValue, (file) => file);
    const wasteful = group.filter(isWasteful);
    for (const alike of Map.groupBy(group.filter(isSmall), sizeClass).values())
      if (alike.length >= filesMin) return atOnce([...new Set([...alike, ...wasteful])], (file) => file);
    // Otherwise, a small file whose rows are replaced repeatedly would be rewritten in each round.
    if (wasteful.some((file) => isIdle || !isSmall(file))) return atOnce(wasteful, (file) => file);
  }
  const outdated = own.filter((file) => formerVersionIds.some((id) => file['value-counts']?.has(id)));
  const [first] = Map.groupBy(outdated, partitionKey).values();
  return first && atOnce(first, (file) => file);
}
