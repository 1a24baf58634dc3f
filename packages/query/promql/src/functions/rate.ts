// The functions that measure change: rate, increase, delta, irate and idelta.
import { add, divide, multiply, subtract } from '../histogram/arithmetic.ts';
import { type Histogram, noBuckets, sameNumbers } from '../histogram/histogram.ts';
import { areCompatible, haveDifferentBounds, isReset } from '../histogram/layout.ts';
import { annotations } from '../vector/annotations.ts';
import { metricName } from '../vector/labels.ts';
import { type Sample, sampleOf } from '../vector/series.ts';
import { Extrapolation } from './extrapolation.ts';
import { eachWindow, histogramsIn, type RangeCall, type SampledSeries, startBefore, type Windows } from './range.ts';
import {
  type ClosedWindows,
  changeState,
  changeWidth,
  ofChange,
  ofLastTwo,
  type RunFunction,
  withRuns,
} from './run-states.ts';

/** A series, and the frame that takes the annotations about it. */
export type Subject = Pick<RangeCall, 'frame' | 'input'>;

/** A change between float and histogram is a reset too. */
export function isCounterReset(previous: Sample, current: Sample): boolean {
  if (typeof previous === 'number') return typeof current !== 'number' || current < previous;
  return typeof current === 'number' || isReset(previous, current);
}

/** The value that the counter of a sample had at the time of the previous sample. */
export const previousOf = (series: SampledSeries, i: number): Sample =>
  series.baselines?.[i] ?? sampleOf(series, i - 1);

/** Whether the counter of sample `i` has fallen or started again since the previous sample. */
export const isResetAt = (series: SampledSeries, i: number): boolean =>
  isCounterReset(previousOf(series, i), sampleOf(series, i)) || startBefore(series, i, series.timesMs[i - 1]!) > 0;

/** Whether a counter started within a window. Its increase is then known, and isn't extrapolated. */
const startsWithin = ({ input, windows: { ends, rangeMs, steps, from } }: RangeCall, window: number): boolean =>
  startBefore(input, from[window]!, ends.startMs + steps[window]! * ends.stepMs - rangeMs) > 0;

/** Returns the indexes of the samples that follow a counter reset. */
export function resetsOf(series: SampledSeries): number[] {
  const { values, histograms, baselines, startsMs, timesMs } = series;
  const resets: number[] = [];
  if (histograms || baselines || (startsMs && startsMs.at(-1)! > timesMs[0]!)) {
    for (let i = 1; i < values.length; i++) if (isResetAt(series, i)) resets.push(i);
    return resets;
  }
  for (let i = 1, previous = values[0]!, { length } = values; i < length; i++) {
    const value = values[i]!;
    if (value < previous) resets.push(i);
    previous = value;
  }
  return resets;
}

/** Where a window changes its replica without a reset: the last sample of the old one, and the baseline of the new one. */
function replicaChanges<T extends Sample>(series: SampledSeries, from: number, to: number): [T, T][] {
  const changes: [T, T][] = [];
  for (let i = from + 1; i < to; i++) {
    const baseline = series.baselines?.[i];
    if (baseline !== undefined && !isResetAt(series, i)) changes.push([sampleOf(series, i - 1) as T, baseline as T]);
  }
  return changes;
}

/** The longest gap in a window whose replica changes, and else 0. */
function replicaGapMs({ timesMs, baselines }: SampledSeries, from: number, to: number): number {
  if (!baselines!.slice(from + 1, to).some((baseline) => baseline !== undefined)) return 0;
  let longestMs = 0;
  for (let i = from + 1; i < to; i++) longestMs = Math.max(longestMs, timesMs[i]! - timesMs[i - 1]!);
  return longestMs;
}

/** For the windows of each selector, with the times that were measured last. */
const extrapolations = new WeakMap<Windows, { readonly all: Extrapolation; timesMs: Float64Array | undefined }>();

/** The extrapolation of a series' windows. */
function extrapolationOf({ windows, input }: RangeCall, seconds: number): Extrapolation {
  const { timesMs, baselines } = input;
  const { from: froms, to: tos, steps, rangeMs, ends } = windows;
  let known = extrapolations.get(windows);
  if (!known) {
    known = { all: new Extrapolation(ends.steps, rangeMs, seconds), timesMs: undefined };
    extrapolations.set(windows, known);
  }
  const { all } = known;
  if (known.timesMs === timesMs) return all;
  known.timesMs = timesMs;
  const { startMs, stepMs } = ends;
  for (let window = 0, { count } = windows; window < count; window++) {
    const from = froms[window]!;
    const to = tos[window]!;
    if (to - from < 2) continue;
    const endMs = startMs + steps[window]! * stepMs;
    const gapMs = baselines ? replicaGapMs(input, from, to) : 0;
    all.measure(window, to - from, endMs - timesMs[from]!, endMs - timesMs[to - 1]!, gapMs);
  }
  return all;
}

