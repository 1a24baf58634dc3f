import type { Mask } from '@signaldb/query-kit';
import type { TimeSteps } from '@signaldb/traceql';
import type { Spans } from '../spans/spans.ts';

/** Spans that start within the steps. */
export interface SteppedRows {
  readonly mask: Mask;
  /** For each row in the mask, the number of the step in which it starts. */
  readonly steps: Int32Array;
  /** The first step that has any spans, and the number of steps from it to the last one that has any. */
  readonly first: number;
  readonly count: number;
}

/** Divides the selected spans by the steps in which they start. Undefined if none starts in any. */
export function stepsOfRows(
  spans: Spans,
  selected: Mask,
  { first, stepNs, count }: TimeSteps,
): SteppedRows | undefined {
  const { starts } = spans;
  const offset = Number(spans.epoch - first);
  const length = Number(stepNs);
  const steps = new Int32Array(selected.length);
  const mask = new Uint8Array(selected.length);
  let [least, greatest] = [count, -1];
  // Neighbouring spans often start in the same step, which begins after `above` and ends at `upTo`.
  let [step, isCounted, above, upTo] = [0, 0, 0, 0];
  for (let row = 0; row < steps.length; row++) {
    if (selected[row] === 0) continue;
    const start = offset + starts[row]!;
    if (!(start > above && start <= upTo)) {
      step = Math.ceil(start / length);
      [above, upTo] = [(step - 1) * length, step * length];
      isCounted = step >= 0 && step < count ? 1 : 0;
      if (isCounted === 1) [least, greatest] = [Math.min(least, step), Math.max(greatest, step)];
    }
    steps[row] = step;
    mask[row] = isCounted;
  }
  return greatest < 0 ? undefined : { steps, mask, first: least, count: greatest - least + 1 };
}
