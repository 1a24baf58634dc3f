// Keeps the aggregation of each scanned row group. The newest step changes with every write, and then only the new rows
// have to be scanned.
import type { Mask } from '@signaldb/query-kit';
import type { PartialResults } from '@signaldb/query-kit/partial-results';
import { type Metrics, timeSteps } from '@signaldb/traceql';
import { keyOfQuery } from '../run/selections.ts';
import type { SpanGroup } from '../run/span-group.ts';
import type { Spans } from '../spans/spans.ts';
import { Aggregation, type AggregationOptions, accumulatorsMax } from './aggregation.ts';
import type { Collector } from './collect.ts';
import { undefinedIfTooMany } from './groups.ts';
import { endsOfGroup } from './span-ends.ts';

/** A partial result is kept if it has at most one group and step for this many spans. Otherwise, it saves no time. */
const spansPerSampleMin = 16;
/** Fewer spans are aggregated faster than their result is kept. */
const spansMin = 64;
/** The memory of an aggregation without groups. */
const emptyBytes = 2000;

export function cachingCollector(
  metrics: Metrics,
  aggregation: Aggregation,
  { steps, exemplarsMax }: AggregationOptions,
  results: PartialResults | undefined,
): Pick<Collector, 'add' | 'cached'> {
  const { first, stepNs } = steps;
  const hasExemplars = exemplarsMax > 0;
  // Steps at multiples of their length recur in the next query. A single step for the whole range can begin at any time.
  const key = first % stepNs === 0n ? keyOfQuery({ ...metrics, pipeline: undefined, stepNs, hasExemplars }) : undefined;
  if (results === undefined || key === undefined)
    return { add: (spans, mask, origin) => aggregation.addSpans(spans, mask, origin?.group) };
  /** Null if it isn't worth keeping. */
  const find = (source: string, selection: string) =>
    results.find<Aggregation | null>(source, `${key} in ${selection}`);
  return {
    add(spans, mask, { group, selection } = {}) {
      let partial: Aggregation | null | undefined =
        group && selection && spans.rows >= spansMin ? find(group.key, selection) : null;
      if (partial === undefined) {
        partial = aggregateRowGroup(metrics, spans, mask, { group: group!, stepNs, hasExemplars }) ?? null;
        results.keep(group!.key, `${key} in ${selection}`, partial, partial ? emptyBytes + partial.bytes : 0);
      }
      if (partial) aggregation.merge(partial);
      else aggregation.addSpans(spans, mask, group);
    },
    cached(group, selection) {
      const partial = group.rows.rows >= spansMin && find(group.key, selection);
      return partial ? () => aggregation.merge(partial) : undefined;
    },
  };
}

/** Aggregates the selected spans of a row group over all their steps. Undefined if the result isn't worth keeping. */
function aggregateRowGroup(
  metrics: Metrics,
  spans: Spans,
  mask: Mask,
  {
    group,
    stepNs,
    hasExemplars,
  }: { readonly group: SpanGroup; readonly stepNs: bigint; readonly hasExemplars: boolean },
): Aggregation | undefined {
  // `timeSteps` rounds the start down, but the first span belongs to the step that ends at or after it.
  const { min, max } = metrics.countsAtEnd ? endsOfGroup(group) : group.times;
  const steps = timeSteps({ startNs: min + stepNs - 1n, endNs: max, stepNs });
  const groupsMax = Math.floor(spans.rows / (spansPerSampleMin * steps.count));
  if (groupsMax === 0) return undefined;
  const partial = new Aggregation(metrics, {
    steps,
    groupsMax,
    accumulatorsMax,
    exemplarsMax: hasExemplars ? steps.count : 0,
  });
  try {
    partial.addSpans(spans, mask, group);
    return partial;
  } catch (error) {
    return undefinedIfTooMany(error);
  }
}