/** Computes windows of floats. The cost of a window doesn't grow with its size. */
function floatChanges(call: RangeCall, isCounter: boolean, resets: readonly number[], seconds: number): void {
  const { values, baselines } = call.input;
  const { ends, rangeMs } = call.windows;
  // No window that begins after the last start has one.
  const lastStartMs = (isCounter && call.input.startsMs?.at(-1)) || -Infinity;
  const startedStepsEnd = (lastStartMs + rangeMs - ends.startMs) / (ends.stepMs || 1);
  const { steps, from: froms, to: tos } = call.windows;
  const extrapolation = extrapolationOf(call, seconds);
  const { builder } = call.frame.budget;
  const { steps: resultSteps, values: results } = builder.room(call.end - call.first);
  let { length } = builder;
  let firstReset = 0;
  for (let window = call.first; window < call.end; window++) {
    const from = froms[window]!;
    const to = tos[window]!;
    const isFromZero = steps[window]! < startedStepsEnd && startsWithin(call, window);
    if (to - from < 2 && !isFromZero) continue;
    const first = isFromZero ? 0 : values[from]!;
    let change = values[to - 1]! - first;
    while (firstReset < resets.length && resets[firstReset]! <= from) firstReset++;
    for (let i = firstReset; i < resets.length && resets[i]! < to; i++) change += values[resets[i]! - 1]!;
    if (baselines && isCounter)
      for (const [last, baseline] of replicaChanges<number>(call.input, from, to)) change += last - baseline;
    resultSteps[length] = steps[window]!;
    results[length++] = isFromZero
      ? change / seconds
      : change * extrapolation.factorOf(window, isCounter, first, change);
  }
  builder.length = length;
}

/** Computes windows of floats from their `changeState`. */
function stateChanges(
  states: Float64Array,
  count: number,
  closed: ClosedWindows,
  isCounter: boolean,
  seconds: number,
): void {
  // In a bundle, the module's constants are variables, which V8 would load for each window.
  const { lastAt, lastMsAt, firstAt, firstMsAt, correctionAt, gapMsAt, changesReplicaAt, firstStartMsAt } = changeState;
  const { rangeMs, steps, values } = closed;
  const { startMs, stepMs } = closed.ends;
  const extrapolation = new Extrapolation(1, rangeMs, seconds);
  for (let i = 0, at = 0, width = changeWidth; i < count; i++, at += width) {
    const endMs = startMs + steps[i]! * stepMs;
    const isFromZero = isCounter && states[at + firstStartMsAt]! > 0 && states[at + firstStartMsAt]! > endMs - rangeMs;
    const first = isFromZero ? 0 : states[at + firstAt]!;
    let change = states[at + lastAt]! - first;
    if (isCounter) change += states[at + correctionAt]!;
    const gapMs = states[at + changesReplicaAt] === 1 ? states[at + gapMsAt]! : 0;
    extrapolation.measure(0, states[at]!, endMs - states[at + firstMsAt]!, endMs - states[at + lastMsAt]!, gapMs);
    values[i] = isFromZero ? change / seconds : change * extrapolation.factorOf(0, isCounter, first, change);
  }
}

/** Warns if a counter's histograms are gauges, or the reverse. */
export function checkHints({ frame, input }: Subject, histograms: readonly Histogram[], isCounter: boolean): void {
  if (histograms.every(({ hint }) => (hint !== 'gauge') === isCounter)) return;
  frame.annotate((isCounter ? annotations.notCounter : annotations.notGauge)(metricName(input.labels)));
}

/** Whether histograms can be combined. Warns if they can't. */
export function checkCompatible({ frame, input }: Subject, histograms: readonly Histogram[]): boolean {
  if (areCompatible(histograms)) return true;
  frame.annotate(annotations.exponentialAndCustom(metricName(input.labels)));
  return false;
}

/** Subtracts compatible histograms, and reports if that loses bounds. */
export function difference({ frame }: Subject, last: Histogram, first: Histogram): Histogram {
  if (!sameNumbers(last.bounds, first.bounds)) frame.annotate(annotations.reconciledBounds('subtraction'));
  return subtract(last, first);
}

