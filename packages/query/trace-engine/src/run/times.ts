import { and, elementsWith, type Mask, markLongs } from '@signaldb/query-kit';
import { type BoundedRange, earliest, latest, overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { longReader, startReader } from '../spans/column-readers.ts';
import type { Spans } from '../spans/spans.ts';
import type { SpanFile } from './span-file.ts';
import type { SpanGroup } from './span-group.ts';

/** Removes spans from a mask that don't start in a range. */
export function keepStartsIn(spans: Spans, { min = earliest, max = latest }: TimeRange, mask: Mask): Mask {
  if (min === earliest && max === latest) return mask;
  const column = spans.required('start_time');
  if (column.values.kind !== 'long') throw new TypeError('start times have to be 64-bit integers');
  const hits = new Uint8Array(column.values.count + 1);
  if (!markLongs(column.values, { min, max }, hits)) return mask.fill(0);
  return and(mask, elementsWith(column, hits));
}

/** The times from the start of a group's first span to the end of its last one. They may be wider. */
export function extentOf({ times, rows }: SpanGroup): BoundedRange {
  const longest = rows.range('duration_ns')?.max ?? 0n;
  return { min: times.min, max: times.max + (longest > 0n ? longest : 0n) };
}

/** The same for a file. */
export const extentOfFile = ({ times, longestNs = 0n }: Pick<SpanFile, 'times' | 'longestNs'>): TimeRange =>
  times.max === undefined || longestNs <= 0n ? times : { min: times.min, max: times.max + longestNs };

/** Joins the ranges that have at most `gapNs` between them. */
export function joinRanges(ranges: readonly BoundedRange[], gapNs: bigint): BoundedRange[] {
  const joined: { min: bigint; max: bigint }[] = [];
  for (const { min, max } of ranges.toSorted((a, b) => Number(a.min - b.min))) {
    const last = joined.at(-1);
    if (last === undefined || min > last.max + gapNs) joined.push({ min, max });
    else if (max > last.max) last.max = max;
  }
  return joined;
}

/** The groups that may have spans that are running at some time of a range. */
export const groupsRunningIn = (groups: readonly SpanGroup[], times: TimeRange): readonly SpanGroup[] =>
  groups.filter((group) => overlaps(group.times, times) || overlaps(extentOf(group), times));

/** Removes spans from a mask that aren't running at any time of a range. */
export function keepRunningIn(spans: Spans, { min, max }: TimeRange, mask: Mask): Mask {
  const started = keepStartsIn(spans, { max }, mask);
  if (min === undefined) return started;
  const kept = keepStartsIn(spans, { min }, started.slice());
  const [startOf, durationOf] = [startReader(spans), longReader(spans, 'duration_ns')];
  for (let row = 0; row < kept.length; row++)
    if (started[row] !== kept[row] && startOf(row) + (durationOf(row) ?? 0n) >= min) kept[row] = 1;
  return kept;
}

/** The first and the last start of a trace's spans. They may be rounded by a microsecond. */
export function startsOfTrace({ traces, starts, epoch }: Spans, trace: number): BoundedRange {
  let [min, max] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (let i = traces.starts[trace]!; i < traces.starts[trace + 1]!; i++) {
    min = Math.min(min, starts[traces.rows[i]!]!);
    max = Math.max(max, starts[traces.rows[i]!]!);
  }
  return { min: epoch + BigInt(min), max: epoch + BigInt(max) };
}
