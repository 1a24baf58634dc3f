// Evaluates compare(). Stored counts replace the scan of a row group where they fit the query. They omit rare values, so
// an attribute whose result could depend on those is then counted again, by a scan.
import { type Compare, planOf, type SparseSeries, type TimeSteps } from '@signaldb/traceql';
import { selectSpans } from '../filter/select-spans.ts';
import { type CollectedTenant, type CollectOptions, collect } from '../metrics/collect.ts';
import { partWithTraces } from '../run/rows-of-traces.ts';
import { readSpans, type SpanGroup } from '../run/span-group.ts';
import type { PlacesInUse } from '../run/trace-places.ts';
import { SpanComparer } from './compare-spans.ts';
import { fetchCounts, mapToBins, mayUseStoredCounts, notCounted } from './stored-counts.ts';

/** The counts of this many row groups are fetched at the same time. */
const groupsAtOnce = 64;

interface Options extends CollectOptions {
  readonly steps: TimeSteps;
  /** Called if attributes are left out. */
  readonly onCut: () => void;
}

/** @throws QueryError, TooManyTracesError */
export async function evaluateCompare(node: Compare, options: Options): Promise<SparseSeries[]> {
  const valueBytesMax = options.tenants[0]?.traceLimit?.sideBytesMax;
  const comparer = new SpanComparer(node, { ...options, valueBytesMax });
  const usesStored = mayUseStoredCounts(node);
  if (usesStored) for (const tenant of options.tenants) await countTenant(node, comparer, tenant, options);
  if (!usesStored || comparer.forgetUncertain()) for (const pass of comparer.passes) await collect(node, pass, options);
  return comparer.finish(options.onCut);
}

/**
 * Counts the spans of a tenant, from stored counts where possible. These have the root that each trace has within its row
 * group, which may be wrong for a trace in several row groups. So the rows of such traces are subtracted with that root,
 * and counted again with the true one.
 */
async function countTenant(node: Compare, comparer: SpanComparer, tenant: CollectedTenant, options: Options) {
  const { steps, signal, onPlanned } = options;
  const withoutCounts: SpanGroup[] = [];
  const forRoots: SpanGroup[] = [];
  /** For row groups whose stored roots were used: their rows of traces that are in several row groups. */
  const sharedParts = new Map<SpanGroup, SpanGroup>();
  for (let at = 0; at < tenant.inspected.length; at += groupsAtOnce) {
    const groups = tenant.inspected.slice(at, at + groupsAtOnce);
    const fetched = await Promise.all(groups.map((group) => fetchCounts(group, node)));
    for (const [i, group] of groups.entries()) {
      const stored = fetched[i] && mapToBins(fetched[i], group.rows, steps);
      if (stored === undefined) {
        withoutCounts.push(group);
        forRoots.push(group);
      } else if (stored.queryBins.some((bin) => bin !== notCounted)) {
        const part = await partWithTraces(group, [...(await (await tenant.places()).sharedIn(group))]);
        await comparer.addStored(stored, { withRoots: part !== undefined });
        if (part) sharedParts.set(group, part);
        forRoots.push(part ?? group);
      }
    }
  }
  const over = (inspected: readonly SpanGroup[], places = tenant.places) => ({
    tenants: [{ ...tenant, inspected: inspected.filter(hasRows), places }],
    signal,
    onPlanned,
  });
  await collect(node, comparer.pass({ spans: true }), over(withoutCounts));
  const placesOfParts = async () => withParts(await tenant.places(), sharedParts);
  await collect(node, comparer.pass({ roots: true }), over(forRoots, placesOfParts));
  const subtract = comparer.pass({ roots: true, weight: -1 });
  for (const part of [...sharedParts.values()].filter(hasRows)) {
    const spans = await readSpans(part, subtract.paths(part), signal);
    await subtract.add(spans, selectSpans(spans, planOf(node.pipeline).found));
  }
}

const hasRows = ({ rows }: SpanGroup): boolean => rows.rows > 0;

/** Makes `places` name the part of a row group, where `parts` has one, instead of the whole. */
function withParts(places: PlacesInUse, parts: ReadonlyMap<SpanGroup, SpanGroup>): PlacesInUse {
  const wholes = new Map([...parts].map(([whole, part]) => [part, whole]));
  const wholeOf = (group: SpanGroup): SpanGroup => wholes.get(group) ?? group;
  const partsOf = (groups: readonly SpanGroup[]) => groups.map((group) => parts.get(group) ?? group).filter(hasRows);
  return {
    sharedIn: (group) => places.sharedIn(wholeOf(group)),
    groupsOf: (fingerprint) => partsOf(places.groupsOf(fingerprint)),
    neighboursOf: async (group, among) =>
      partsOf(await places.neighboursOf(wholeOf(group), new Set([...among].map(wholeOf)))),
    release: places.release,
  };
}
