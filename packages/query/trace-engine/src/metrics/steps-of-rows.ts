import type { Mask } from '@signaldb/query-kit';
import type { TimeSteps } from '@signaldb/traceql';
import type { Spans } from '../spans/spans.ts';

/** Spans that start within the steps. */
export interface SteppedRows {
  readonly mask: Mask;
  /** For each row in the mask, the number of the step in which it starts. */
  readonly steps: Uint32Array;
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
  const steps = new Uint32Array(selected.length);
  const mask = new Uint8Array(selected.length);
  let firstUsed = count;
  let lastUsed = -1;
  // Neighbouring spans often start in the same step, which begins after `stepStart` and ends at `stepEnd`.
  let step = 0;
  let stepStart = 0;
  let stepEnd = 0;
  for (let row = 0; row < steps.length; row++) {
    if (selected[row] === 0) continue;
    const start = offset + starts[row]!;
    if (start <= stepStart || start > stepEnd) {
      step = Math.ceil(start / length);
      stepStart = (step - 1) * length;
      stepEnd = step * length;
    }
    if (step < 0 || step >= count) continue;
    steps[row] = step;
    mask[row] = 1;
    if (step < firstUsed) firstUsed = step;
    if (step > lastUsed) lastUsed = step;
  }
  return lastUsed < 0 ? undefined : { steps, mask, first: firstUsed, count: lastUsed - firstUsed + 1 };
}
