// The hint `time="end"`. Files and row groups are known by the start times of their spans, and by their longest span. So
// a query reads only those of the hour before its range that may have a span which lasts into it. Summaries and roll-ups
// count by start times, and can't serve it.
import { type BoundedRange, overlaps } from '@signaldb/query-kit/time';
import { countedDurationNsMax, countedEndOf } from '@signaldb/traceql';
import { groupsOfFiles, type SpanFile } from '../run/span-file.ts';
import { readSpans, type SpanGroup } from '../run/span-group.ts';
import type { TenantSpans } from '../run/tenant-spans.ts';
import { longReader, startReader } from '../spans/column-readers.ts';

/** Bounds of the times at which the spans of a group count. */
export const endsOfGroup = ({ times, rows }: SpanGroup): BoundedRange => ({
  min: times.min,
  max: countedEndOf(times.max, rows.range('duration_ns')?.max ?? countedDurationNsMax),
});

const mayEndFrom = ({ times: { max }, longestNs = countedDurationNsMax }: SpanFile, fromNs: bigint): boolean =>
  max === undefined || countedEndOf(max, longestNs) >= fromNs;

/** The bound adds the longest duration to the latest start, so rules would read a group long after its spans ended. */
async function lastEndOf(group: SpanGroup): Promise<bigint> {
  const known = group.rows.known<bigint>('last end');
  if (known) return known.value;
  const spans = await readSpans(group, ['start_time', 'duration_ns']);
  const [startOf, durationOf] = [startReader(spans), longReader(spans, 'duration_ns')];
  let value = group.times.min;
  for (let row = 0; row < group.rows.rows; row++) {
    const end = countedEndOf(startOf(row), durationOf(row) ?? 0n);
    if (end > value) value = end;
  }
  return group.rows.derived('last end', () => ({ value, bytes: 128 }));
}

/** Yields the row groups that may have spans which end within some times, window by window. */
export async function* groupsEndingIn(tenant: TenantSpans, ends: BoundedRange): AsyncGenerator<SpanGroup[]> {
  const starts = { min: ends.min - countedDurationNsMax, max: ends.max };
  await tenant.replaceRollUps(tenant.rollUps.filter(({ times }) => overlaps(times, starts)));
  for await (const files of tenant.windows(starts)) {
    const groups = await groupsOfFiles(files.filter((file) => mayEndFrom(file, ends.min)));
    const kept: SpanGroup[] = [];
    for (const group of groups)
      if (overlaps(endsOfGroup(group), ends) && (group.times.max >= ends.min || (await lastEndOf(group)) >= ends.min))
        kept.push(group);
    yield kept;
  }
}
