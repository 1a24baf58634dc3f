// Chooses the files of finished hours that are merged, so that a query over weeks opens few files.
import { type DataFile, totalBytes, totalRows } from '@signaldb/iceberg';
import type { RetentionLimits } from '@signaldb/tables';
import { type FileRun, runsOf, worthJoining } from './choose-runs.ts';

/** The first and the last hour of some rows, in hours of Unix time. */
export type Hours = readonly [first: number, last: number];

export interface Retention extends RetentionLimits {
  /** The ages at which rules with conditions remove some of the rows. */
  readonly agesOfRowsMs?: readonly number[];
}

export interface MergePolicy {
  readonly nowMs: number;
  readonly bytesMax: number;
  /** For a day. */
  readonly rowsMax: number;
  /** Replaces `bytesMax` for windows that are shorter than a day. */
  readonly shortBytesMax?: number;
  readonly retention: Retention;
  readonly hoursOf: (file: DataFile) => Hours;
}

/** Runs that become one. */
export interface Merge {
  /** In days of Unix time. */
  readonly day: number;
  /** In the order of their hours. */
  readonly runs: readonly FileRun[];
}

export const filesOf = ({ runs }: Pick<Merge, 'runs'>): DataFile[] => runs.flatMap(({ files }) => files);

export const hourMs = 3_600_000;
export const hoursPerDay = 24;
/** The lengths of the windows, in hours. Each divides a day. */
const windowHours = [hoursPerDay, 6];
/** Late rows are rare this long after the end of a window. */
const settledMs = hourMs;
/** Retention removes whole files and runs, so each is at most this share of what the table keeps. */
export const retentionShareMax = 0.1;
/** These files are open at the same time. */
const runsMax = 64;

/** Yields possible merges: days before shorter windows, and new ones before old ones. Those may share runs. */
export function* chooseMerges(files: readonly DataFile[], policy: MergePolicy): Generator<Merge> {
  const { nowMs, retention, hoursOf, shortBytesMax = policy.bytesMax } = policy;
  const spans = runsOf(files).map((run) => {
    const hours = run.files.flatMap(hoursOf);
    return { run, first: Math.min(...hours), last: Math.max(...hours) };
  });
  // The first hour has the rows without a usable time, whose age is that of their file.
  const dated = spans.filter(({ first }) => first > 0).sort((a, b) => a.first - b.first);
  for (const length of windowHours) {
    if (length * hourMs > (retention.ageMsMax ?? Infinity) * retentionShareMax) continue;
    // Rows expire by a condition only when their whole file has the age, so the merge waits until they are gone.
    const shortAgesMs = retention.agesOfRowsMs?.filter((ageMs) => length * hourMs > ageMs * retentionShareMax) ?? [];
    const waitMs = Math.max(settledMs, ...shortAgesMs);
    const [ownBytesMax, rowsMax] =
      length === hoursPerDay ? [policy.bytesMax, policy.rowsMax] : [shortBytesMax, Infinity];
    const bytesMax = Math.min(ownBytesMax, (retention.bytesMax ?? Infinity) * retentionShareMax);
    const windowOf = (hour: number) => Math.floor(hour / length);
    const inside = dated.filter(({ first, last }) => windowOf(first) === windowOf(last));
    for (const [window, own] of [...Map.groupBy(inside, ({ first }) => windowOf(first))].reverse()) {
      if (own.length < 2 || (window + 1) * length * hourMs + waitMs > nowMs) continue;
      const all = own.map(({ run }) => run);
      const wanted = new Set(
        worthJoining(
          all.toSorted((a, b) => a.rows - b.rows),
          () => true,
        ),
      );
      const runs = all.filter((run) => wanted.has(run));
      const merged = filesOf({ runs });
      if (runs.length < 2 || totalBytes(merged) > bytesMax || totalRows(merged) > rowsMax) continue;
      yield { day: Math.floor((window * length) / hoursPerDay), runs: runs.slice(0, runsMax) };
    }
  }
}

/** Remembers since when the files of each possible merge have been the same. */
export class WaitingMerges {
  #sinceMs = new Map<string, number>();

  /** The first merge that has waited long enough. A shorter window doesn't count if its day is going to be merged. */
  next(merges: readonly Merge[], nowMs: number, waitMs: number): Merge | undefined {
    const firstOfDays = Array.from(Map.groupBy(merges, ({ day }) => day).values(), ([first]) => first!);
    const keys = firstOfDays.map((merge) =>
      filesOf(merge)
        .map((file) => file['file-path'])
        .join(),
    );
    this.#sinceMs = new Map(keys.map((key) => [key, this.#sinceMs.get(key) ?? nowMs]));
    return firstOfDays.find((_, i) => nowMs - this.#sinceMs.get(keys[i]!)! >= waitMs);
  }
}
