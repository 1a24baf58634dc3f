// What the start times of cumulative points tell: where a counter was zero, and whether several processes send it.
import { labelValue, noBuckets, type StoredSeries } from '@signaldb/promql';
import type { Metric } from '../rows/metric.ts';
import { contextMs } from './times.ts';

/**
 * Whether a sender returns after another one. That doesn't happen if each follows the other, as at a restart.
 * @param senders any number that identifies the sender of each sample
 * @param order the samples in the order of time
 */
export function alternates(senders: ArrayLike<number>, order: Uint32Array): boolean {
  const ended = new Set<number>();
  for (let at = 1; at < order.length; at++) {
    const [previous, sender] = [senders[order[at - 1]!]!, senders[order[at]!]!];
    if (sender === previous) continue;
    if (ended.has(sender)) return true;
    ended.add(previous);
  }
  return false;
}

/** Whether a series of a metric counts from zero. Quantiles and gauges don't. */
function isCounter({ type }: Metric, { labels }: StoredSeries): boolean {
  if (type === 'summary') return labelValue(labels, 'quantile') === '';
  return type === 'counter' || type === 'histogram';
}

/**
 * A zero at each start time that lies between a sample and the previous one, at most `contextMs` before the sample.
 * @param order the samples in the order of time
 */
export function zerosAtStarts(
  metric: Metric,
  series: StoredSeries,
  startsMs: Float64Array,
  order: Uint32Array,
): StoredSeries {
  const { labels, timesMs, histograms, stale } = series;
  const firsts = Array.from(isCounter(metric, series) ? order : []).filter((i, at) => {
    const earliestMs = Math.max(timesMs[order[at - 1]!] ?? -Infinity, timesMs[i]! - contextMs);
    return !stale?.[i] && startsMs[i] !== 0 && startsMs[i]! > earliestMs && startsMs[i]! < timesMs[i]!;
  });

  const empty = { count: 0, sum: 0, zeroCount: 0, positive: noBuckets, negative: noBuckets };
  return {
    labels,
    timesMs: Float64Array.from(firsts, (i) => startsMs[i]!),
    values: new Float64Array(firsts.length),
    histograms: histograms && firsts.map((i) => ({ ...histograms[i]!, ...empty })),
    stale: undefined,
  };
}
