// A search finds the traces that overlap its range of times, even if their matching spans start outside of it.

import { TimeSlice } from '@signaldb/query-kit';
import { hull, isWithin, overlaps, type TimeRange, widen } from '@signaldb/query-kit/time';
import type { SpanGroup } from '../run/span-group.ts';
import { extentOf, groupsRunningIn } from '../run/times.ts';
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
  const reach = running.reduce<TimeRange>((range, group) => hull(range, extentOf(group)), times);
  const eligible = new Set([...groupsRunningIn(groups, withPause(reach)), ...groups.filter(isSmall)]);
  // One long span makes the groups of many hours eligible. Only its own group connects them with the range.
  const near = new Set(groupsRunningIn(groups, withPause(times)));
  const isPlausible = (a: SpanGroup, b: SpanGroup): boolean =>
    (near.has(a) && near.has(b)) || isSmall(a) || isSmall(b) || overlaps(extentOf(a), withPause(extentOf(b)));
  const found = new Set(running);
  if (eligible.size > found.size) {
    const [places, slice] = [await placesOfAll(), new TimeSlice(signal)];
    for (const group of eligible) {
      if (isWithin(group.times, times)) continue;
      for (const other of await places.neighboursOf(group, eligible)) {
        if (!isPlausible(group, other)) continue;
        if (overlaps(hull(extentOf(group), extentOf(other)), times)) found.add(group).add(other);
      }
      await slice.pause();
    }
  }
  return [...found].filter((group) => !isWithin(group.times, times));
}

const isSmall = ({ rows }: SpanGroup): boolean => rows.rows <= smallRowsMax;

const withPause = (times: TimeRange): TimeRange => widen(times, pauseNsMax);
