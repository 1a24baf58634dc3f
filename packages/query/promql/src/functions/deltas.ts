// Series of deltas, in which each sample is the increase since the previous one. Prometheus has no such series.
import { add, combine, multiply } from '../histogram/arithmetic.ts';
import type { Histogram } from '../histogram/histogram.ts';
import { areCompatible } from '../histogram/layout.ts';
import { sumOf } from '../statistics.ts';
import { annotations } from '../vector/annotations.ts';
import { metricName } from '../vector/labels.ts';
import type { Sample } from '../vector/series.ts';
import { eachWindow, histogramsIn, type RangeCall, type RangeFunction, type SampledSeries } from './range.ts';

/**
 * Converts deltas to a counter that begins at zero before `startMs`. Earlier samples and stale markers add nothing.
 * A sample whose `deltaStartsMs` is NaN is a counter's value already, and later deltas add to it.
 */
export function runningTotals<T extends SampledSeries>(series: T, startMs: number, stale?: Uint8Array): T {
  const { timesMs, deltaStartsMs } = series;
  if (!deltaStartsMs) return series;
  const values = series.values.slice();
  const histograms = series.histograms?.slice();
  let total = 0;
  let totalHistogram: Histogram | undefined;
  for (let i = 0; i < values.length; i++) {
    if (timesMs[i]! < startMs || stale?.[i]) continue;
    const isDelta = !Number.isNaN(deltaStartsMs[i]);
    const histogram = histograms?.[i];
    if (histogram) {
      const earlier = isDelta && totalHistogram && areCompatible([totalHistogram, histogram]) && totalHistogram;
      totalHistogram = earlier ? add(earlier, histogram) : histogram;
      histograms[i] = totalHistogram;
    } else {
      total = isDelta ? total + values[i]! : values[i]!;
      values[i] = total;
    }
  }
  return { ...series, values, histograms, deltaStartsMs: undefined };
}

function scaledSum({ frame, input }: RangeCall, from: number, to: number, factor: number): Sample | undefined {
  const histograms = input.histograms && histogramsIn(input, from, to);
  if (!histograms?.length) return sumOf(input.values, from, to) * factor;
  if (histograms.length < to - from) frame.annotate(annotations.mixedRange(metricName(input.labels)));
  else if (!areCompatible(histograms)) frame.annotate(annotations.exponentialAndCustom(metricName(input.labels)));
  else return multiply(combine(histograms, sumOf, 'gauge'), factor);
  return undefined;
}

/** Start times mean nothing then: the series has several senders, or its sender gives all deltas the same start. */
const overlapsNeighbour = ({ timesMs, deltaStartsMs }: SampledSeries, i: number): boolean =>
  (i > 0 && deltaStartsMs![i]! < timesMs[i - 1]!) || (i + 1 < timesMs.length && deltaStartsMs![i + 1]! < timesMs[i]!);

/**
 * `increase` is the sum of the deltas in the window. If the series reports at both ends of the window, the deltas may
 * cover up to one interval more or less than the window, and their sum is scaled to its length.
 */
function windowSum(isRate: boolean): RangeFunction {
  return (call) => {
    const { timesMs, deltaStartsMs: startsMs } = call.input;
    const { ends, rangeMs } = call.windows;
    eachWindow(call, (from, to, step) => {
      const endMs = ends.startMs + step * ends.stepMs;
      const firstStartMs = startsMs![from]!;
      const lastMs = timesMs[to - 1]!;
      const spansWindow = firstStartMs <= endMs - rangeMs && endMs - lastMs < lastMs - startsMs![to - 1]!;
      const coveredMs = spansWindow && !overlapsNeighbour(call.input, from) ? lastMs - firstStartMs : rangeMs;
      return scaledSum(call, from, to, (isRate ? 1000 : rangeMs) / coveredMs);
    });
  };
}

/** The last delta, divided by the time that it covers, or else by the time since the previous sample. */
const lastRate: RangeFunction = (call) => {
  const { timesMs, deltaStartsMs: startsMs } = call.input;
  eachWindow(call, (from, to) => {
    const last = to - 1;
    const ownMs = overlapsNeighbour(call.input, last) ? 0 : timesMs[last]! - startsMs![last]!;
    const coveredMs = ownMs || (last > from ? timesMs[last]! - timesMs[last - 1]! : 0);
    return coveredMs > 0 ? scaledSum(call, last, to, 1000 / coveredMs) : undefined;
  });
};

/** The functions that read deltas themselves, by name. All others get `runningTotals`. */
export const deltaFunctions: Readonly<Record<string, RangeFunction | undefined>> = {
  rate: windowSum(true),
  increase: windowSum(false),
  irate: lastRate,
};
