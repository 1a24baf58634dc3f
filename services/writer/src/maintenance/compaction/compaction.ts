// Compaction: small files of a partition are combined, metrics and logs are sorted, files with deleted rows or former
// column names are rewritten, finished hours are merged, and missing side files are added.

import { dirname } from 'node:path';
import {
  currentSnapshot,
  type DataFile,
  FilesChangedError,
  nameMappingProperty,
  type PlannedFile,
  type TableMetadata,
  takesRows,
  totalBytes,
} from '@signaldb/iceberg';
import { DamagedFileError } from '@signaldb/parquet';
import { freeDiskBytes } from '@signaldb/runtime';
import { retry } from '@signaldb/runtime/async';
import { isSortedFile } from '@signaldb/tables';
import { isOfFormerSpec, isOfMergedHours } from '../../columns/partitioning.ts';
import { NotRewritableError } from '../../files/foreign-files.ts';
import { hasUniqueKeys } from '../../keys/key-indexes.ts';
import { isTransient } from '../../pacing/retry-budget.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { noteDamage } from '../note-damage.ts';
import { type FileWithDeletes, rewriteFiles } from '../rewrite/rewrite-files.ts';
import { deletionsKeptMs } from '../rewrite/rewrite-keyed-files.ts';
import { addSideFiles, type CheckedFiles } from './add-side-files.ts';
import { besideFirst, chooseMisnamedFiles, chooseSmallFiles, type LateFiles } from './choose-files.ts';
import { filesOf, WaitingMerges } from './choose-hours.ts';
import { chooseRuns, type FileRun, freeBytesPerSortedByte, type RunPolicy, shortLivedFiles } from './choose-runs.ts';
import { chooseStreamSorts, type StreamPolicy } from './choose-streams.ts';
import { combineFiles, type LocalFile } from './combine-files.ts';
import { compactKeys } from './compact-keys.ts';
import { HourStates } from './hour-states.ts';
import { findMerges, mergeHours } from './merge-hours.ts';
import { findFilesWithDeletes, findRenamedFiles, findSmallFiles, type SmallFiles } from './small-files.ts';
import { FormerEncodingError, seriesOrderOf, sortSeries, streamOrderOf } from './sort-series.ts';
import { retentionOf } from './table-retention.ts';
import { findTrickledFiles } from './trickled-files.ts';

/** What is remembered about a table between two compactions. */
export class CompactionNotes {
  /** The paths of data files that can't be compacted. They stay as they are. */
  readonly excluded = new Set<string>();
  /** The paths of files of metrics or logs that can't be sorted. They are compacted like those of other tables. */
  readonly unsortable = new Set<string>();
  /** The paths of files that can't be merged with those of other hours. */
  readonly unmergeable = new Set<string>();
  readonly hours = new HourStates();
  readonly merges = new WaitingMerges();
  readonly checked: CheckedFiles = { manifests: new Map(), files: new Set(), sinceMs: new Map() };
  /** Whether this writer compacts a partition: an hour or a day, counted from 1970. Unset if it compacts all. */
  isOwn: ((partition: number) => boolean) | undefined;
  /** Whether an operator has asked for the compaction. It then doesn't wait for further rows of metrics. */
  isManual = false;
  /** Whether the table has just received many rows and then no more, as at the end of an import. */
  hasBurstEnded = false;
  /** Whether that has ever happened. */
  wasImported = false;
  /** The table's name mapping. With another one, these files are tried again. */
  mapping: string | undefined;
  readonly smallFiles: SmallFiles = new Map();
  /** For a primary-key table that had nothing to compact: its metadata file, whether it was idle, and the day. */
  keysDone: string | undefined;
  /** Whether there will be more to compact later, even without a further commit. */
  awaitsIdle = false;
}

/**
 * Compacts one group of files. Returns false if there is none. If it fails because of the files, this is noted, and the
 * next group is tried. Throws errors that may be temporary.
 */
