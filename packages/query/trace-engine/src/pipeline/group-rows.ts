import type { Codes, Values } from '@signaldb/columns';
import type { Mask } from '@signaldb/query-kit';
import { type FieldExpression, formatExpression, keyOf, type Value } from '@signaldb/traceql';
import { mainColumn } from '../fields/read-field.ts';
import { expressionReader } from '../filter/select-spans.ts';
import type { Spans } from '../spans/spans.ts';

/**
 * The values of an expression, and for each row the number of its value. Rows with equal values have the same number.
 */
export interface RowValues {
  /** Only valid for selected rows. */
  readonly numbers: Uint32Array;
  readonly values: readonly Value[];
}

/** The values of an expression by code. Only those of selected rows have to be read. */
export interface RowCodes {
  /** Only valid for selected rows. Rows with equal values may have different codes. Absent if no row has a value. */
  readonly codes?: Codes | undefined;
  readonly codeMax: number;
  readonly valueAt: (code: number) => Value;
  /** If the codes are those of a column of scalars: its values. */
  readonly scalars?: Values | undefined;
}

/** The codes that an expression has in the selected rows. This costs less than to number the values. */
export function codesOfRows(spans: Spans, expression: FieldExpression, mask: Mask): RowCodes {
  const ofParents = expression.node === 'parent' && codesOfParents(spans, expression.field, mask);
  if (ofParents) return ofParents;
  const main = mainColumn(spans, expression);
  if (main === undefined) {
    const { numbers, values } = readRows(spans, expression, mask);
    return { codes: numbers, codeMax: values.length, valueAt: (number) => values[number] };
  }
  const { column, scalars, valueAt, exceptions } = main;
  const count = column?.values.count ?? 0;
  if (exceptions === undefined) return { codes: column?.codes, codeMax: count, valueAt, scalars: scalars?.values };

  // Exceptions are read one by one, for all rows, so that the result can be cached. Their codes follow those of the column.
  const { codes, values } = spans.derived(`codes of ${formatExpression(expression)}`, () => {
    const { numbers: codes, values, bytes } = readRows(spans, expression, exceptions);
    for (let row = 0; row < codes.length; row++)
      codes[row] = exceptions[row] === 1 ? count + 1 + codes[row]! : (column?.codes[row] ?? 0);
    return { value: { codes, values }, bytes: codes.byteLength + bytes };
  });
  return {
    codes,
    codeMax: count + values.length,
    valueAt: (code) => (code > count ? values[code - count - 1] : valueAt(code)),
  };
}

/** Looks up the code of each row's parent. Undefined if a parent may have several values, or a row several parents. */
function codesOfParents(spans: Spans, field: FieldExpression, mask: Mask): RowCodes | undefined {
  const main = mainColumn(spans, field);
  if (main === undefined || main.exceptions !== undefined) return undefined;
  if (main.column === undefined) return { codeMax: 0, valueAt: () => undefined };
  const { nodeOf, parentNodeOf, spansOf } = spans.links;
  // The code 0 is for rows without a parent. It may differ from a parent's null, which can mean a default.
  const codes = new Uint32Array(spans.rows);
  for (let row = 0; row < codes.length; row++) {
    const parent = parentNodeOf[row]!;
    if (mask[row] === 0 || parent < 0 || parent === nodeOf[row]) continue;
    const first = spansOf.starts[parent]!;
    const count = spansOf.starts[parent + 1]! - first;
    if (count > 1) return undefined;
    if (count === 1) codes[row] = main.column.codes[spansOf.rows[first]!]! + 1;
  }
  const valueAt = (code: number): Value => (code === 0 ? undefined : main.valueAt(code - 1));
  return { codes, codeMax: main.column.values.count + 1, valueAt };
}

/** The distinct values of an expression in the selected rows. */
export function valuesOfRows(spans: Spans, expression: FieldExpression, mask: Mask): RowValues {
  const { codes, codeMax, valueAt } = codesOfRows(spans, expression, mask);
  const distinct = new DistinctValues();
  const byCode = new Int32Array(codeMax + 1).fill(-1);
  const numbers = new Uint32Array(spans.rows);
  for (let row = 0; row < numbers.length; row++) {
    if (mask[row] === 0) continue;
    const code = codes === undefined ? 0 : codes[row]!;
    if (byCode[code] === -1) byCode[code] = distinct.numberOf(valueAt(code));
    numbers[row] = byCode[code]!;
  }
  return { numbers, values: distinct.values };
}

/** Reads the selected rows one by one. */
function readRows(spans: Spans, expression: FieldExpression, mask: Mask): RowValues & { readonly bytes: number } {
  const read = expressionReader(spans, expression);
  const distinct = new DistinctValues();
  const numbers = new Uint32Array(spans.rows);
  for (let row = mask.indexOf(1); row >= 0; row = mask.indexOf(1, row + 1)) numbers[row] = distinct.numberOf(read(row));
  return { numbers, values: distinct.values, bytes: distinct.bytes };
}

/** Numbers values from 0. */
class DistinctValues {
  readonly values: Value[] = [];
  /** The memory of the values, as texts of two bytes a character. */
  bytes = 0;
  readonly #numbers = new Map<string, number>();

  numberOf(value: Value): number {
    const key = keyOf(value);
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    this.#numbers.set(key, this.values.length);
    this.bytes += 64 + 2 * key.length;
    return this.values.push(value) - 1;
  }
}
