import { PromQLError } from '../errors.ts';
import { type Histogram, histogramSize } from '../histogram/histogram.ts';
import type { Annotation } from './annotations.ts';
import type { Labels } from './labels.ts';
import { FLOAT, HISTOGRAM, NONE, type Sample, type Scalar, type Series } from './series.ts';

/** The evaluation times of an expression: `startMs + step * stepMs` for each step below `steps`. */
export interface Grid {
  readonly startMs: number;
  readonly stepMs: number;
  readonly steps: number;
}

/** The number of steps whose arrays are allocated together. A buffer for each series would cost more than most operators. */
const blockSteps = 4096;

/** Counts the samples that a query holds, and allocates the arrays of its series. */
export class SampleMemory {
  /** A series counts one sample for each step, and a histogram counts by its size. */
  used = 0;
  readonly #samplesMax: number;
  #block = new ArrayBuffer(0);
  #blockSteps = 0;
  #next = 0;

  constructor(samplesMax: number) {
    this.#samplesMax = samplesMax;
  }

  get available(): number {
    return this.#samplesMax - this.used;
  }

  /** @throws PromQLError if the samples exceed the limit */
  reserve(samples: number): void {
    this.used += samples;
    if (this.used <= this.#samplesMax) return;
    throw new PromQLError(
      'LIMIT',
      `the query needs more than ${this.#samplesMax} samples in memory; select fewer series, a shorter time or a longer step`,
      'samplesMax',
    );
  }

  allocate(labels: Labels, steps: number): Series {
    this.reserve(steps);
    if (this.#next + steps > this.#blockSteps) {
      this.#blockSteps = steps * Math.ceil(blockSteps / steps);
      this.#block = new ArrayBuffer(this.#blockSteps * 9);
      this.#next = 0;
    }
    const values = new Float64Array(this.#block, this.#next * 8, steps);
    const kinds = new Uint8Array(this.#block, this.#blockSteps * 8 + this.#next, steps);
    this.#next += steps;
    return { labels, kinds, values, histograms: undefined };
  }
}

/** What an operator needs besides its operands: its steps, memory for its result, and a place for annotations. */
export class Frame {
  readonly grid: Grid;
  readonly steps: number;
  readonly memory: SampleMemory;
  /** `offset` is a position in the query other than that of the operator's operand. */
  readonly annotate: (annotation: Annotation, offset?: number) => void;

  constructor(grid: Grid, memory: SampleMemory, annotate: (annotation: Annotation, offset?: number) => void) {
    this.grid = grid;
    this.steps = grid.steps;
    this.memory = memory;
    this.annotate = annotate;
  }

  timeMs(step: number): number {
    return this.grid.startMs + step * this.grid.stepMs;
  }

  /** Creates a series without samples. */
  series(labels: Labels): Series {
    return this.memory.allocate(labels, this.steps);
  }

  /** Creates a scalar that has the same value at each step. */
  scalar(value: number): Scalar {
    return this.series([]).values.fill(value);
  }

  /** Sets or removes the sample of a step. */
  set(series: Series, step: number, sample: Sample | undefined): void {
    if (sample === undefined) series.kinds[step] = NONE;
    else if (typeof sample === 'number') {
      series.kinds[step] = FLOAT;
      series.values[step] = sample;
    } else this.#setHistogram(series, step, sample);
  }

  #setHistogram(series: Series, step: number, histogram: Histogram): void {
    series.histograms ??= new Array(this.steps);
    const replaced = series.histograms[step];
    this.memory.reserve(histogramSize(histogram) - (replaced ? histogramSize(replaced) : 0));
    series.histograms[step] = histogram;
    series.kinds[step] = HISTOGRAM;
  }
}

/** The number of samples that series count for, as `SampleMemory` counts them. */
export function sizeOf(vector: readonly Pick<Series, 'values' | 'histograms'>[]): number {
  let size = 0;
  for (const { values, histograms } of vector) {
    size += values.length;
    if (histograms) for (const histogram of histograms) if (histogram) size += histogramSize(histogram);
  }
  return size;
}
