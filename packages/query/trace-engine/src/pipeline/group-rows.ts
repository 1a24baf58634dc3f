import type { Codes, Values } from '@signaldb/columns';
import type { Mask } from '@signaldb/query-kit';
import { type FieldExpression, formatExpression, keyOf, type Value } from '@signaldb/traceql';
import { type MainColumn, mainColumn } from '../fields/read-field.ts';
import { expressionReader } from '../filter/select-spans.ts';
import type { Spans } from '../spans/spans.ts';

/**
 * The values of an expression, and for each row the number of its value. Rows with equal values have the same number.
 */
export interface RowValues extends ValueList {
  /** Only valid for selected rows. */
  readonly numbers: Uint32Array;
}

/** Distinct values. Some may belong to no row. */
export interface ValueList {
  readonly values: readonly Value[];
  /** The result of `keyOf` for each value. */
  readonly keys: readonly string[];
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
  if (main === undefined || main.exceptions !== undefined) {
    const { numbers, values } = valuesOfRows(spans, expression, mask);
    return { codes: numbers, codeMax: values.length, valueAt: (number) => values[number] };
  }
  const { column, scalars, valueAt } = main;
  return { codes: column?.codes, codeMax: column?.values.count ?? 0, valueAt, scalars: scalars?.values };
}

/** Looks up the code of each row's parent. Undefined if a parent may have several values, or a row several parents. */
function codesOfParents(spans: Spans, field: FieldExpression, mask: Mask): RowCodes | undefined {
  const main = mainColumn(spans, field);
  if (main?.column === undefined || main.exceptions !== undefined) return undefined;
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
  const main = mainColumn(spans, expression);
  if (main === undefined) return readRows(spans, expression, mask, new Uint32Array(spans.rows), new DistinctValues());
  if (main.exceptions !== undefined) return valuesOfAllRows(spans, expression, main, main.exceptions);
  return valuesInColumn(spans, expression, main);
}

function valuesInColumn(spans: Spans, expression: FieldExpression, main: MainColumn): RowValues {
  const numbers = new Uint32Array(spans.rows);
  const { byCode, ...list } = valuesOfCodes(spans, expression, main);
  const codes = main.column?.codes;
  if (codes) for (let row = 0; row < numbers.length; row++) numbers[row] = byCode[codes[row]!]!;
  return { numbers, ...list };
}

/** If rows have to be read one by one, the result is calculated for all of them and cached. */
function valuesOfAllRows(spans: Spans, expression: FieldExpression, main: MainColumn, exceptions: Mask): RowValues {
  return spans.derived(`values by row of ${formatExpression(expression)}`, () => {
    const { numbers, ...list } = valuesInColumn(spans, expression, main);
    const value = readRows(spans, expression, exceptions, numbers, new DistinctValues(list));
    return { value, bytes: 4 * numbers.length + bytesOfKeys(value) };
  });
}

/** Values and their keys, as texts of two bytes a character. */
const bytesOfKeys = ({ keys }: ValueList): number => keys.reduce((sum, key) => sum + 64 + 4 * key.length, 0);

/** Reads rows one by one and records the numbers of their values. */
function readRows(
  spans: Spans,
  expression: FieldExpression,
  mask: Mask,
  numbers: Uint32Array,
  distinct: DistinctValues,
): RowValues {
  const read = expressionReader(spans, expression);
  for (let row = mask.indexOf(1); row >= 0; row = mask.indexOf(1, row + 1)) numbers[row] = distinct.numberOf(read(row));
  return { numbers, values: distinct.values, keys: distinct.keys };
}

/** The values of all codes of a column, which are calculated once. */
function valuesOfCodes(spans: Spans, expression: FieldExpression, { column, valueAt }: MainColumn) {
  return spans.derived(`values of ${formatExpression(expression)}`, () => {
    const count = column?.values.count ?? 0;
    const distinct = new DistinctValues();
    const byCode = new Uint32Array(count + 1);
    for (let code = 0; code <= count; code++) byCode[code] = distinct.numberOf(valueAt(code));
    const { values, keys } = distinct;
    return { value: { byCode, values, keys }, bytes: 4 * count + bytesOfKeys(distinct) };
  });
}

/** Numbers values from 0. */
class DistinctValues implements ValueList {
  readonly values: Value[];
  readonly keys: string[];
  readonly #numbers: Map<string, number>;

  /** Starts with the values of another list. */
  constructor({ values, keys }: ValueList = { values: [], keys: [] }) {
    this.values = [...values];
    this.keys = [...keys];
    this.#numbers = new Map(keys.map((key, number) => [key, number]));
  }

  numberOf(value: Value, key = keyOf(value)): number {
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    this.#numbers.set(key, this.values.length);
    this.keys.push(key);
    return this.values.push(value) - 1;
  }
}
