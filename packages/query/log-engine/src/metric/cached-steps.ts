// Range queries through the cache of partial results: only steps that are new, or whose files have changed, are evaluated.

import { countBelow } from '@signaldb/columns';
import { formatQuery, type MetricQuery, type MetricResult, readsClock, type Steps, timesRead } from '@signaldb/logql';
import { compareLabels } from '@signaldb/promql/vector';
import type { PartialResults, Source, StepRange, StepsPart } from '@signaldb/query-kit/partial-results';
import { nsPerMs, stepsMax } from '@signaldb/query-kit/time';

interface CachedStepsOptions extends Steps {
  readonly results: PartialResults;
  readonly tenants: readonly string[];
  /** All files and batches that the query may read. */
  readonly sources: readonly Source[];
  readonly seriesMax: number;
}

type Series = MetricResult['series'][number];

const seriesBytes = 500;

/**
 * The result of a metric query. It is shared with later queries, so it must not be changed.
 * @param evaluate evaluates some steps over the sources
 */
export async function cachedSteps(
  query: MetricQuery,
  options: CachedStepsOptions,
  evaluate: (steps: Steps) => Promise<MetricResult>,
): Promise<MetricResult> {
  const { results, tenants, sources, seriesMax, startNs, endNs, stepNs } = options;
  const reach = timesRead(query, { startNs: 0n, endNs: 0n });
  const count = stepNs > 0n ? Number((endNs - startNs) / stepNs) + 1 : 0;
  // Samples have their times in milliseconds. The evaluator reports invalid steps.
  const isValid = stepNs >= nsPerMs && startNs >= 0n && endNs >= startNs && count <= stepsMax;
  if (!reach || !isValid || readsClock(query)) return evaluate({ startNs, endNs, stepNs });
  const timeOf = (step: number) => startNs + BigInt(step) * stepNs;
  const result = await results.ofSteps<MetricResult>({
    key: JSON.stringify(['logql', tenants, formatQuery(query), seriesMax]),
    steps: { firstNs: startNs, stepNs, count },
    reach,
    sources,
    compute: ({ from, to }: StepRange) => evaluate({ startNs: timeOf(from), endNs: timeOf(to - 1), stepNs }),
    join: (parts) => join(parts, (step) => Number(timeOf(step) / nsPerMs), seriesMax),
    bytesOf: ({ series, warnings }) => (warnings.length > 0 ? undefined : series.reduce(addBytes, 0)),
  });
  // Only an evaluation of all steps can choose among too many series.
  return result === tooManySeries ? evaluate({ startNs, endNs, stepNs }) : result;
}

const addBytes = (sum: number, { labels, values }: Series): number =>
  sum + seriesBytes + 2 * labels.join().length + 2 * values.byteLength;

const tooManySeries: MetricResult = { type: 'matrix', series: [], warnings: ['too many series'] };

function join(parts: readonly StepsPart<MetricResult>[], timeMsOf: (step: number) => number, seriesMax: number) {
  const pieces = parts.flatMap(({ from, to, value }) =>
    value.series.flatMap(({ labels, timesMs, values }) => {
      const [start, end] = [countBelow(timesMs, timeMsOf(from)), countBelow(timesMs, timeMsOf(to))];
      return start < end ? { labels, timesMs: timesMs.subarray(start, end), values: values.subarray(start, end) } : [];
    }),
  );
  const series = Array.from(Map.groupBy(pieces, ({ labels }) => JSON.stringify(labels)).values(), (own) => ({
    labels: own[0]!.labels,
    timesMs: concat(own.map(({ timesMs }) => timesMs)),
    values: concat(own.map(({ values }) => values)),
  }));
  if (series.length > seriesMax || parts.some(({ value }) => value.warnings.length > 0)) return tooManySeries;
  series.sort((a, b) => compareLabels(a.labels, b.labels));
  return { type: 'matrix', series, warnings: [] } satisfies MetricResult;
}

function concat(arrays: readonly Float64Array[]): Float64Array {
  const all = new Float64Array(arrays.reduce((sum, { length }) => sum + length, 0));
  for (let [i, at] = [0, 0]; i < arrays.length; at += arrays[i++]!.length) all.set(arrays[i]!, at);
  return all;
}
