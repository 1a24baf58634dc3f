// The functions that measure change: rate, increase, delta, irate and idelta.
import { add, divide, multiply, subtract } from '../histogram/arithmetic.ts';
import { type Histogram, noBuckets } from '../histogram/histogram.ts';
import { areCompatible, haveDifferentBounds, isReset } from '../histogram/layout.ts';
import { annotations } from '../vector/annotations.ts';
import { metricName } from '../vector/labels.ts';
import { FLOAT, type Sample } from '../vector/series.ts';
import { eachWindow, histogramsIn, type RangeCall, type RangeFunction, type SampledSeries, sampleOf } from './range.ts';

/** Returns the indexes of the samples that follow a counter reset. A change between float and histogram is one too. */
export function resetsOf({ values, histograms }: SampledSeries): number[] {
  const resets: number[] = [];
  if (!histograms) {
    for (let i = 1; i < values.length; i++) if (values[i]! < values[i - 1]!) resets.push(i);
    return resets;
  }
  for (let i = 1; i < values.length; i++) {
    const previous = histograms[i - 1];
    const current = histograms[i];
    if (previous || current ? !previous || !current || isReset(previous, current) : values[i]! < values[i - 1]!)
      resets.push(i);
  }
  return resets;
}

/**
 * The factor that extends the change between the first and the last sample to the whole window. A series that begins or
 * ends within the window is extended by half an interval only, and a counter not beyond the time at which it was zero.
 * @param shareToZero the counter's first value divided by its increase, or Infinity if that sets no limit
 */
function extrapolation(
  timesMs: Float64Array,
  from: number,
  to: number,
  endMs: number,
  rangeMs: number,
  shareToZero: number,
): number {
  const firstMs = timesMs[from]!;
  const lastMs = timesMs[to - 1]!;
  const sampled = (lastMs - firstMs) / 1000;
  const interval = sampled / (to - 1 - from);
  let before = (firstMs - (endMs - rangeMs)) / 1000;
  let after = (endMs - lastMs) / 1000;
  if (before >= interval * 1.1) before = interval / 2;
  if (after >= interval * 1.1) after = interval / 2;
  if (sampled * shareToZero < before) before = sampled * shareToZero;
  return (sampled + before + after) / sampled;
}

/** Sets the steps whose window has two or more floats and no histogram. The cost of a step doesn't grow with its window. */
function floatChanges(call: RangeCall, isCounter: boolean, resets: readonly number[], seconds: number): void {
  const { timesMs, values } = call.input;
  const { from: froms, to: tos, firstStep, endStep, rangeMs } = call.windows;
  const { startMs, stepMs } = call.windows.ends;
  const { values: results, kinds } = call.result;
  let firstReset = 0;
  for (let step = firstStep; step < endStep; step++) {
    const from = froms[step]!;
    const to = tos[step]!;
    if (to - from < 2) continue;
    const first = values[from]!;
    let change = values[to - 1]! - first;
    while (firstReset < resets.length && resets[firstReset]! <= from) firstReset++;
    for (let i = firstReset; i < resets.length && resets[i]! < to; i++) change += values[resets[i]! - 1]!;
    const shareToZero = isCounter && change > 0 && first >= 0 ? first / change : Infinity;
    const factor = extrapolation(timesMs, from, to, startMs + step * stepMs, rangeMs, shareToZero);
    results[step] = change * (factor / seconds);
    kinds[step] = FLOAT;
  }
}

function checkHints({ frame, input }: RangeCall, histograms: readonly Histogram[], isCounter: boolean): void {
  if (histograms.every(({ hint }) => (hint !== 'gauge') === isCounter)) return;
  frame.annotate((isCounter ? annotations.notCounter : annotations.notGauge)(metricName(input.labels)));
}

function checkCompatible({ frame, input }: RangeCall, histograms: readonly Histogram[]): boolean {
  if (areCompatible(histograms)) return true;
  frame.annotate(annotations.exponentialAndCustom(metricName(input.labels)));
  return false;
}