export async function compactTable(
  context: MaintenanceContext,
  table: MaintainedTable,
  notes: CompactionNotes,
  findLate?: () => Promise<LateFiles>,
): Promise<boolean> {
  const { metadata } = table.state;
  if (!takesRows(metadata)) return false;
  const excluded = new ExcludedFiles(context, table, notes.excluded);
  if (notes.mapping !== metadata.properties[nameMappingProperty]) notes.excluded.clear();
  notes.mapping = metadata.properties[nameMappingProperty];
  if (hasUniqueKeys(metadata)) {
    const isIdle = isIdleTable(context, metadata);
    notes.awaitsIdle = !isIdle && currentSnapshot(metadata)?.summary['total-position-deletes'] !== '0';
    // Deletions are kept for a day, so there may be more to compact even if nobody has written.
    const day = Math.floor(context.now() / deletionsKeptMs);
    const version = `${table.state.base['metadata-location']} ${isIdle} ${day}`;
    if (notes.keysDone === version) return false;
    const isCompacted = await compactKeyed(context, table, isIdle, excluded);
    notes.keysDone = isCompacted ? undefined : version;
    return isCompacted;
  }
  notes.awaitsIdle = false;
  const isOwn = ({ partition }: DataFile): boolean => notes.isOwn?.(Math.trunc(Number(partition[0])) || 0) ?? true;
  const allSmall = await findSmallFiles(context, table, notes.smallFiles);
  const small = allSmall.filter(isOwn);
  const renamed = (await findRenamedFiles(context, table, notes.smallFiles)).filter(({ file }) => isOwn(file));
  const withDeletes = (await findFilesWithDeletes(context, table, notes.smallFiles)).filter(({ file }) => isOwn(file));
  excluded.keepOnly([...small, ...[...renamed, ...withDeletes].map(({ file }) => file)]);
  const unsortable = new ExcludedFiles(context, table, notes.unsortable, 'files cannot be sorted by series');
  unsortable.keepOnly(small);
  const isSortable = sortableTest(table, unsortable);
  const sortable = small.filter(isSortable);
  const lines = small.filter((file) => mayBeSortedByStream(table, file) && !unsortable.has(file));
  const policy = runPolicy(context, table, [...sortable, ...lines], notes);
  const isQuiet = notes.hasBurstEnded || isIdleTable(context, metadata);
  const streams = chooseStreamSorts(lines, metadata, streamPolicy(context, table, isQuiet ? allFinished : policy));
  const trickled = findTrickledFiles(context, table, notes.isManual ? [] : small);
  const waiting = new Set([...streams.waiting, ...trickled.waiting]);
  const combinable = small.filter((file) => !isSortable(file) && isCombinable(table, file) && !waiting.has(file));
  notes.awaitsIdle = chooseRuns(sortable, allFinished) !== undefined || streams.waiting.length > 0;
  notes.wasImported ||= notes.hasBurstEnded;
  const { isManual, wasImported } = notes;
  const postponed = [...shortLivedFiles(sortable, policy.stateOf), ...trickled.tiny];
  const sideFiles = { postponed, isOwn, isManual, wasImported };
  return (
    (await rewriteSome(context, table, withDeletes, excluded)) ||
    (await sortSome(context, table, sortable, policy, unsortable)) ||
    (streams.due !== undefined && (await sortStreams(context, table, streams.due, unsortable))) ||
    (await combineSome(context, table, { small: combinable, renamed, findLate }, excluded)) ||
    (await mergeSome(context, table, allSmall, notes)) ||
    (await addSideFiles(context, table, notes.checked, sideFiles))
  );
}

const isMerged = ({ state }: MaintainedTable, file: DataFile): boolean =>
  state.signal !== undefined && isOfMergedHours(file, state.metadata);

const mayBeSortedByStream = (table: MaintainedTable, file: DataFile): boolean =>
  streamOrderOf(table) !== undefined && !isOfFormerSpec(file, table.state.metadata);

