import type { Column } from '@signaldb/columns';
import { type Mask, rowsIn } from '@signaldb/query-kit';
import { countedDurationNsMax, stepOf, type TimeSteps } from '@signaldb/traceql';
import type { Spans } from '../spans/spans.ts';
import { numbersAt } from './numbers-at.ts';
import { scratchOf } from './scratch.ts';

/** Spans that start within the steps. The arrays may be changed, and are valid until the next call of `stepsOfRows`. */
export interface SteppedRows {
  /** Ascending. */
  readonly rows: Uint32Array;
  /** For each of `rows`, the number of the step in which it starts. */
  readonly steps: Uint32Array;
}

const [takeRows, takeSteps] = [scratchOf(Uint32Array), scratchOf(Uint32Array)];
const wordValues = 2 ** 32;

/** Divides the selected spans by the steps in which they start, or end. Undefined if none is in any. */
export function stepsOfRows(
  spans: Spans,
  selected: Mask,
  timeSteps: TimeSteps,
  countsAtEnd = false,
): SteppedRows | undefined {
  const rows = rowsIn(selected, takeRows);
  const steps = takeSteps(rows.length);
  let count = rows.length;
  if (count === 0) return undefined;
  // The start times aren't decoded if their bounds lie within one step.
  const step = spans.times && !countsAtEnd ? stepOf(timeSteps, spans.times.min) : undefined;
  if (step === undefined || step !== stepOf(timeSteps, spans.times!.max))
    count = findSteps(
      spans.required('start_time'),
      timeSteps,
      rows,
      steps,
      countsAtEnd ? delaysOf(spans, rows) : undefined,
    );
  else if (step >= 0 && step < timeSteps.count) steps.fill(step);
  else count = 0;
  return count === 0 ? undefined : { rows: rows.subarray(0, count), steps: steps.subarray(0, count) };
}

/** For each of the rows, the nanoseconds from its start to `countedEndOf`. */
function delaysOf(spans: Spans, rows: Uint32Array): Float64Array {
  const delays = numbersAt(spans.columns('duration_ns')[0], rows, 0);
  const delayMax = Number(countedDurationNsMax);
  for (let i = 0; i < rows.length; i++) delays[i] = Math.min(Math.max(delays[i]!, 0), delayMax);
  return delays;
}

/** Writes the step of each row, and removes the rows outside the steps. Returns how many remain. */
function findSteps(
  starts: Column,
  { first, stepNs, count }: TimeSteps,
  rows: Uint32Array,
  steps: Uint32Array,
  delays: Float64Array | undefined,
): number {
  const { values } = starts;
  if (values.kind !== 'long') throw new TypeError(`times have to be 64-bit integers, not ${values.kind}`);
  const codes = starts.isIdentity ? undefined : starts.codes;
  const [high, low] = [Number(first >> 32n), Number(BigInt.asUintN(32, first))];
  return placeRows(values.words, codes, Float64Array.of(high, low, Number(stepNs), count), rows, steps, delays);
}

/** @param grid the upper and the lower word of the first step's time, the length of a step, and the number of steps */
function placeRows(
  words: Int32Array,
  codes: Column['codes'] | undefined,
  grid: Float64Array,
  rows: Uint32Array,
  steps: Uint32Array,
  delays: Float64Array | undefined,
): number {
  const high = grid[0]!;
  const low = grid[1]!;
  const length = grid[2]!;
  const count = grid[3]!;
  let kept = 0;
  // Neighbouring spans often start in the same step, which begins after `stepStart` and ends at `stepEnd`.
  let step = 0;
  let stepStart = -length;
  let stepEnd = 0;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const code = codes === undefined ? row + 1 : codes[row]!;
    const delay = delays === undefined ? 0 : delays[i]!;
    const start = (words[2 * code + 1]! - high) * wordValues + ((words[2 * code]! >>> 0) - low) + delay;
    if (start <= stepStart || start > stepEnd) {
      const own = Math.ceil(start / length);
      if (own < 0 || own >= count) continue;
      step = own | 0;
      stepStart = (own - 1) * length;
      stepEnd = own * length;
    }
    rows[kept] = row;
    steps[kept++] = step;
  }
  return kept;
}