function difference({ frame }: RangeCall, last: Histogram, first: Histogram): Histogram {
  if (haveDifferentBounds([last, first])) frame.annotate(annotations.reconciledBounds('subtraction'));
  return subtract(last, first);
}

/** The change over a window of histograms. `resets` has the positions in the window that follow a counter reset. */
function histogramChange(call: RangeCall, window: Histogram[], isCounter: boolean, resets: number[]) {
  const last = window.at(-1)!;
  checkHints(call, isCounter ? window : [window[0]!, last], isCounter);
  // If the first sample is followed by a reset, it cancels out, and its layout must not affect the result.
  if (resets[0] === 1)
    window[0] = { ...window[1]!, count: 0, sum: 0, zeroCount: 0, positive: noBuckets, negative: noBuckets };
  if (!checkCompatible(call, isCounter ? window : [window[0]!, last])) return undefined;
  let change = difference(call, last, window[0]!);
  for (const position of resets) {
    const lost = window[position - 1]!;
    if (haveDifferentBounds([change, lost])) call.frame.annotate(annotations.reconciledBounds('addition'));
    change = add(change, lost);
  }
  return change;
}

/** Creates `rate`, `increase` or `delta`. */
export function extrapolatedChange(kind: 'rate' | 'increase' | 'delta'): RangeFunction {
  const isCounter = kind !== 'delta';
  return (call) => {
    const { frame, input, windows, result } = call;
    const seconds = kind === 'rate' ? windows.rangeMs / 1000 : 1;
    const resets = isCounter ? resetsOf(input) : [];
    floatChanges(call, isCounter, resets, seconds);
    if (!input.histograms) return;
    eachWindow(call, (from, to, step) => {
      if (to - from < 2) return undefined;
      const window = histogramsIn(input, from, to);
      if (window.length === 0) return result.values[step];
      if (window.length < to - from) {
        frame.annotate(annotations.mixedRange(metricName(input.labels)));
        return undefined;
      }
      const firstCount = window[0]!.count;
      const positions = resets.filter((index) => index > from && index < to).map((index) => index - from);
      const change = histogramChange(call, window, isCounter, positions);
      if (!change) return undefined;
      const shareToZero = isCounter && change.count > 0 && firstCount >= 0 ? firstCount / change.count : Infinity;
      const endMs = windows.ends.startMs + step * windows.ends.stepMs;
      return multiply(change, extrapolation(input.timesMs, from, to, endMs, windows.rangeMs, shareToZero) / seconds);
    });
  };
}

function lastChange(call: RangeCall, previous: Sample, last: Sample, isCounter: boolean): Sample | undefined {
  if (typeof previous === 'number' && typeof last === 'number')
    return isCounter && last < previous ? last : last - previous;
  if (typeof previous === 'number' || typeof last === 'number') {
    call.frame.annotate(annotations.mixedRange(metricName(call.input.labels)));
    return undefined;
  }
  checkHints(call, [previous, last], isCounter);
  if (isCounter && isReset(previous, last)) return { ...last, hint: 'gauge' };
  return checkCompatible(call, [previous, last]) ? difference(call, last, previous) : undefined;
}

/** Creates `irate` or `idelta`, which use the last two samples of a window. */
export function instantChange(kind: 'irate' | 'idelta'): RangeFunction {
  return (call) => {
    const { input } = call;
    eachWindow(call, (from, to) => {
      if (to - from < 2) return undefined;
      const change = lastChange(call, sampleOf(input, to - 2), sampleOf(input, to - 1), kind === 'irate');
      if (change === undefined || kind === 'idelta') return change;
      const seconds = (input.timesMs[to - 1]! - input.timesMs[to - 2]!) / 1000;
      return typeof change === 'number' ? change / seconds : divide(change, seconds);
    });
  };
}
