// The rows that compare() counts, each with its cohort and its step.
import { type Mask, noRows } from '@signaldb/query-kit';
import type { Compare } from '@signaldb/traceql';
import { selectSpans } from '../filter/select-spans.ts';
import type { SteppedRows } from '../metrics/steps-of-rows.ts';
import { keepStartsIn } from '../run/times.ts';
import type { Spans } from '../spans/spans.ts';

/** Something of the baseline, which is cohort 0, and of the selection, which is cohort 1. */
export type ByCohort<T = number> = readonly [baseline: T, selection: T];

/** Calls a function for both cohorts. */
export const byCohort = <T>(of: (cohort: 0 | 1) => T): ByCohort<T> => [of(0), of(1)];

/** The rows to count. A row's bin is twice its step after `firstStep`, plus its cohort. */
export interface BinnedRows {
  readonly mask: Mask;
  /** For each row, its bin. Rows outside the mask have the one after the last. */
  readonly bins: Int32Array;
  /** If few rows are counted: these in ascending order, and the bin of each. */
  readonly few: { readonly rows: Int32Array; readonly bins: Int32Array } | undefined;
  readonly firstStep: number;
  /** The number of rows in each bin. */
  readonly sizes: Int32Array;
  /** How many spans a row stands for. */
  readonly weights: ByCohort;
}

/** Picking the codes of up to this share of the rows takes less time than passing over all. */
const fewShareMax = 1 / 4;

/** The spans that are in the selection, if the pipeline finds them. */
export function selectionOf(spans: Spans, { selection, within }: Pick<Compare, 'selection' | 'within'>): Mask {
  const selected = selectSpans(spans, selection);
  return within ? keepStartsIn(spans, { min: within.from + 1n, max: within.to }, selected) : selected;
}

/** @param selected 1 for the rows of the selection */
export function binRows({ rows, steps }: SteppedRows, selected: Mask, weights: ByCohort = [1, 1]): BinnedRows {
  const { firstStep, lastStep } = boundsOf(steps);
  const sizes = new Int32Array(2 * (lastStep - firstStep + 1));
  const mask = noRows(selected.length);
  const bins = new Int32Array(selected.length).fill(sizes.length);
  fillBins(rows, steps, selected, { mask, bins, firstStep, sizes });
  const listed = rows.length <= fewShareMax * mask.length ? new Int32Array(rows) : undefined;
  const few = listed && { rows: listed, bins: listed.map((row) => bins[row]!) };
  return { mask, bins, few, firstStep, sizes, weights };
}

function boundsOf(steps: Uint32Array): { firstStep: number; lastStep: number } {
  const bounds = { firstStep: steps[0]!, lastStep: steps[0]! };
  for (let i = 0; i < steps.length; i++) {
    bounds.firstStep = Math.min(bounds.firstStep, steps[i]!);
    bounds.lastStep = Math.max(bounds.lastStep, steps[i]!);
  }
  return bounds;
}

function fillBins(
  rows: Uint32Array,
  steps: Uint32Array,
  selected: Mask,
  { mask, bins, firstStep, sizes }: Omit<BinnedRows, 'few' | 'weights'>,
): void {
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const bin = 2 * (steps[i]! - firstStep) + selected[row]!;
    mask[row] = 1;
    bins[row] = bin;
    sizes[bin]!++;
  }
}