/** Joined with others, a file that is sorted by stream would lose its name, and be sorted again. */
const isCombinable = (table: MaintainedTable, file: DataFile): boolean =>
  !isMerged(table, file) && !(mayBeSortedByStream(table, file) && isSortedFile(file['file-path']));

/** Sorts files of logs, or notes those that can't be sorted. Returns false if the disk is too full. */
async function sortStreams(
  context: MaintenanceContext,
  table: MaintainedTable,
  runs: readonly FileRun[],
  unsortable: ExcludedFiles,
): Promise<boolean> {
  const files = runs.flatMap((run) => run.files);
  const freeBytes = await freeDiskBytes(dirname(context.hotFiles.scratchPath()));
  if (totalBytes(files) * freeBytesPerSortedByte > freeBytes) return false;
  await sortSeries(context, table, runs).catch(async (error) => {
    await noteDamage(context, table, error);
    unsortable.add(error, error instanceof FormerEncodingError ? [error.file] : files);
  });
  return true;
}

function sortableTest(table: MaintainedTable, unsortable?: ExcludedFiles): (file: DataFile) => boolean {
  const hasSeries = seriesOrderOf(table) !== undefined;
  return (file) => hasSeries && !isOfFormerSpec(file, table.state.metadata) && !unsortable?.has(file);
}

const allFinished: RunPolicy = { stateOf: () => 'finished', unsortedMin: 1 };

const streamPolicy = (
  { config }: Pick<MaintenanceContext, 'config'>,
  table: MaintainedTable,
  { stateOf }: RunPolicy,
): StreamPolicy => ({
  stateOf,
  smallBytesMax: config.compactFileBytesMax,
  tableBytesMax: retentionOf(config, table)?.bytesMax,
});

function runPolicy(
  context: MaintenanceContext,
  { state: { metadata } }: MaintainedTable,
  files: readonly DataFile[],
  notes: CompactionNotes,
): RunPolicy {
  if (notes.isManual) return allFinished;
  const { config, now } = context;
  // Less than a round, so that the next one finds an unchanged hour finished.
  const quietMs = notes.hasBurstEnded ? 0 : (config.maintenanceIntervalMs || roundMs) / 2;
  return {
    stateOf: notes.hours.look(files, metadata, { nowMs: now(), quietMs }),
    unsortedMin: isIdleTable(context, metadata) ? 1 : config.compactFilesMin,
  };
}

/** Sorts files of one partition by series. Returns false if there are none. */
async function sortSome(
  context: MaintenanceContext,
  table: MaintainedTable,
  files: readonly DataFile[],
  policy: RunPolicy,
  unsortable: ExcludedFiles,
): Promise<boolean> {
  return unsortable.untilCompacted(async (suspect) => {
    const possible = files.filter((file) => !unsortable.has(file));
    if (!chooseRuns(possible, policy)) return false;
    const freeBytes = await freeDiskBytes(dirname(context.hotFiles.scratchPath()));
    const runs = chooseRuns(possible, { ...policy, freeBytes });
    if (!runs)
      throw new Error(
        `metrics can't be sorted by series: the writer's disk has ${freeBytes} bytes free, and a sort needs ${freeBytesPerSortedByte} times the size of its files; free some space or enlarge the disk`,
      );
    suspect(runs.flatMap((run) => run.files));
    await sortSeries(context, table, runs).catch(async (error) => {
      if (!(error instanceof FormerEncodingError)) throw error;
      suspect([error.file]);
      if (!(await rewriteSome(context, table, [{ file: error.file, deletes: [] }], unsortable))) throw error;
    });
    return true;
  });
}

const namesFile = (error: unknown) => error instanceof NotRewritableError || error instanceof DamagedFileError;

/** Files that can't be compacted. They aren't tried again. */
class ExcludedFiles {
  readonly #context: MaintenanceContext;
  readonly #table: MaintainedTable;
  readonly #paths: Set<string>;
  readonly #warning: string;

