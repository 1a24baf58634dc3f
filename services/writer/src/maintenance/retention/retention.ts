// Removes rows that are older than a table may keep, or that take too much space.

import type { TableMetadata } from '@signaldb/iceberg';
import {
  currentSnapshot,
  type DataFile,
  damagedFilesOf,
  noteDamagedFiles,
  planFiles,
  planManifests,
  removeFiles,
  totalBytes,
  totalRows,
} from '@signaldb/iceberg';
import { holdOf, retainedSignalOf, retentionProperty, sortedRunOf, timeColumnOf } from '@signaldb/tables';
import { byNewestRow, exactTimeIdOf, since, until } from '../../files/row-times.ts';
import { limitsOf, parseRetentionRules } from '../../retention-rules.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import { commitTo } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { type DatedFile, FileTimes, futureMs, type StoredTimes } from './file-times.ts';

/** The greatest number of files that one commit removes. The next round removes the others. */
const filesMax = 10_000;
/** The files of a sorted run have rows of one day at most. */
const runMsMax = 86_400_000;

export interface ExpiredFiles {
  readonly files: readonly DataFile[];
  readonly rows: number;
  readonly bytes: number;
}

type RetentionContext = Pick<MaintenanceContext, 'config' | 'store' | 'reader'>;

/**
 * Finds the files whose rows are all too old, and then the oldest files that exceed the table's size limit. Whole
 * partitions come first, because they have the oldest files. Throws RangeError if the table's own limits are invalid or
 * can't be applied.
 * @param stored results of the last call. For files with rows from the future, the object store is asked when they were
 * stored, and senders can create any number of them
 */
export async function findExpired(
  { config, store, reader }: RetentionContext,
  { tenant, name, state }: MaintainedTable,
  nowMs: number,
  stored: StoredTimes = new Map(),
): Promise<ExpiredFiles> {
  const { metadata } = state;
  const signal = retainedSignalOf(name, metadata.properties);
  const isSignal = signal !== undefined;
  const hold = holdOf(metadata.properties, nowMs);
  const rules = parseRetentionRules(config.retention);
  const limits = limitsOf(rules, { tenant, name, isSignal }, metadata.properties[retentionProperty]);
  const column = timeColumnOf(metadata, isSignal);
  const times = new FileTimes(store, metadata, column, nowMs, stored);
  const timeId = exactTimeIdOf(metadata, signal);
  const metricsOf = [column?.id, timeId].filter((id) => id !== undefined);
  const old = limits.ageMsMax === undefined || hold ? [] : await findOld(limits.ageMsMax);
  const files = [...old, ...(await findExcess(old))].slice(0, filesMax);
  times.forgetOthers();
  return { files, rows: totalRows(files), bytes: totalBytes(files) };

  async function findOld(ageMsMax: number): Promise<DataFile[]> {
    if (!column)
      throw new RangeError(
        `the rows of table ${tenant}.${name} have no known time, so they can't expire by age: name a column of type timestamp or date in the table property signaldb.retention-column`,
      );
    const oldestMs = nowMs - ageMsMax;
    // Rows without a time match no condition, so if there may be such rows, all files are examined.
    const conditions = column.isRequired ? [[until(column, oldestMs)], [since(column, nowMs + futureMs)]] : [[]];
    const plans = await Promise.all(
      conditions.map((where) => planFiles({ metadata, store, reader, where, metricsOf })),
    );
    const dated = await times.of(plans.flatMap((plan) => plan.files));
    return dated.filter(({ endMs }) => endMs <= oldestMs).map(({ file }) => file);
  }

  /** Reads the manifests from the oldest on, until no further one can have an older file than those found. */
  async function findExcess(gone: readonly DataFile[]): Promise<DataFile[]> {
    const share = (isSignal && config.retentionBytesMax) || Infinity;
    const bytesMax = Math.min(limits.bytesMax ?? Infinity, share) + (hold?.bytes ?? 0);
    if ((storedBytes(metadata) ?? Infinity) <= bytesMax) return [];
    const manifests = await times.ofManifests(await planManifests({ metadata, store, reader, metricsOf }));
    const excess = manifests.reduce((sum, { bytes }) => sum + bytes, 0) - totalBytes(gone) - bytesMax;
    if (excess <= 0) return [];
    const paths = new Set(gone.map((file) => file['file-path']));
    let read: DatedFile[] = [];
    let oldest = oldestFiles(read, excess, timeId);
    for (const { plan, firstEndMs } of manifests.sort((a, b) => a.firstEndMs - b.firstEndMs)) {
      if (firstEndMs > oldest.untilMs) break;
      read = read.concat(await times.of((await plan()).files.filter(({ file }) => !paths.has(file['file-path']))));
      oldest = oldestFiles(read, excess, timeId);
    }
    return oldest.files;
  }
}

/** The size of a table's current files, if its snapshot states it. */
export function storedBytes(metadata: TableMetadata): number | undefined {
  const bytes = Number(currentSnapshot(metadata)?.summary['total-files-size']);
  return bytes >= 0 ? bytes : undefined;
}

/** The oldest files that have `bytes` together. Further files could change them only if they end by `untilMs`. */
function oldestFiles(
  dated: DatedFile[],
  bytes: number,
  timeId: number | undefined,
): { readonly files: DataFile[]; readonly untilMs: number } {
  const withinHour = byNewestRow(timeId);
  const newestFirst = dated
    .sort((a, b) => a.endMs - b.endMs || withinHour(a.file, b.file) || a.sequence - b.sequence)
    .toReversed();
  // Each file of a sorted run has other series. Removing only some would give wrong sums for the run's time.
  const runs = Map.groupBy(newestFirst, ({ file }) => sortedRunOf(file['file-path'])?.uuid ?? file);
  const files: DataFile[] = [];
  let missing = bytes;
  let untilMs = -Infinity;
  for (const [key, run] of [...runs].reverse()) {
    for (const { file } of run) {
      files.push(file);
      missing -= file['file-size-in-bytes'];
    }
    untilMs = Math.max(untilMs, run[0]!.endMs + (typeof key === 'string' ? runMsMax : 0));
    if (missing <= 0) return { files, untilMs };
  }
  return { files, untilMs: Infinity };
}

/** Removes expired files from the table. The files are deleted when the snapshots that list them have expired. */
export async function removeExpired(
  context: MaintenanceContext,
  table: MaintainedTable,
  { files }: ExpiredFiles,
): Promise<void> {
  const { tenant, name } = table;
  const { removed } = await commitTo(context, table, (target) => removeFiles({ ...target, remove: files }));
  const [rows, bytes] = [totalRows(removed), totalBytes(removed)];
  context.metrics.expired(name, rows, bytes);
  context.logger.info({ tenant, table: name, files: removed.length, rows, bytes }, 'removed rows beyond the retention');
  const noted = damagedFilesOf(table.state.metadata.properties);
  const left = noted.filter((uri) => !removed.some((file) => file['file-path'] === uri));
  if (left.length < noted.length) await noteDamagedFiles(context.catalog, table, left, { areAll: true });
}
