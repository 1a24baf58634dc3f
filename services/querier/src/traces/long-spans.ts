// Files are listed by the start times of their spans. A span that is running at a query's times may have started long
// before them, so earlier files are listed too, and kept if they may have such a span.

import { overlaps, type TimeRange, widen } from '@signaldb/query-kit/time';
import type { TableFile } from '../files/table-file.ts';

/** 24 hours. Listing files costs time for each of them, even if they aren't read. */
const lookBackNs = 86_400_000_000_000n;

/** The start times of the files to list. */
export const longSpanTimes = (around: TimeRange): TimeRange => ({ ...around, min: widen(around, lookBackNs).min });

/**
 * Leaves out the files of `traces` before `around` whose spans had all ended before `times`. Files after the start of a
 * long span stay, because they may have the rest of its trace.
 */
export function withoutEndedFiles(
  files: readonly TableFile[],
  around: TimeRange,
  { min }: TimeRange,
): readonly TableFile[] {
  if (min === undefined || around.min === undefined) return files;
  // Files that aren't committed don't say how long their spans are. There are few of them.
  const isUnknown = ({ source }: TableFile) => source.kind !== 'object';
  let from = around.min;
  for (const { times, longestNs = 0n } of files)
    if (times.min !== undefined && times.min < from && (times.max ?? min) + longestNs >= min) from = times.min;
  return files.filter((file) => isUnknown(file) || overlaps(file.times, { min: from }));
}
