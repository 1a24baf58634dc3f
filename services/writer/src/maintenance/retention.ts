// Removes rows that are older than a table may keep, or that take too much space.

import type { TableMetadata } from '@signaldb/iceberg';
import {
  currentSnapshot,
  type DataFile,
  type PlannedFile,
  planFiles,
  removeFiles,
  totalBytes,
  totalRows,
} from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { ifPresent } from '@signaldb/object-store';
import { type RetentionLimits, retentionProperty, sortedRunOf, type TimeColumn, timeColumnOf } from '@signaldb/tables';
import pMap from 'p-map';
import { endOfRows, since, until } from '../files/row-times.ts';
import { limitsOf, parseRetentionRules } from '../retention-rules.ts';
import type { MaintainedTable } from '../table/maintained-table.ts';
import { commitTo } from '../table/maintained-table.ts';
import type { MaintenanceContext } from '../writer-context.ts';

/** The greatest number of files that one commit removes. The next round removes the others. */
const filesMax = 10_000;
/** Rows are from the future if their time is later than now by more than the difference that clocks may have. */
const futureMs = 86_400_000;

export interface ExpiredFiles {
  readonly files: readonly DataFile[];
  readonly rows: number;
  readonly bytes: number;
}

/** When data files were stored, in milliseconds since 1970, by their URIs. */
export type StoredTimes = Map<string, number>;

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
  const isSignal = state.signal !== undefined;
  const rules = parseRetentionRules(config.retention);
  const limits = limitsOf(rules, { tenant, name, isSignal }, metadata.properties[retentionProperty]);
  const column = timeColumnOf(metadata, isSignal);
  const times = new FileTimes(store, metadata, column, nowMs, stored);
  const old = limits.ageMsMax === undefined ? [] : await findOld(limits.ageMsMax);
  const files = [...old, ...(await findExcess(limits, old))].slice(0, filesMax);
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
    const plans = await Promise.all(conditions.map((where) => planFiles({ metadata, store, reader, where })));
    const dated = await times.of(plans.flatMap((plan) => plan.files));
    return dated.filter(({ endMs }) => endMs <= oldestMs).map(({ file }) => file);
  }

  async function findExcess({ bytesMax }: RetentionLimits, gone: readonly DataFile[]): Promise<DataFile[]> {
    if (bytesMax === undefined) return [];
    const known = Number(currentSnapshot(metadata)?.summary['total-files-size'] ?? Number.POSITIVE_INFINITY);
    if (known <= bytesMax) return [];
    const paths = new Set(gone.map((file) => file['file-path']));
    const plan = await planFiles({ metadata, store, reader });
    const left = plan.files.filter(({ file }) => !paths.has(file['file-path']));
    let excess = left.reduce((sum, { file }) => sum + file['file-size-in-bytes'], 0) - bytesMax;
    const removed: DataFile[] = [];
    if (excess <= 0) return removed;
    const newestFirst = (await times.of(left)).sort((a, b) => a.endMs - b.endMs || a.sequence - b.sequence).reverse();
    // Each file of a sorted run has other series. Removing only some would give wrong sums for the run's time.
    const runs = Map.groupBy(newestFirst, ({ file }) => sortedRunOf(file['file-path'])?.uuid ?? file);
    for (const run of [...runs.values()].reverse()) {
      if (excess <= 0) break;
      for (const { file } of run) {
        removed.push(file);
        excess -= file['file-size-in-bytes'];
      }
    }
    return removed;
  }
}

interface DatedFile {
  readonly file: DataFile;
  readonly endMs: number;
  readonly sequence: number;
}

/**
 * The time of a file's newest rows. If it can't be right, because it is in the future or before OpenTelemetry existed,
 * the time at which the file was stored is used. So senders with a wrong clock neither fill the store permanently nor
 * lose the rows that they have just sent.
 */
export class FileTimes {
  readonly #store: ObjectStore;
  readonly #metadata: TableMetadata;
  readonly #column: TimeColumn | undefined;
  readonly #nowMs: number;
  readonly #stored: StoredTimes;
  readonly #used = new Set<string>();

  constructor(
    store: ObjectStore,
    metadata: TableMetadata,
    column: TimeColumn | undefined,
    nowMs: number,
    stored: StoredTimes,
  ) {
    this.#store = store;
    this.#metadata = metadata;
    this.#column = column;
    this.#nowMs = nowMs;
    this.#stored = stored;
  }

  /** Removes entries of files that weren't needed this time. */
  forgetOthers(): void {
    for (const path of this.#stored.keys()) if (!this.#used.has(path)) this.#stored.delete(path);
  }

  of(planned: readonly PlannedFile[]): Promise<DatedFile[]> {
    const dated = async ({ file, fileSequenceNumber: sequence }: PlannedFile) => ({
      file,
      endMs: await this.#endOf(file),
      sequence,
    });
    return pMap(planned, dated, { concurrency: statsAtOnce });
  }

  async #endOf(file: DataFile): Promise<number> {
    // Without a time column, the oldest commits are considered to have the oldest rows.
    if (!this.#column) return 0;
    const endMs = endOfRows(file, this.#metadata, this.#column);
    if (endMs !== undefined && endMs > unknownUntilMs && endMs <= this.#nowMs + futureMs) return endMs;
    return this.#storedAt(file['file-path']);
  }

  async #storedAt(path: string): Promise<number> {
    this.#used.add(path);
    const known = this.#stored.get(path);
    if (known !== undefined) return known;
    const found = await ifPresent(this.#store.stat(this.#store.keyOf(path)));
    // The table is damaged. This is no reason to keep the rows of its other files permanently.
    if (!found) return this.#nowMs;
    this.#stored.set(path, found.modified.getTime());
    return found.modified.getTime();
  }
}

const statsAtOnce = 16;

/** The signals' tables store rows without a usable time in the first hour of 1970. */
const unknownUntilMs = 3_600_000;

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
}
