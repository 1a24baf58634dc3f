// Range vectors. A series keeps its samples in flat arrays, and the range of each step is a window into them.
import type { Histogram } from '../histogram/histogram.ts';
import type { Frame, Grid } from '../vector/frame.ts';
import type { Labels } from '../vector/labels.ts';
import type { Sample, Scalar, Series } from '../vector/series.ts';

/** A series with its samples in order of time. All arrays have the same length. */
export interface SampledSeries {
  readonly labels: Labels;
  /** Whole milliseconds since 1970, strictly ascending. */
  readonly timesMs: Float64Array;
  readonly values: Float64Array;
  /** Where an element is set, the sample is this histogram instead of the float. Absent if there is none. */
  readonly histograms: (Histogram | undefined)[] | undefined;
  /**
   * Present if the samples are deltas: each is the increase from this time to its own. The two are equal if the start is
   * unknown. NaN marks a sample that is a counter's value instead.
   */
  readonly deltaStartsMs?: Float64Array | undefined;
}

/** The windows of one series: that of a step has the samples from `from[step]` to `to[step] - 1`. */
export class Windows {
  /** The times at which the windows end, after `offset` and `@`. */
  readonly ends: Grid;
  readonly rangeMs: number;
  readonly from: Int32Array;
  readonly to: Int32Array;
  /** A function computes the steps from `firstStep` to `endStep - 1`. */
  firstStep = 0;
  endStep = 0;
  /** The times for which the windows were found. The buckets of a histogram may share them. */
  #timesMs: Float64Array | undefined;
  #size = 0;

  constructor(ends: Grid, rangeMs: number) {
    this.ends = ends;
    this.rangeMs = rangeMs;
    this.from = new Int32Array(ends.steps);
    this.to = new Int32Array(ends.steps);
  }

  /** Finds the windows of a series. A window includes its end but not its start. Returns the sum of their sizes. */
  locate(timesMs: Float64Array): number {
    const { startMs, stepMs, steps } = this.ends;
    const { from, to, rangeMs } = this;
    const { length } = timesMs;
    this.firstStep = 0;
    this.endStep = steps;
    if (timesMs === this.#timesMs) return this.#size;
    let first = 0;
    let next = 0;
    let size = 0;
    for (let step = 0; step < steps; step++) {
      const endMs = startMs + step * stepMs;
      while (next < length && timesMs[next]! <= endMs) next++;
      while (first < next && timesMs[first]! <= endMs - rangeMs) first++;
      from[step] = first;
      to[step] = next;
      size += next - first;
    }
    this.#timesMs = timesMs;
    this.#size = size;
    return size;
  }

  /** Selects one run of steps after the other, each with windows of about `size` samples together. */
  *runs(size: number): Generator<void> {
    for (this.endStep = 0; this.endStep < this.ends.steps; ) {
      this.firstStep = this.endStep;
      for (let sum = 0; sum < size && this.endStep < this.ends.steps; this.endStep++)
        sum += this.to[this.endStep]! - this.from[this.endStep]!;
      yield;
    }
  }
}

/** A call of a function on one series of a range vector. */
export interface RangeCall {
  readonly frame: Frame;
  readonly input: SampledSeries;
  readonly windows: Windows;
  /** The scalar argument, if the function has one. */
  readonly parameter: Scalar | undefined;
  readonly result: Series;
}

/** Sets the samples of `call.result` for the steps that `call.windows` selects. */
export type RangeFunction = (call: RangeCall) => void;

/** Computes the sample of each step whose window isn't empty. */
export function eachWindow(
  { frame, windows, result }: RangeCall,
  compute: (from: number, to: number, step: number) => Sample | undefined,
): void {
  for (let step = windows.firstStep; step < windows.endStep; step++) {
    const from = windows.from[step]!;
    const to = windows.to[step]!;
    if (from < to) frame.set(result, step, compute(from, to, step));
  }
}

/** Returns a sample by its index. */
export const sampleOf = ({ values, histograms }: SampledSeries, index: number): Sample =>
  histograms?.[index] ?? values[index]!;

/** Returns the histograms of a window. */
export const histogramsIn = ({ histograms }: SampledSeries, from: number, to: number): Histogram[] =>
  histograms?.slice(from, to).filter((histogram) => histogram !== undefined) ?? [];

/** Returns a series with only the samples whose index passes a test. */
export function filterSamples(series: SampledSeries, keep: (index: number) => boolean): SampledSeries {
  const { labels, timesMs, values, histograms, deltaStartsMs } = series;
  return {
    labels,
    timesMs: timesMs.filter((_, i) => keep(i)),
    values: values.filter((_, i) => keep(i)),
    histograms: histograms && Array.from(histograms).filter((_, i) => keep(i)),
    ...(deltaStartsMs && { deltaStartsMs: deltaStartsMs.filter((_, i) => keep(i)) }),
  };
}