  constructor(
    context: MaintenanceContext,
    table: MaintainedTable,
    paths: Set<string>,
    warning = 'files cannot be compacted and are left as they are',
  ) {
    this.#warning = warning;
    this.#context = context;
    this.#table = table;
    this.#paths = paths;
  }

  has(file: DataFile): boolean {
    return this.#paths.has(file['file-path']);
  }

  /**
   * Repeats `compact` until it returns. It names the files that it works on with `suspect`, and these are excluded if it
   * fails. An earlier failure, or one that may be temporary, is thrown.
   */
  untilCompacted(compact: (suspect: (files: readonly DataFile[]) => void) => Promise<boolean>): Promise<boolean> {
    let suspects: readonly DataFile[] | undefined;
    const when = (error: unknown): boolean => {
      if (!suspects) return false;
      this.add(error, suspects);
      suspects = undefined;
      return true;
    };
    const suspect = (files: readonly DataFile[]): void => {
      suspects = files;
    };
    const noting = (error: unknown) => noteDamage(this.#context, this.#table, error).then(() => Promise.reject(error));
    return retry(() => compact(suspect).catch(noting), { when });
  }

  /** Forgets all files except these. */
  keepOnly(files: readonly DataFile[]): void {
    const listed = new Set(files.map((file) => file['file-path']));
    for (const path of this.#paths) if (!listed.has(path)) this.#paths.delete(path);
  }

  /** Adds files whose compaction has failed. Throws the error again if it may be temporary. */
  add(error: unknown, some: readonly DataFile[]): void {
    const { stopping, logger } = this.#context;
    if (stopping.aborted || error instanceof FilesChangedError || isTransient(error)) throw error;
    const files = namesFile(error) ? [error.uri] : some.map((file) => file['file-path']);
    // Excluding a delete file doesn't keep its data files from being chosen again.
    if (error instanceof DamagedFileError && this.#paths.has(error.uri)) throw error;
    for (const path of files) this.#paths.add(path);
    const { tenant, name } = this.#table;
    logger.warn({ err: error, tenant, table: name, files }, this.#warning);
  }
}

/** Compacts one group of files of a primary-key table. Returns false if there is none. */
async function compactKeyed(
  context: MaintenanceContext,
  table: MaintainedTable,
  isIdle: boolean,
  excluded: ExcludedFiles,
): Promise<boolean> {
  return excluded.untilCompacted((suspect) =>
    compactKeys(context, table, { isIdle, isExcluded: (file) => excluded.has(file) }).catch((error) => {
      if (namesFile(error)) suspect([]);
      throw error;
    }),
  );
}

/** Rewrites files of one partition row by row, without those that other engines have deleted. Returns false if there are none. */
async function rewriteSome(
  context: MaintenanceContext,
  table: MaintainedTable,
  planned: readonly FileWithDeletes[],
  excluded: ExcludedFiles,
): Promise<boolean> {
  return excluded.untilCompacted(async (suspect) => {
    const group = besideFirst(planned.filter(({ file }) => !excluded.has(file)));
    if (group.length === 0) return false;
    suspect(group.map(({ file }) => file));
    await rewriteFiles(context, table, group);
    return true;
  });
}

interface Combinable {
  readonly small: readonly DataFile[];
  readonly renamed: readonly PlannedFile[];
  readonly findLate: (() => Promise<LateFiles>) | undefined;
}

/** Combines files of one partition. Returns false if there are none. */
async function combineSome(
  context: MaintenanceContext,
  table: MaintainedTable,
  { small, renamed, findLate }: Combinable,
  excluded: ExcludedFiles,
): Promise<boolean> {
  return excluded.untilCompacted(async (suspect) => {
    const misnamed = chooseMisnamedFiles(
      table,
      renamed.filter(({ file }) => !excluded.has(file)),
    );
    const possible = small.filter((file) => !excluded.has(file));
    // Finding late files takes a pass over the table's listing, so it is left out if nothing is due anyway.
    const group =
      misnamed ??
      (chooseSmallFiles(context, table, possible) && chooseSmallFiles(context, table, possible, await findLate?.()));
    if (!group) return false;
    const local: LocalFile[] = [];
    await combineFiles(context, table, { group, isMisnamed: misnamed !== undefined }, local).catch((error) => {
      // Files of other engines are the likely cause.
      const foreign = local.filter(({ isOwn }) => !isOwn).map(({ file }) => file);
      suspect(foreign.length > 0 ? foreign : group);
      throw error;
    });
    return true;
  });
}

/** While a table is written to, hours are merged when their files have been the same for this many rounds. */
const unchangedRounds = 10;

/** Merges the files of some finished hours. Returns false if there are none. */
async function mergeSome(
  context: MaintenanceContext,
  table: MaintainedTable,
  small: readonly DataFile[],
  notes: CompactionNotes,
): Promise<boolean> {
  const { config, now } = context;
  const unmergeable = new ExcludedFiles(context, table, notes.unmergeable, 'files of several hours cannot be merged');
  unmergeable.keepOnly(small);
  // Other writers may still be compacting the hours of an idle table.
  const isIdle = notes.isManual || (!notes.isOwn && isIdleTable(context, table.state.metadata));
  // An import adds one hour after the other. Without the wait, its day would be rewritten for each of them.
  const waitMs = isIdle ? 0 : unchangedRounds * (config.maintenanceIntervalMs || roundMs);
  return unmergeable.untilCompacted(async (suspect) => {
    const possible = small.filter((file) => !unmergeable.has(file));
    const merges = [...findMerges(context, table, possible)].filter(({ day }) => notes.isOwn?.(day) ?? true);
    notes.awaitsIdle ||= merges.length > 0 && !isIdle;
    const due = notes.merges.next(merges, now(), waitMs);
    if (!due) return false;
    const freeBytes = await freeDiskBytes(dirname(context.hotFiles.scratchPath()));
    if (totalBytes(filesOf(due)) * freeBytesPerSortedByte > freeBytes) return false;
    suspect(filesOf(due));
    await mergeHours(context, table, due);
    return true;
  });
}

/** A table is idle if it had no commits for this many rounds of maintenance. */
const idleRounds = 2;
const roundMs = 60_000;

/** Whether nobody has written to a table for a while. */
function isIdleTable({ config, now }: MaintenanceContext, metadata: TableMetadata): boolean {
  // Commits of compaction itself don't count. Otherwise each group of files would have to wait until the table is idle again.
  const written = metadata.snapshots.findLast(({ summary }) => summary?.operation !== 'replace');
  return now() - (written?.['timestamp-ms'] ?? 0) >= idleRounds * (config.maintenanceIntervalMs || roundMs);
}

/** The files that compaction would combine now. Files that this would create aren't included. */
export async function findFilesToCompact(
  context: Pick<MaintenanceContext, 'config' | 'store' | 'reader' | 'now'>,
  table: MaintainedTable,
): Promise<DataFile[]> {
  const files = takesRows(table.state.metadata) ? await findSmallFiles(context, table, new Map()) : [];
  const found = new Set<DataFile>();
  const ofStreams = streamPolicy(context, table, allFinished);
  const isSortable = sortableTest(table);
  for (;;) {
    const { sortable = [], other = [] } = Object.groupBy(
      files.filter((file) => !found.has(file) && isCombinable(table, file)),
      (file) => (isSortable(file) ? 'sortable' : 'other'),
    );
    const lines = files.filter((file) => !found.has(file) && mayBeSortedByStream(table, file));
    const runs = chooseRuns(sortable, allFinished) ?? chooseStreamSorts(lines, table.state.metadata, ofStreams).due;
    const group = runs?.flatMap((run) => run.files) ?? chooseSmallFiles(context, table, other);
    if (!group) break;
    for (const file of group) found.add(file);
  }
  for (const merge of findMerges(context, table, files)) for (const file of filesOf(merge)) found.add(file);
  return [...found];
}
