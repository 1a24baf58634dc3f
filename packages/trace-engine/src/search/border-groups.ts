// A search finds the traces that overlap its range of times, even if their matching spans start outside of it.
import type { SpanGroup, TimeRange } from '../run/span-group.ts';
import { TimeSlice } from '../run/time-slice.ts';
import { extentOf, groupsRunningIn, isWithin, overlaps } from '../run/times.ts';
import type { PlacesInUse } from '../run/trace-places.ts';

/**
 * How long a trace may be without a running span. Any two large groups have a fingerprint in common by chance, so without
 * this limit, a search would read the groups of all times.
 */
const pauseNsMax = 300_000_000_000n;
/** Groups of up to this size rarely have a fingerprint in common by chance, and are read quickly. The limit spares them. */
const smallRowsMax = 2048;

/** The groups with spans that start outside of a range, but may belong to a trace that overlaps it. */
export async function borderGroups(
  groups: readonly SpanGroup[],
  times: TimeRange,
  placesOfAll: () => Promise<PlacesInUse>,
  signal: AbortSignal | undefined,
): Promise<SpanGroup[]> {
  const running = groupsRunningIn(groups, times);
  const reach = running.reduce<TimeRange>((range, group) => hull(range, extentOf(group).times), times);
  const near = {
    min: reach.min === undefined ? undefined : reach.min - pauseNsMax,
    max: reach.max === undefined ? undefined : reach.max + pauseNsMax,
  };
  const eligible = new Set([
    ...groupsRunningIn(groups, near),
    ...groups.filter(({ rows }) => rows.rows <= smallRowsMax),
  ]);
  const found = new Set(running);
  if (eligible.size > found.size) {
    const [places, slice] = [await placesOfAll(), new TimeSlice(signal)];
    for (const group of eligible) {
      for (const other of places.neighboursOf(group)) {
        if (!eligible.has(other)) continue;
        const { min = 0n, max = 0n } = hull(extentOf(group).times, extentOf(other).times);
        if (overlaps({ times: { min, max } }, times)) found.add(group).add(other);
      }
      await slice.pause();
    }
  }
  return [...found].filter((group) => !isWithin(group, times));
}

function hull({ min, max }: TimeRange, other: SpanGroup['times']): TimeRange {
  return {
    min: min === undefined || min < other.min ? min : other.min,
    max: max === undefined || max > other.max ? max : other.max,
  };
}
