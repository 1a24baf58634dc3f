// Replaces files of metrics or logs with files that have the same rows, sorted by series or stream, and by time.

import { mkdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  currentSchema,
  type DataFile,
  deserializeValue,
  hasDefault,
  type TableMetadata,
  totalRows,
} from '@signaldb/iceberg';
import { streamOrder } from '@signaldb/loki-streams';
import { isNotFound } from '@signaldb/object-store';
import {
  type ColumnNode,
  columnsOfIceberg,
  DamagedFileError,
  hasOtherEncodings,
  ParquetError,
  verifyCopy,
  whyNotSortable,
} from '@signaldb/parquet';
import { versionFields } from '@signaldb/tables';
import { allOrNone, storeRun } from '../../commit/cold-files.ts';
import type { Source } from '../../commit/sources.ts';
import { expectRewritable, isOwnFile, NotRewritableError, openDataFile } from '../../files/foreign-files.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { commitReplacement } from '../rewrite/commit-replacement.ts';
import { builtSideFiles } from './add-side-files.ts';
import { filesOf } from './choose-hours.ts';
import type { FileRun } from './choose-runs.ts';

/** The order of a table's rows, if compaction sorts them by series. */
export function seriesOrderOf({ state: { signal, metadata } }: MaintainedTable) {
  // Files that lack a column with a default value would get nulls.
  if (!signal || !('seriesBy' in signal.order) || currentSchema(metadata).fields.some(hasDefault)) return undefined;
  return signal.order;
}

/** The order of a table's rows, if compaction may sort them by stream. */
export function streamOrderOf({ state: { signal, metadata } }: MaintainedTable) {
  if (signal?.name !== 'logs' || currentSchema(metadata).fields.some(hasDefault)) return undefined;
  return { seriesBy: streamOrder, time: signal.timeColumn };
}

/** A file of version 0.1. It can be sorted after its rows were written anew. */
export class FormerEncodingError extends Error {
  readonly file: DataFile;

  constructor(file: DataFile) {
    super(`the file ${file['file-path']} has encodings that can't be sorted`);
    this.file = file;
  }
}

type Partition = Pick<Source, 'specId' | 'partition'>;

/** A query opens the series index of each file, but erasing a row rewrites its whole file. */
const sortedFileBytesMax = 64 << 20;

/**
 * Sorts runs of one partition into one run. The table changes in a single commit, which fails with FilesChangedError if
 * one of the files was replaced or rows of it were deleted. Throws NotRewritableError or FormerEncodingError for a
 * file that can't be sorted.
 * @param target a partition that includes those of the runs, which may then differ
 */
export async function sortSeries(
  context: MaintenanceContext,
  table: MaintainedTable,
  runs: readonly FileRun[],
  target?: Partition,
): Promise<void> {
  const { stopping: signal } = context;
  const { metadata } = table.state;
  const order = (seriesOrderOf(table) ?? streamOrderOf(table))!;
  const remove = filesOf({ runs });
  const columns = columnsOfIceberg([...currentSchema(metadata).fields, ...versionFields]);
  const timeId = currentSchema(metadata).fields.find(({ name }) => name === order.time)?.id;
  const endOf = (file: DataFile) => {
    const bound = timeId === undefined ? undefined : file['upper-bounds']?.get(timeId);
    return bound ? Number(deserializeValue('long', bound)) : 0;
  };
  const folder = context.hotFiles.scratchPath();
  await mkdir(folder);
  const cold = await allOrNone(context, async (stored) => {
    const pathOf = (file: DataFile) => join(folder, `old-${remove.indexOf(file)}`);
    for (const file of remove) await download(context, metadata, columns, file, pathOf(file));
    // In the order of time, the samples of most series need no sorting.
    const byTime = runs.toSorted((a, b) => endOf(a.files[0]!) - endOf(b.files[0]!));
    const sorted = byTime.filter((run) => run.isSorted).map(({ files }) => files.map(pathOf));
    const unsorted = byTime.flatMap(({ isSorted, files }) => (isSorted ? [] : files.map(pathOf)));
    const job = { folder, columns, order, bytesMax: context.config.rewriteBytesMax };
    const { randomColumns, variedColumns } = table.state.signal!;
    const compression = { zstdLevel: 3, randomColumns, variedColumns };
    const paths = await (seriesOrderOf(table)
      ? context.jobs.run('sort', { ...job, sorted, unsorted }, signal)
      : // Lines are in memory twice: as they were read, and in their pages.
        context.jobs.run(
          'regroup',
          { ...job, bytesMax: job.bytesMax / 2, files: filesOf({ runs: byTime }).map(pathOf), compression },
          signal,
        ));
    const { 'spec-id': specId, partition } = remove[0]!;
    const sources = await sourcesOf(paths, target ?? { specId, partition });
    const addSideFiles = builtSideFiles(context, table, Object.keys(table.state.signal!.sideFiles));
    // Merged hours of logs stay in one file, because a later merge would take only the small files of their run.
    const fileBytesMax = target && streamOrderOf(table) ? Infinity : sortedFileBytesMax;
    stored.push(...(await storeRun(context, metadata, sources, { fileBytesMax, addSideFiles })));
    const [before, after] = [remove, stored.map(({ dataFile }) => dataFile)].map(totalRows);
    if (before !== after) throw new ParquetError(`files that list ${before} rows have ${after}`);
  }).finally(() => rm(folder, { recursive: true, force: true }));
  // Equality deletes of the old partitions wouldn't apply to another one. With `applied`, the commit fails if there are any.
  await commitReplacement(context, table, cold, { remove, ...(target && { applied: new Set<string>() }) });
  const about = { tenant: table.tenant, table: table.name, files: remove.length, into: cold.length };
  context.logger.debug({ ...about, rows: runs.reduce((sum, { rows }) => sum + rows, 0) }, 'sorted by series');
}

async function download(
  { store, stopping }: MaintenanceContext,
  metadata: TableMetadata,
  columns: readonly ColumnNode[],
  file: DataFile,
  path: string,
): Promise<void> {
  try {
    await store.download(store.keyOf(file['file-path']), path, { signal: stopping });
    if (file['file-format'] === 'PARQUET') await verifyCopy(path, file['file-path']);
    const opened = await openDataFile(path, metadata, file);
    expectRewritable(opened);
    if (isOwnFile(opened.footer) && hasOtherEncodings(opened.footer)) throw new FormerEncodingError(file);
    const reason = isOwnFile(opened.footer) ? whyNotSortable(opened.footer, columns) : 'another engine has written it';
    if (reason !== undefined) throw new ParquetError(reason);
  } catch (error) {
    if (error instanceof DamagedFileError) throw error;
    const isOfFile = isNotFound(error) || (error instanceof ParquetError && !(error instanceof NotRewritableError));
    throw isOfFile ? new NotRewritableError(file['file-path'], (error as Error).message) : error;
  }
}

const sourcesOf = (paths: readonly string[], { specId, partition }: Partition): Promise<Source[]> =>
  Promise.all(paths.map(async (path) => ({ path, specId, partition, sideFiles: [], bytes: (await stat(path)).size })));
