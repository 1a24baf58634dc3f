// Walks through files by time, and reads a manifest only when the walk reaches its hours.
import { allTime, earliest, latest, overlaps, type TimeRange } from '../time/index.ts';

interface Timed {
  readonly times: TimeRange;
}

/** A list of files within its `times`, which costs a request. */
export interface Manifest<File> extends Timed {
  readonly fileCount: number;
  /** It may be called several times. */
  files(): Promise<readonly File[]>;
}

interface LazyList<File> {
  readonly files: readonly File[];
  readonly manifests: readonly Manifest<File>[];
}

/** From the newest times to the oldest, or the other way. */
export type Direction = 'backward' | 'forward';

/** A walk reads manifests ahead with as many files as it has passed, within these limits. */
const [filesAheadMin, manifestsAheadMax] = [256, 48];

/** Where a walk reaches a range. It reaches lower positions first. */
export const positionOf = ({ min = earliest, max = latest }: TimeRange, direction: Direction): bigint =>
  direction === 'backward' ? -max : min;

/** Yields the files that overlap some times by descending `times.max`, or for the direction `forward` by ascending `times.min`. */
export async function* filesByTime<File extends Timed>(
  table: LazyList<File>,
  direction: Direction,
  times = allTime,
): AsyncGenerator<File> {
  const placed = <T extends Timed>(items: readonly T[]) =>
    items
      .filter((item) => overlaps(item.times, times))
      .map((item) => ({ item, at: positionOf(item.times, direction) }));
  const nextIsLast = (a: { at: bigint }, b: { at: bigint }): number => (a.at < b.at ? 1 : a.at > b.at ? -1 : 0);
  const manifests = placed(table.manifests).sort(nextIsLast);
  let files = placed(table.files).sort(nextIsLast);
  for (let passed = 0; files.length > 0 || manifests.length > 0;) {
    const [file, manifest] = [files.at(-1), manifests.at(-1)];
    if (file && (!manifest || file.at < manifest.at)) {
      passed++;
      yield files.pop()!.item;
      continue;
    }
    let filesAhead = 0;
    for (const { item, at } of manifests.slice(-manifestsAheadMax).reverse()) {
      if (at !== manifest!.at && filesAhead >= Math.max(filesAheadMin, passed)) break;
      filesAhead += item.fileCount;
      // The walk gets a failure when it reaches the manifest.
      item.files().catch(() => {});
    }
    files = files.concat(placed(await manifests.pop()!.item.files())).sort(nextIsLast);
  }
}
