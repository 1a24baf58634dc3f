import type { Values } from '@signaldb/columns';
import type { Mask } from '@signaldb/query-kit';
import { type FieldExpression, formatExpression, numbersOf } from '@signaldb/traceql';
import { soleColumn } from '../fields/read-field.ts';
import { expressionReader } from '../filter/select-spans.ts';
import { numbersByValue, type Spans } from '../spans/spans.ts';

type LongValues = Extract<Values, { kind: 'long' }>;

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
  const byValue = values.kind === 'double' ? values.doubles : cachedNumbers(spans, expression, values);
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

/** Converts 64-bit integers once, because that takes as long as everything else. */
function cachedNumbers(spans: Spans, expression: FieldExpression, values: LongValues): Float64Array {
  return spans.derived(`numbers of ${formatExpression(expression)}`, () => {
    const value = numbersByValue(values);
    return { value, bytes: value.byteLength };
  });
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
