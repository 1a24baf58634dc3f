// An hour's digest is the sum of its files' hashes. So it can be added up from one sum for each manifest, and it stays
// the same when manifests are merged.

import { hourMs, type RollUpKind, type RollUpSegment } from './roll-up.ts';

/** The first and last hour of some files, and the sum of their hashes. NaN matches no roll-up. */
export type HourRange = readonly [first: number, last: number, digest: number];

/** Consecutive hours that share no file with any other hour. Usually this is one hour. */
export interface Period {
  readonly first: number;
  readonly last: number;
  readonly digest: number;
}

const modulus = 2 ** 52;
/** SignalDB stores the rows of other times than the years 2000 to 2099 in files of their own, in the hour 0. */
const [datedFromMs, datedUntilMs] = [946_684_800_000, 4_102_444_800_000];

interface DatedFile {
  /** See `indexIdOf`. Without it, no roll-up counts for the file's hours. */
  readonly id: string | undefined;
  /** The times of its first and last row, rounded down. */
  readonly minMs: number;
  readonly maxMs: number;
  /** Whether SignalDB has committed it. */
  readonly isOwn: boolean;
}

/** The hours and the hash of a file. */
export function hourRangeOf({ id, minMs, maxMs, isOwn }: DatedFile): HourRange {
  const digest = id === undefined ? Number.NaN : Number.parseInt(id.slice(0, 13), 16);
  const isUndated = isOwn && [minMs, maxMs].every((ms) => ms < datedFromMs || ms >= datedUntilMs);
  return isUndated ? [0, 0, digest] : [Math.floor(minMs / hourMs), Math.floor(maxMs / hourMs), digest];
}

/** Joins ranges that share an hour. The result is in ascending order. */
export function periodsOf(ranges: readonly HourRange[]): Period[] {
  const periods: { first: number; last: number; digest: number }[] = [];
  for (const [first, last, digest] of ranges.toSorted((a, b) => a[0] - b[0])) {
    const open = periods.at(-1);
    if (open && first <= open.last) {
      open.last = Math.max(open.last, last);
      open.digest = (open.digest + digest) % modulus;
    } else periods.push({ first, last, digest });
  }
  return periods;
}

/** A shorter list of ranges that gives the same periods. */
export const sumByHours = (ranges: readonly HourRange[]): HourRange[] =>
  periodsOf(ranges).map(({ first, last, digest }) => [first, last, digest]);

/** The periods from whose files a kind's roll-up of the period at an index is built, in ascending order. */
export function inputsOf({ readsNeighbours }: RollUpKind, periods: readonly Period[], index: number): Period[] {
  const [before, own, after] = [periods[index - 1], periods[index]!, periods[index + 1]];
  if (!readsNeighbours) return [own];
  return [...(before?.last === own.first - 1 ? [before] : []), own, ...(after?.first === own.last + 1 ? [after] : [])];
}

/** The digest that a kind's roll-up needs for each hour of the period at an index. */
export const digestOfHour = (kind: RollUpKind, periods: readonly Period[], index: number): number =>
  inputsOf(kind, periods, index).reduce((sum, { digest }) => (sum + digest) % modulus, 0);

/** Whether a kind's roll-ups still count when rows were added to their hours. */
export const allowsLateRows = ({ isAdditive = false, lateRowsMax = 0 }: RollUpKind): boolean =>
  isAdditive || lateRowsMax > 0;

/** A file of a period, with the sequence number of the commit that added it. */
export interface CommittedFile {
  readonly sequence: number;
  /** See `hourRangeOf`. */
  readonly hash: number;
}

/** Orders a period's files as they were added, and gives each the digest of all files up to it. */
export function withDigests<File extends CommittedFile>(
  files: readonly File[],
): (File & { readonly digest: number })[] {
  let digest = 0;
  return files
    .toSorted((a, b) => a.sequence - b.sequence || a.hash - b.hash || 0)
    .map((file) => {
      digest = (digest + file.hash) % modulus;
      return { ...file, digest };
    });
}

/** Finds the segment that was built from the most of a period's first files, and the files that were added since. */
export function findCovering<File extends CommittedFile>(
  files: readonly File[],
  hours: readonly number[],
  segments: readonly RollUpSegment[],
): { readonly segment: RollUpSegment; readonly added: readonly File[] } | undefined {
  const ordered = withDigests(files);
  for (let count = ordered.length; count > 0; count--) {
    const { digest } = ordered[count - 1]!;
    // An added file may link the rolled-up hours with others.
    const segment = segments.find(({ baseHour, digests }) =>
      hours.every((hour) => digests[hour - baseHour] === digest),
    );
    if (segment) return { segment, added: ordered.slice(count) };
  }
  return undefined;
}
