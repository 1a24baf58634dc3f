// Evaluates a metrics function such as rate(). A row group is added in the cheapest of three ways, with the same result:
// from its cached partial result, from its summary, or by a scan.
import type { Mask } from '@signaldb/query-kit';
import {
  isOfSpanAlone,
  type Metrics,
  type SparseSeries,
  samplesMax,
  type TimeSteps,
  timeSteps,
} from '@signaldb/traceql';
import { pathsOfMetrics } from '../run/paths.ts';
import { keyOfQuery } from '../run/selections.ts';
import type { SpanGroup } from '../run/span-group.ts';
import type { Spans } from '../spans/spans.ts';
import { countsPath } from '../summary/format.ts';
import { countedSeconds } from '../summary/read-summary.ts';
import { Aggregation, type AggregationOptions } from './aggregation.ts';
import { type CollectOptions, type Collector, collect } from './collect.ts';
import { FirstGroups } from './first-groups.ts';
import { TooManySeriesError } from './groups.ts';
import { withSummaries } from './use-summaries.ts';

/** More than `samplesMax`, because accumulators are allocated for several steps at once. */
const accumulatorsMax = 1.5 * samplesMax;
/** A partial result is cached if it has at most one group and step for this many spans. Otherwise, it saves no time. */
const spansPerSampleMin = 16;
/** The memory of a cache entry besides its key and its partial result. */
const entryBytes = 2000;

export interface FunctionOptions extends CollectOptions {
  readonly steps: TimeSteps;
  readonly seriesMax: number;
  readonly exemplarsMax: number;
  /** Called if groups are left out. */
  readonly onCut: () => void;
}

/**
 * Returns the series in the order of their labels. If the groups exceed the limits, one more pass finds the first ones
 * in this order, and only those are aggregated. So samples are exact, and don't depend on the order of the spans.
 */
export async function evaluateFunction(metrics: Metrics, options: FunctionOptions): Promise<Iterable<SparseSeries>> {
  const { steps, seriesMax, exemplarsMax } = options;
  const limits = { steps, groupsMax: seriesMax, accumulatorsMax, exemplarsMax };
  const paths = pathsOfMetrics(metrics);
  const needs = {
    paths: ({ isSummary }: SpanGroup) => (isSummary ? [...paths, countsPath] : paths),
    needsWholeTraces: ![metrics.field, ...metrics.by].every(isOfSpanAlone),
  };
  const all = await withinLimits(metrics, limits, (aggregation) => {
    const collector = { ...needs, ...cachingCollector(metrics, aggregation, limits) };
    return collect(metrics, collector, options, (groups) => withSummaries(groups, metrics, steps));
  });
  if (all) return all.results();

  const first = new FirstGroups(metrics, steps, seriesMax + 1);
  await collect(metrics, { ...needs, add: (spans, mask) => first.add(spans, mask) }, options);
  // With this many groups, only a histogram can have too many accumulators.
  const denseGroupsMax = Math.floor(samplesMax / steps.count);
  for (let count = seriesMax; ; count = Math.max(1, count > denseGroupsMax ? denseGroupsMax : count >> 2)) {
    const keep = first.filter(count);
    const own = count > 1 ? limits : { ...limits, accumulatorsMax: Number.POSITIVE_INFINITY };
    const some = await withinLimits(metrics, own, (aggregation) =>
      collect(metrics, { ...needs, add: (spans, mask) => aggregation.addSpans(spans, keep(spans, mask)) }, options),
    );
    if (some === undefined) continue;
    if (first.size > count) options.onCut();
    return some.results();
  }
}

/** Fills a new aggregation. Undefined if it exceeds its limits. */
async function withinLimits(
  metrics: Metrics,
  limits: AggregationOptions,
  fill: (aggregation: Aggregation) => Promise<void>,
): Promise<Aggregation | undefined> {
  const aggregation = new Aggregation(metrics, limits);
  return fill(aggregation).then(() => aggregation, undefinedIfTooMany);
}

function undefinedIfTooMany(error: unknown): undefined {
  if (!(error instanceof TooManySeriesError)) throw error;
}

/** Keeps the partial results of row groups in the column cache, because dashboards repeat their queries. */
function cachingCollector(
  metrics: Metrics,
  aggregation: Aggregation,
  { steps, exemplarsMax }: AggregationOptions,
): Pick<Collector, 'add' | 'cached'> {
  const { first, stepNs, count } = steps;
  const hasExemplars = exemplarsMax > 0;
  // Steps at multiples of their length recur in the next query. A single step for the whole range can begin at any time.
  const isAligned = count > 1 && first % stepNs === 0n;
  const key = isAligned ? keyOfQuery({ ...metrics, pipeline: undefined, stepNs, hasExemplars }) : undefined;
  const nameOf = (selection: string): string => `partial result of ${key} in ${selection}`;
  const partialOf = (spans: Spans, mask: Mask, selection: string) =>
    spans.derived(nameOf(selection), () => {
      const value = aggregateRowGroup(metrics, spans, mask, { stepNs, hasExemplars });
      return { value, bytes: entryBytes + 2 * nameOf(selection).length + (value?.bytes ?? 0) };
    });
  return {
    add(spans, mask, selection) {
      const counted = countedSeconds(spans);
      const isCacheable = counted === undefined && key !== undefined && selection !== undefined;
      const partial = isCacheable ? partialOf(spans, mask, selection) : undefined;
      if (partial) aggregation.merge(partial);
      else if (counted) aggregation.addSummary(spans, mask, counted);
      else aggregation.addSpans(spans, mask);
    },
    cached({ rows }, selection) {
      const partial = key === undefined ? undefined : rows.known<Aggregation | undefined>(nameOf(selection))?.value;
      return partial && (() => aggregation.merge(partial));
    },
  };
}

/** Aggregates the selected spans of a row group over all their steps. Undefined if the result isn't worth caching. */
function aggregateRowGroup(
  metrics: Metrics,
  spans: Spans,
  mask: Mask,
  { stepNs, hasExemplars }: { readonly stepNs: bigint; readonly hasExemplars: boolean },
): Aggregation | undefined {
  const { starts, epoch } = spans;
  let earliest = Number.POSITIVE_INFINITY;
  let latest = Number.NEGATIVE_INFINITY;
  for (let row = 0; row < mask.length; row++) {
    if (mask[row] === 0) continue;
    if (starts[row]! < earliest) earliest = starts[row]!;
    if (starts[row]! > latest) latest = starts[row]!;
  }
  if (latest < earliest) return undefined;
  // `timeSteps` rounds the start down, but the first span belongs to the step that ends at or after it.
  const steps = timeSteps({ startNs: epoch + BigInt(earliest) + stepNs - 1n, endNs: epoch + BigInt(latest), stepNs });
  const groupsMax = Math.floor(spans.rows / (spansPerSampleMin * steps.count));
  if (groupsMax === 0) return undefined;
  const partial = new Aggregation(metrics, {
    steps,
    groupsMax,
    accumulatorsMax,
    exemplarsMax: hasExemplars ? steps.count : 0,
  });
  try {
    partial.addSpans(spans, mask);
    return partial;
  } catch (error) {
    return undefinedIfTooMany(error);
  }
}
