// The trace index is a log-structured merge tree for each day. So retention drops whole segments, and late spans add a
// small one.

import { type Segment, segmentFilesMax } from '@signaldb/side-files/trace-index';

/** A segment, with the number of its entries whose files are still in the table. */
export interface LiveSegment {
  readonly segment: Segment;
  readonly liveEntries: number;
}

/** Each input of a merge has a buffer of 1 MiB. */
export const mergedAtOnceMax = 32;
/** 2.3 GB, which a merge needs on the writer's disk. */
const entriesMax = 2 ** 28;
/** Segments of up to 2 MB together are always merged. */
const smallEntriesMax = 2 ** 18;
/** A day without a new segment for this time is merged into one. */
const quietMs = 3_600_000;

/** The day of a file or segment. */
export const dayOf = ({ minMs }: { readonly minMs: number }): number => Math.floor(minMs / 86_400_000);

/**
 * The segments of one day that should be replaced by one, if any. A segment is merged with the smaller ones when these
 * have half its size. So a day has few segments, and an entry is rewritten few times.
 */
export function chooseMerge(ofDay: readonly LiveSegment[], nowMs: number): Segment[] {
  const isQuiet = ofDay.every(({ segment }) => nowMs - segment.builtMs >= quietMs);
  const ascending = ofDay.toSorted((a, b) => a.liveEntries - b.liveEntries).slice(0, mergedAtOnceMax);
  let [count, entries, files] = [0, 0, 0];
  for (const [i, { segment, liveEntries }] of ascending.entries()) {
    const isOutgrown = 2 * entries >= liveEntries;
    entries += liveEntries;
    files += segment.files;
    if (entries > entriesMax || files > segmentFilesMax) break;
    if (isQuiet || isOutgrown || entries <= smallEntriesMax) count = i + 1;
  }
  if (count > 1) return ascending.slice(0, count).map(({ segment }) => segment);
  const wasteful = ofDay.find(({ segment, liveEntries }) => 2 * liveEntries < segment.entries);
  return wasteful ? [wasteful.segment] : [];
}
