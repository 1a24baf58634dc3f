import type { SamplesBuilder, StepSamples } from '@signaldb/query-kit/series';
import { histogramSize } from '../histogram/histogram.ts';
import type { Annotation } from './annotations.ts';
import type { Budget } from './budget.ts';
import type { Labels } from './labels.ts';
import { floatsSize, type Sample, type Scalar, type Series, sampleOf, sizeOf } from './series.ts';

/** The evaluation times of an expression: `startMs + step * stepMs` for each step below `steps`. */
export interface Grid {
  readonly startMs: number;
  readonly stepMs: number;
  readonly steps: number;
}

/** The first step at or after a time that is after the grid's start. It is `steps` if there is none. */
export const firstStepFrom = ({ startMs, stepMs, steps }: Grid, timeMs = Infinity): number =>
  Math.min(steps, Math.ceil((timeMs - startMs) / stepMs)) | 0;

/**
 * What an operator needs besides its operands: its steps, its budget, and a place for annotations. It builds one series
 * at a time: `add` its samples in the order of their steps, then end it with `take`, `replace` or `borrow`.
 */
export class Frame {
  readonly grid: Grid;
  readonly steps: number;
  readonly budget: Budget;
  /** `offset` is a position in the query other than that of the operator's operand. */
  readonly annotate: (annotation: Annotation, offset?: number) => void;
  readonly #builder: SamplesBuilder;
  #histograms: Series['histograms'];

  constructor(grid: Grid, budget: Budget, annotate: Frame['annotate']) {
    this.grid = grid;
    this.steps = grid.steps;
    this.budget = budget;
    this.annotate = annotate;
    this.#builder = budget.builder;
  }

  timeMs(step: number): number {
    return this.grid.startMs + step * this.grid.stepMs;
  }

  /** Adds a sample, if there is one, to the current series. */
  add(step: number, sample: Sample | undefined): void {
    if (typeof sample === 'number') this.#builder.add(step, sample);
    else if (sample) {
      this.#histograms ??= [];
      this.#histograms[this.#builder.length] = sample;
      this.budget.reserve(histogramSize(sample));
      this.#builder.add(step, 0);
    }
  }

  /** Whether the current series has a histogram, or a float that passes a test. */
  mayPass(passes: (value: number) => boolean): boolean {
    return this.#histograms !== undefined || this.#builder.some(passes);
  }

  /** Ends the current series. It may have no sample. */
  take(labels: Labels, spare?: Float64Array): Series {
    const samples = this.#builder.take(spare);
    this.budget.reserve(floatsSize(samples.values.length, this.steps));
    return this.#end(labels, samples);
  }

  /** Ends the current series, and gives its samples to another one. */
  replace(series: Series): Series {
    this.budget.used -= sizeOf([series], this.steps);
    const { steps, values, histograms } = this.take(series.labels, series.values);
    series.steps = steps;
    series.values = values;
    series.histograms = histograms;
    return series;
  }

  /** Ends the current series without copying it. The result is valid until the next `add`. */
  borrow(labels: Labels): Series {
    const series = this.#end(labels, this.#builder.borrow());
    if (series.histograms) this.budget.used -= sizeOf([series]) - series.values.length;
    return series;
  }

  /** Replaces or removes each sample of a series. */
  map(series: Series, map: (sample: Sample, step: number) => Sample | undefined): Series {
    const { steps } = series;
    for (let i = 0; i < steps.length; i++) this.add(steps[i]!, map(sampleOf(series, i), steps[i]!));
    return this.replace(series);
  }

  /** Keeps the samples that pass a test. */
  filter(series: Series, keep: (step: number, index: number) => boolean): Series {
    const { steps } = series;
    let kept = 0;
    while (kept < steps.length && keep(steps[kept]!, kept)) kept++;
    if (kept === steps.length) return series;
    for (let i = 0; i < steps.length; i++) if (keep(steps[i]!, i)) this.add(steps[i]!, sampleOf(series, i));
    return this.replace(series);
  }

  /** Creates a scalar that has the same value at each step. */
  scalar(value: number): Scalar {
    this.budget.reserve(this.steps);
    return new Float64Array(this.steps).fill(value);
  }

  /** Creates a series with the values of a scalar. */
  seriesOf(labels: Labels, scalar: Scalar): Series {
    for (let step = 0; step < this.steps; step++) this.add(step, scalar[step]);
    return this.take(labels);
  }

  #end(labels: Labels, { steps, values }: StepSamples): Series {
    const histograms = this.#histograms;
    if (histograms) histograms.length = values.length;
    this.#histograms = undefined;
    return { labels, steps, values, histograms };
  }
}
