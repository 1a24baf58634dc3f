// A column of several row groups with one dictionary, for grouping all their rows at once.
import type { Codes, RowGroup, Values } from '@signaldb/columns';
import { textOf } from '@signaldb/query-kit';
import type { StoredValue } from '@signaldb/side-files/summary';

export interface CodedColumn {
  readonly path: string;
  /** For each row, an index into `values`. Equal values have equal codes. */
  readonly codes: Uint16Array;
  /** The first is undefined, for null. */
  readonly values: readonly StoredValue[];
}

/** These limit the size of a block's groups. */
const valuesMax = 2048;
const charactersMax = 128 << 10;

/**
 * Undefined if the column has lists, or too many or too long values.
 * @param codes has an element for each row of the groups, and becomes part of the result
 */
export async function readCodedColumn(
  groups: readonly RowGroup[],
  path: string,
  codes: Uint16Array,
): Promise<CodedColumn | undefined> {
  const dictionary = new Dictionary();
  let at = 0;
  for (const group of groups) {
    const column = (await group.read([path])).get(path);
    const own = codes.subarray(at, at + group.rows);
    at += group.rows;
    if (column === undefined) {
      own.fill(0);
      continue;
    }
    const byCode = dictionary.add(column.values);
    if (byCode === undefined || column.lists.length > 0) return undefined;
    translate(column.codes, byCode, own);
  }
  return { path, codes, values: dictionary.values };
}

/** The column of parents' ids, reduced to whether a span has one. */
export async function readParentColumn(groups: readonly RowGroup[], codes: Uint16Array): Promise<CodedColumn> {
  const path = 'parent_span_id';
  let at = 0;
  for (const group of groups) {
    const own = (await group.read([path])).get(path)?.codes;
    for (let row = 0; row < group.rows; row++) codes[at++] = own === undefined || own[row] === 0 ? 0 : 1;
  }
  return { path, codes, values: [undefined, 'any'] };
}

function translate(codes: Codes, byCode: Uint16Array, out: Uint16Array): void {
  for (let row = 0; row < out.length; row++) out[row] = byCode[codes[row]!]!;
}

/** Numbers a bounded number of values. */
export class Dictionary {
  readonly values: StoredValue[] = [undefined];
  readonly #codes = new Map<StoredValue, number>();
  #characters = 0;

  /** Returns the code of each value, or undefined if a limit is exceeded. */
  add(values: Values): Uint16Array | undefined {
    const byCode = new Uint16Array(values.count + 1);
    for (let code = 1; code <= values.count; code++) {
      const key = keyAt(values, code);
      const own = this.#codes.get(key) ?? this.#insert(key, valueAt(values, code));
      if (own === undefined) return undefined;
      byCode[code] = own;
    }
    return byCode;
  }

  /** Undefined if a limit is exceeded. */
  codeOf(value: string): number | undefined {
    return this.#codes.get(value) ?? this.#insert(value, value);
  }

  #insert(key: StoredValue, value: StoredValue): number | undefined {
    if (typeof value === 'string') this.#characters += value.length;
    // Bytes that aren't UTF-8 would be stored as other ones.
    const isLossy = typeof value === 'string' && value.includes('\ufffd');
    if (isLossy || this.values.length > valuesMax || this.#characters > charactersMax) return undefined;
    this.#codes.set(key, this.values.length);
    return this.values.push(value) - 1;
  }
}

/** A map finds small integers faster as numbers, and takes -0 for 0. */
function keyAt(values: Values, code: number): StoredValue {
  if (values.kind === 'long' && values.words[2 * code + 1] === 0) return values.words[2 * code];
  const value = valueAt(values, code);
  return Object.is(value, -0) ? '-0' : value;
}

function valueAt(values: Values, code: number): StoredValue {
  if (values.kind === 'text') return textOf(values, code);
  if (values.kind === 'bool') return code === 2;
  return values.kind === 'long' ? values.longs[code] : values.doubles[code];
}
