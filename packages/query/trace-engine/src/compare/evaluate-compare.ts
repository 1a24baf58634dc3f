// Runs a comparison over the spans of tenants. Where a row group has stored counts that fit, they replace its scan.

import { type Compare, planOf, type Series, type TimeSteps } from '@signaldb/traceql';
import { selectSpans } from '../filter/select-spans.ts';
import { type CollectedTenant, collect } from '../metrics/collect.ts';
import { partWithTraces } from '../run/rows-of-traces.ts';
import { readSpans, type SpanGroup } from '../run/span-group.ts';
import type { PlacesInUse } from '../run/trace-places.ts';
import { SpanComparer } from './compare-spans.ts';
import { fetchCounts, mayUseStoredCounts, storedCells } from './stored-counts.ts';

interface Options {
  readonly steps: TimeSteps;
  readonly tenants: readonly CollectedTenant[];
  readonly signal?: AbortSignal | undefined;
}

/** The counts of this many groups are fetched at the same time. */
const groupsAtOnce = 64;

/** @throws QueryError, TooManyTracesError */
export async function evaluateCompare(
  node: Compare,
  options: Options,
): Promise<{ readonly series: readonly Series[]; readonly isCut: boolean }> {
  const valueBytesMax = options.tenants[0]?.traceLimit?.sideBytesMax;
  const comparer = new SpanComparer(node, { ...options, valueBytesMax });
  const usesCounts = mayUseStoredCounts(node);
  if (usesCounts) for (const tenant of options.tenants) await countTenant(node, comparer, tenant, options);
  if (!usesCounts || comparer.forgetUncertain()) for (const pass of comparer.passes) await collect(node, pass, options);
  return comparer.finish();
}

/**
 * Stored counts have the root that each trace has within its row group. For traces that are in several groups, that is
 * taken back, and their rows go through the pass for roots as if they were the whole group.
 */
async function countTenant(node: Compare, comparer: SpanComparer, tenant: CollectedTenant, options: Options) {
  const { steps, signal } = options;
  const scanned: SpanGroup[] = [];
  const unneeded = new Set<SpanGroup>();
  const shared = new Map<SpanGroup, SpanGroup>();
  for (let at = 0; at < tenant.inspected.length; at += groupsAtOnce) {
    const groups = tenant.inspected.slice(at, at + groupsAtOnce);
    const fetched = await Promise.all(groups.map((group) => fetchCounts(group, node, signal)));
    for (const [i, group] of groups.entries()) {
      const stored = fetched[i] && storedCells(fetched[i], group.rows, steps);
      if (stored?.targets.every((target) => target < 0)) {
        unneeded.add(group);
        continue;
      }
      const some = stored && (await partWithTraces(group, [...(await tenant.places()).sharedIn(group)]));
      if (stored) await comparer.addStored(stored, some !== undefined);
      else scanned.push(group);
      if (some) shared.set(group, some);
    }
  }
  const over = (inspected: readonly SpanGroup[], places = tenant.places) => ({
    signal,
    tenants: [{ inspected, places, traceLimit: tenant.traceLimit }],
  });
  await collect(node, comparer.spanPass, over(scanned));
  const forRoots = tenant.inspected
    .filter((group) => !unneeded.has(group))
    .map((group) => shared.get(group) ?? group)
    .filter(({ rows }) => rows.rows > 0);
  const places = async () => withReplaced(await tenant.places(), shared);
  await collect(node, comparer.rootPass(), over(forRoots, places));
  const takeBack = comparer.rootPass(-1);
  for (const some of shared.values()) {
    if (some.rows.rows === 0) continue;
    const spans = await readSpans(some, takeBack.paths(some), signal);
    await takeBack.add(spans, selectSpans(spans, planOf(node.pipeline).found));
  }
}

/** Makes `places` name the part of a group that `replaced` has for it, instead of the whole group. */
function withReplaced(places: PlacesInUse, replaced: ReadonlyMap<SpanGroup, SpanGroup>): PlacesInUse {
  const originals = new Map([...replaced].map(([original, other]) => [other, original]));
  const originalOf = (group: SpanGroup): SpanGroup => originals.get(group) ?? group;
  const replace = (groups: readonly SpanGroup[]): SpanGroup[] =>
    groups.map((group) => replaced.get(group) ?? group).filter(({ rows }) => rows.rows > 0);
  return {
    sharedIn: (group) => places.sharedIn(originalOf(group)),
    groupsOf: (fingerprint) => replace(places.groupsOf(fingerprint)),
    neighboursOf: (group) => replace(places.neighboursOf(originalOf(group))),
    release: places.release,
  };
}
