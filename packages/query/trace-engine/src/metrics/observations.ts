// The spans that a metrics function counts, or the numbers that it aggregates, as lists in memory that is reused.
import type { Mask } from '@signaldb/query-kit';
import { type FieldExpression, type Metrics, numbersOf, type TimeSteps } from '@signaldb/traceql';
import { soleColumn } from '../fields/read-field.ts';
import { expressionReader } from '../filter/select-spans.ts';
import type { Spans } from '../spans/spans.ts';
import { numbersAt } from './numbers-at.ts';
import { type SteppedRows, stepsOfRows } from './steps-of-rows.ts';

/** Element i of each array describes one observation. A row may occur several times. */
export interface ObservedRows extends SteppedRows {
  /** Empty if spans are counted. Durations are in nanoseconds. */
  readonly values: Float64Array;
}

const noNumbers = new Float64Array(0);

/**
 * One observation for each selected span within the steps, or for each number that a field has in them. Undefined if there
 * are none. The result is valid until the next call.
 */
export function observe(
  spans: Spans,
  selected: Mask,
  steps: TimeSteps,
  { field, countsAtEnd }: Metrics,
): ObservedRows | undefined {
  const stepped = stepsOfRows(spans, selected, steps, countsAtEnd);
  if (stepped === undefined) return undefined;
  if (field === undefined) return { ...stepped, values: noNumbers };
  const column = soleColumn(spans, field);
  const isNumeric = column?.values.kind === 'long' || column?.values.kind === 'double';
  const observed = isNumeric
    ? withoutNaN(stepped, numbersAt(column, stepped.rows))
    : readNumbers(spans, field, stepped);
  return observed.rows.length > 0 ? observed : undefined;
}

function withoutNaN({ rows, steps }: SteppedRows, values: Float64Array): ObservedRows {
  if (!values.includes(Number.NaN)) return { rows, steps, values };
  const count = removeNaN(rows, steps, values);
  return { rows: rows.subarray(0, count), steps: steps.subarray(0, count), values: values.subarray(0, count) };
}

/** Returns how many elements remain. */
function removeNaN(rows: Uint32Array, steps: Uint32Array, values: Float64Array): number {
  let count = 0;
  for (let i = 0; i < values.length; i++) {
    if (Number.isNaN(values[i])) continue;
    rows[count] = rows[i]!;
    steps[count] = steps[i]!;
    values[count++] = values[i]!;
  }
  return count;
}

function readNumbers(spans: Spans, expression: FieldExpression, stepped: SteppedRows): ObservedRows {
  const read = expressionReader(spans, expression);
  const [rows, steps, values]: [number[], number[], number[]] = [[], [], []];
  stepped.rows.forEach((row, i) => {
    for (const value of numbersOf([read(row)])) {
      rows.push(row);
      steps.push(stepped.steps[i]!);
      values.push(Number(value));
    }
  });
  return { rows: new Uint32Array(rows), steps: new Uint32Array(steps), values: new Float64Array(values) };
}
