import type { Mask } from '@signaldb/query-kit';
import { type FieldExpression, formatExpression, numbersOf } from '@signaldb/traceql';
import { soleColumn } from '../fields/read-field.ts';
import { expressionReader } from '../filter/select-spans.ts';
import { numbersByValue, type Spans, sized } from '../spans/spans.ts';

/** Numbers of some rows. A row may occur several times, or not at all. */
export interface RowNumbers {
  readonly rows: Uint32Array;
  readonly numbers: Float64Array;
}

/** The numbers that an expression has in the selected rows. Durations are in nanoseconds. */
export function numbersOfRows(spans: Spans, expression: FieldExpression, mask: Mask): RowNumbers {
  const column = soleColumn(spans, expression);
  if (column?.values.kind !== 'long' && column?.values.kind !== 'double') return readNumbers(spans, expression, mask);
  const { codes, values } = column;
  // 64-bit integers are converted once, because that takes as long as everything else.
  const byValue =
    values.kind === 'double'
      ? values.doubles
      : spans.derived(`numbers of ${formatExpression(expression)}`, () => sized(numbersByValue(values)));
  const [rows, numbers] = [new Uint32Array(mask.length), new Float64Array(mask.length)];
  let count = 0;
  for (let row = 0; row < mask.length; row++) {
    if (mask[row] === 0 || codes[row] === 0) continue;
    const number = byValue[codes[row]!]!;
    if (Number.isNaN(number)) continue;
    rows[count] = row;
    numbers[count++] = number;
  }
  return { rows: rows.subarray(0, count), numbers: numbers.subarray(0, count) };
}

function readNumbers(spans: Spans, expression: FieldExpression, mask: Mask): RowNumbers {
  const read = expressionReader(spans, expression);
  const [rows, numbers]: [number[], number[]] = [[], []];
  for (let row = 0; row < mask.length; row++) {
    if (mask[row] === 0) continue;
    for (const value of numbersOf([read(row)])) {
      rows.push(row);
      numbers.push(Number(value));
    }
  }
  return { rows: Uint32Array.from(rows), numbers: Float64Array.from(numbers) };
}