/** The change over a window of histograms. `resets` has the positions in the window that follow a counter reset. */
function histogramChange(call: RangeCall, window: Histogram[], isCounter: boolean, resets: readonly number[]) {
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

/** Computes the window `first` of a series that has histograms. */
function mixedChange(
  call: RangeCall,
  first: number,
  isCounter: boolean,
  resets: readonly number[],
  seconds: number,
): void {
  const { frame, input, windows } = call;
  const from = windows.from[first]!;
  const to = windows.to[first]!;
  const isFromZero = isCounter && startsWithin(call, first);
  if (to - from < 2 && !isFromZero) return;
  const window = histogramsIn(input, from, to);
  if (window.length === 0) floatChanges({ ...call, first, end: first + 1 }, isCounter, resets, seconds);
  else if (window.length < to - from) frame.annotate(annotations.mixedRange(metricName(input.labels)));
  else {
    const firstSample = window[0]!;
    const firstCount = firstSample.count;
    const positions =
      resets.length === 0 ? resets : resets.filter((index) => index > from && index < to).map((index) => index - from);
    let change = histogramChange(call, window, isCounter, positions);
    if (!change) return;
    if (isCounter && input.baselines)
      for (const [last, baseline] of replicaChanges<Histogram>(input, from, to))
        if (last !== baseline && areCompatible([change, baseline])) change = subtract(add(change, last), baseline);
    if (isFromZero) {
      const total = areCompatible([change, firstSample]) ? add(change, firstSample) : change;
      frame.add(windows.steps[first]!, { ...divide(total, seconds), hint: 'gauge' });
      return;
    }
    const factor = extrapolationOf(call, seconds).factorOf(first, isCounter, firstCount, change.count);
    frame.add(windows.steps[first]!, multiply(change, factor));
  }
}

/** Creates `rate`, `increase` or `delta`. */
export function extrapolatedChange(kind: 'rate' | 'increase' | 'delta'): RunFunction {
  const isCounter = kind !== 'delta';
  const secondsOf = (rangeMs: number): number => (kind === 'rate' ? rangeMs / 1000 : 1);
  return withRuns(
    (call) => {
      const seconds = secondsOf(call.windows.rangeMs);
      const resets = isCounter ? resetsOf(call.input) : [];
      if (!call.input.histograms) floatChanges(call, isCounter, resets, seconds);
      else for (let first = call.first; first < call.end; first++) mixedChange(call, first, isCounter, resets, seconds);
    },
    ofChange(isCounter, (states, count, closed) =>
      stateChanges(states, count, closed, isCounter, secondsOf(closed.rangeMs)),
    ),
  );
}

/** The change from the sample before `i`, if either is a histogram. */
function lastHistogramChange(call: RangeCall, i: number, previous: Sample, isCounter: boolean): Histogram | undefined {
  const last = sampleOf(call.input, i);
  if (typeof previous === 'number' || typeof last === 'number') {
    call.frame.annotate(annotations.mixedRange(metricName(call.input.labels)));
    return undefined;
  }
  checkHints(call, [previous, last], isCounter);
  if (isCounter && isResetAt(call.input, i)) return { ...last, hint: 'gauge' };
  return checkCompatible(call, [previous, last]) ? difference(call, last, previous) : undefined;
}

/** Creates `irate` or `idelta`, which use the last two samples of a window. */
export function instantChange(kind: 'irate' | 'idelta'): RunFunction {
  const isCounter = kind === 'irate';
  const ofFloats = (previous: number, last: number, intervalMs: number): number =>
    isCounter ? (last < previous ? last : last - previous) / (intervalMs / 1000) : last - previous;
  return withRuns(
    (call) => {
      const { input } = call;
      const { timesMs } = input;
      eachWindow(call, (from, to) => {
        if (to - from < 2) return undefined;
        const previous = isCounter ? previousOf(input, to - 1) : sampleOf(input, to - 2);
        const last = sampleOf(input, to - 1);
        const intervalMs = timesMs[to - 1]! - timesMs[to - 2]!;
        if (typeof previous === 'number' && typeof last === 'number')
          return ofFloats(
            isCounter && startBefore(input, to - 1, timesMs[to - 2]!) > 0 ? 0 : previous,
            last,
            intervalMs,
          );
        const change = lastHistogramChange(call, to - 1, previous, isCounter);
        return change && isCounter ? divide(change, intervalMs / 1000) : change;
      });
    },
    ofLastTwo(isCounter, ofFloats),
  );
}
