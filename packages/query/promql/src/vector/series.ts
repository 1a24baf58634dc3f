// The values that operators work on. Each covers all steps of a query, so labels are handled once for all steps.
import type { Histogram } from '../histogram/histogram.ts';
import { type Labels, labelsKey } from './labels.ts';

/** In `Series.kinds`: the step has no sample. */
export const NONE = 0;
/** In `Series.kinds`: the step's sample is in `values`. */
export const FLOAT = 1;
/** In `Series.kinds`: the step's sample is in `histograms`. */
export const HISTOGRAM = 2;

/** One series of an instant vector. Its arrays have one element for each step. */
export interface Series {
  labels: Labels;
  readonly kinds: Uint8Array;
  readonly values: Float64Array;
  /** Absent if no step has a histogram. An element is meaningful only where `kinds` says so. */
  histograms: (Histogram | undefined)[] | undefined;
}

/** An instant vector. No two series have equal labels. An operator owns its operands, and may overwrite them. */
export type Vector = Series[];

/** A scalar, with one value for each step. */
export type Scalar = Float64Array;

/** One value of a series. */
export type Sample = number | Histogram;

/** Returns the sample of a step, if there is one. */
export function sampleAt({ kinds, values, histograms }: Series, step: number): Sample | undefined {
  if (kinds[step] === NONE) return undefined;
  return kinds[step] === FLOAT ? values[step] : histograms![step];
}

/** Whether any step has a sample. */
export function hasSamples({ kinds }: Series): boolean {
  for (let step = 0; step < kinds.length; step++) if (kinds[step] !== NONE) return true;
  return false;
}

/** Returns, for each step, whether any series has a sample (not 0) or none has (0). */
export function stepsWithSamples(vector: readonly Series[], steps: number): Uint8Array {
  const present = new Uint8Array(steps);
  for (const { kinds } of vector) for (let step = 0; step < steps; step++) present[step]! |= kinds[step]!;
  return present;
}

/** Series that have some labels in common. */
export interface Group {
  readonly labels: Labels;
  readonly members: Series[];
}

/** Groups series by the labels that a function derives from theirs. The keys are those of `labelsKey`. */
export function groupBy(vector: Vector, labelsOf: (labels: Labels) => Labels): Map<string, Group> {
  const groups = new Map<string, Group>();
  for (const series of vector) {
    const labels = labelsOf(series.labels);
    const key = labelsKey(labels);
    const group = groups.get(key);
    if (group) group.members.push(series);
    else groups.set(key, { labels, members: [series] });
  }
  return groups;
}
