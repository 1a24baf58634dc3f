// A column of several row groups with one dictionary, for grouping all their rows at once.
import type { Codes, Column, RowGroup, Values } from '@signaldb/columns';
import { type Mask, textOf } from '@signaldb/query-kit';
import type { StoredValue } from '@signaldb/side-files/summary';

export interface CodedColumn {
  readonly path: string;
  /** For each row, an index into `values`. Equal values have equal codes. */
  readonly codes: Uint16Array;
  /** The first is undefined, for null. */
  readonly values: readonly StoredValue[];
  /** The base groups whose rows have no valid codes. */
  readonly leftOut?: Mask;
}

/** Spans, or the groups of another summary. */
export type ColumnSource = Pick<RowGroup, 'rows' | 'read'>;

/** The base group of each row, and the base groups that leave out a column. */
interface Bases {
  readonly ofRow: Uint32Array;
  readonly leftOut: Mask;
}

/** These limit the size of a block's groups. */
const usualLimits = { valuesMax: 8192, charactersMax: 512 << 10 };
/** The limits of a column that single base groups can leave out. */
export const wideLimits = { valuesMax: 65_000, charactersMax: 4 << 20 };
/** What one base group may add to such a column. A value counts as its characters and `valueSize`. */
const [baseSizeMax, valueSize] = [256 << 10, 64];

/**
 * Undefined if the column has lists, values of several types, or too many or too long values.
 * @param codes has an element for each row of the groups, and becomes part of the result
 * @param bases with these, base groups with too many values are added to `leftOut` instead
 */
export async function readCodedColumn(
  groups: readonly ColumnSource[],
  path: string,
  codes: Uint16Array,
  bases?: Bases,
): Promise<CodedColumn | undefined> {
  const dictionary = new Dictionary(bases && wideLimits);
  const sizes = new Float64Array(bases?.leftOut.length ?? 0);
  let kind: Values['kind'] | undefined;
  let at = 0;
  for (const group of groups) {
    const column = (await group.read([path])).get(path);
    const own = codes.subarray(at, at + group.rows);
    at += group.rows;
    if (column === undefined) {
      own.fill(0);
      continue;
    }
    kind ??= column.values.kind;
    if (column.lists.length > 0 || column.values.kind !== kind) return undefined;
    const byCode = bases
      ? dictionary.addByBase(column, { ...bases, ofRow: bases.ofRow.subarray(at - group.rows, at) }, sizes)
      : dictionary.add(column.values);
    if (byCode === undefined) return undefined;
    translate(column.codes, byCode, own);
  }
  return { path, codes, values: dictionary.values };
}

/** The column of parents' ids, reduced to whether a span has one. */
export async function readParentColumn(groups: readonly ColumnSource[], codes: Uint16Array): Promise<CodedColumn> {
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
  readonly #limits: typeof usualLimits;
  #characters = 0;

  constructor(limits = usualLimits) {
    this.#limits = limits;
  }

  /** Like `add`. A base group that exceeds a limit is left out. `sizes` has what each has added so far. */
  addByBase({ codes, values }: Column, { ofRow, leftOut }: Bases, sizes: Float64Array): Uint16Array {
    const byCode = new Uint16Array(values.count + 1);
    for (let row = 0; row < ofRow.length; row++) {
      const code = codes[row]!;
      if (code === 0 || byCode[code] !== 0 || leftOut[ofRow[row]!] === 1) continue;
      const key = keyAt(values, code);
      let own = this.#codes.get(key);
      if (own === undefined) {
        sizes[ofRow[row]!]! += valueSize + String(key).length;
        if (sizes[ofRow[row]!]! <= baseSizeMax) own = this.#insert(key, valueAt(values, code));
      }
      if (own === undefined) leftOut[ofRow[row]!] = 1;
      else byCode[code] = own;
    }
    return byCode;
  }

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
    const { valuesMax, charactersMax } = this.#limits;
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
