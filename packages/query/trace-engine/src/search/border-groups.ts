// A search finds the traces that overlap its range of times, even if their matching spans start outside of it.

import { taskOf } from '@signaldb/query-kit';
import { hull, isWithin, overlaps, type TimeRange, widen } from '@signaldb/query-kit/time';
import { findSharedTraces } from '../run/shared-traces.ts';
import { groupsOfFiles } from '../run/span-file.ts';
import type { SpanGroup } from '../run/span-group.ts';
import type { TenantSpans } from '../run/tenant-spans.ts';
import { extentOf, groupsRunningIn } from '../run/times.ts';

/**
 * How long a trace may be without a running span. Any two large groups have a fingerprint in common by chance, so without
 * this limit, a search would read the groups of all times.
 */
const pauseNsMax = 300_000_000_000n;
/** Groups of up to this size rarely have a fingerprint in common by chance, and are read quickly. The limit spares them. */
const smallRowsMax = 2048;

/** The groups with spans that start outside of a range, but may belong to a trace that overlaps it. */
export async function borderGroups(
  tenant: TenantSpans,
  times: TimeRange,
  signal: AbortSignal | undefined,
): Promise<SpanGroup[]> {
  const borders = [times.min, times.max].flatMap((time) => (time === undefined ? [] : { min: time, max: time }));
  if (borders.length === 0) return [];
  const groups = await groupsOfFiles(await tenant.filesAround(borders, pauseNsMax));
  const running = groupsRunningIn(groups, times);
  const reach = running.reduce<TimeRange>((range, group) => hull(range, extentOf(group)), times);
  const eligible = new Set([...groupsRunningIn(groups, withPause(reach)), ...groups.filter(isSmall)]);
  // One long span makes the groups of many hours eligible. Only its own group connects them with the range.
  const near = new Set(groupsRunningIn(groups, withPause(times)));
  const isPlausible = (a: SpanGroup, b: SpanGroup): boolean =>
    (near.has(a) && near.has(b)) || isSmall(a) || isSmall(b) || overlaps(extentOf(a), withPause(extentOf(b)));
  const found = new Set(running);
  if (eligible.size > found.size) {
    const shared = await findSharedTraces([...eligible], [], { cache: tenant.listed.placesCache, signal });
    const byKey = new Map(groups.map((group) => [group.key, group]));
    const slice = taskOf(signal);
    for (const group of eligible) {
      if (isWithin(group.times, times)) continue;
      const places = [...shared.sharedIn(group)].flatMap(shared.placesOf);
      for (const other of new Set(places.map(({ key }) => byKey.get(key)!))) {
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
