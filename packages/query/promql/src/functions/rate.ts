// The functions that measure change: rate, increase, delta, irate and idelta.
import { add, divide, multiply, subtract } from '../histogram/arithmetic.ts';
import { type Histogram, noBuckets } from '../histogram/histogram.ts';
import { areCompatible, haveDifferentBounds, isReset } from '../histogram/layout.ts';
import { annotations } from '../vector/annotations.ts';
import { metricName } from '../vector/labels.ts';
import { FLOAT, type Sample } from '../vector/series.ts';
import {
  eachWindow,
  histogramsIn,
  type RangeCall,
  type RangeFunction,
  type SampledSeries,
  sampleOf,
  type Windows,
} from './range.ts';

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

/** How the change between the first and the last sample of each window is extended to the whole window, in seconds. */
interface Extensions {
  readonly sampled: Float64Array;
  readonly before: Float64Array;
  readonly after: Float64Array;
  /** The result of `extrapolation` without a limit, divided by the length of the result's unit. */
  readonly factors: Float64Array;
  /** They depend only on the times, which many series share. */
  timesMs: Float64Array | undefined;
}

const knownExtensions = new WeakMap<Windows, Extensions>();

/** A series that begins or ends within a window is extended by half an interval only. */
function extensionsOf({ windows, input: { timesMs } }: RangeCall, seconds: number): Extensions {
  const { from: froms, to: tos, rangeMs } = windows;
  const { startMs, stepMs, steps } = windows.ends;
  let known = knownExtensions.get(windows);
  if (!known) {
    const column = () => new Float64Array(steps);
    known = { sampled: column(), before: column(), after: column(), factors: column(), timesMs: undefined };
    knownExtensions.set(windows, known);
  }
  if (known.timesMs === timesMs) return known;
  known.timesMs = timesMs;
  for (let step = 0; step < steps; step++) {
    const from = froms[step]!;
    const to = tos[step]!;
    if (to - from < 2) continue;
    const endMs = startMs + step * stepMs;
    const sampled = (timesMs[to - 1]! - timesMs[from]!) / 1000;
    const interval = sampled / (to - 1 - from);
    let before = (timesMs[from]! - (endMs - rangeMs)) / 1000;
    let after = (endMs - timesMs[to - 1]!) / 1000;
    if (before >= interval * 1.1) before = interval / 2;
    if (after >= interval * 1.1) after = interval / 2;
    known.sampled[step] = sampled;
    known.before[step] = before;
    known.after[step] = after;
    known.factors[step] = (sampled + before + after) / sampled / seconds;
  }
  return known;
}

/**
 * The factor that extends the change of a step to its window. A counter isn't extended beyond the time at which it was zero.
 * @param shareToZero the counter's first value divided by its increase, or Infinity if that sets no limit
 */
function extrapolation({ sampled, before, after }: Extensions, step: number, shareToZero: number): number {
  const toZero = sampled[step]! * shareToZero;
  return (sampled[step]! + (toZero < before[step]! ? toZero : before[step]!) + after[step]!) / sampled[step]!;
}

/** Sets the steps whose window has two or more floats and no histogram. The cost of a step doesn't grow with its window. */
function floatChanges(call: RangeCall, isCounter: boolean, resets: readonly number[], seconds: number): void {
  const { values } = call.input;
  const { from: froms, to: tos, firstStep, endStep } = call.windows;
  const { values: results, kinds } = call.result;
  const extensions = extensionsOf(call, seconds);
  const { sampled, before, factors } = extensions;
  let firstReset = 0;
  for (let step = firstStep; step < endStep; step++) {
    const from = froms[step]!;
    const to = tos[step]!;
    if (to - from < 2) continue;
    const first = values[from]!;
    let change = values[to - 1]! - first;
    while (firstReset < resets.length && resets[firstReset]! <= from) firstReset++;
    for (let i = firstReset; i < resets.length && resets[i]! < to; i++) change += values[resets[i]! - 1]!;
    // Most counters are far from zero, and need no division. The factor 2 is a margin for rounding.
    const isNearZero = isCounter && sampled[step]! * first <= 2 * before[step]! * change && change > 0 && first >= 0;
    results[step] = change * (isNearZero ? extrapolation(extensions, step, first / change) / seconds : factors[step]!);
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
      return multiply(change, extrapolation(extensionsOf(call, seconds), step, shareToZero) / seconds);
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
