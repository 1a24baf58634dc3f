// The hint `lookback`: a count whose spans have stopped keeps its series, with the value 0.
import { keyOfLabels, type Metrics, SampleRuns, type SparseSeries, type TimeSteps } from '@signaldb/traceql';
import { evaluateFunction } from './evaluate-function.ts';
import type { FunctionOptions } from './fill-aggregation.ts';

const hourNs = 3_600_000_000_000n;

/** Covers a period with whole hours and the two rests. The hours stay cached while a rule moves the period on. */
function stepsBetween(fromNs: bigint, toNs: bigint): TimeSteps[] {
  const oneStep = (from: bigint, to: bigint) => (from < to ? [{ first: to, stepNs: to - from, count: 1 }] : []);
  const firstHourNs = ((fromNs + hourNs - 1n) / hourNs) * hourNs;
  const lastHourNs = (toNs / hourNs) * hourNs;
  if (firstHourNs >= lastHourNs) return oneStep(fromNs, toNs);
  const hours = { first: firstHourNs + hourNs, stepNs: hourNs, count: Number((lastHourNs - firstHourNs) / hourNs) };
  return [...oneStep(fromNs, firstHourNs), hours, ...oneStep(lastHourNs, toNs)];
}

/** Adds a series of zeros for each group that has spans only in the `lookbackNs` before the first step. */
export async function withStoppedSeries(
  series: readonly SparseSeries[],
  count: Metrics,
  lookbackNs: bigint,
  options: FunctionOptions,
): Promise<SparseSeries[]> {
  const byLabels = new Map(series.map((one) => [keyOfLabels(one.labels), one]));
  const samples = new SampleRuns().fillTo(options.steps.count, 0);
  const toNs = options.steps.first - options.steps.stepNs;
  for (const steps of stepsBetween(toNs > lookbackNs ? toNs - lookbackNs : 0n, toNs))
    for (const { labels } of await evaluateFunction(count, { ...options, steps, exemplarsMax: 0 })) {
      const key = keyOfLabels(labels);
      if (!byLabels.has(key)) byLabels.set(key, { labels, samples, exemplars: [] });
    }
  return [...byLabels.values()];
}
