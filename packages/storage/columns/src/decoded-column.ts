import type { Codes, Column, Values } from './column.ts';
import { type Elements, identityCodes } from './elements.ts';

/** A column whose arrays are already decoded. */
export class DecodedColumn implements Column {
  readonly values: Values;
  readonly listDepths: readonly number[];
  readonly #elements: Elements;
  #codes: Codes | undefined;

  constructor(values: Values, elements: Elements, listDepths: readonly number[]) {
    this.values = values;
    this.#elements = elements;
    this.#codes = elements.codes;
    this.listDepths = listDepths;
  }

  get length(): number {
    return this.#elements.length;
  }

  get lists(): readonly Uint32Array[] {
    return this.#elements.lists;
  }

  get isIdentity(): boolean {
    return this.#elements.codes === undefined;
  }

  /** The memory of the rows, without that of the values. */
  get elementBytes(): number {
    const { codes, lists } = this.#elements;
    return [codes, ...lists].reduce((sum, array) => sum + (array?.byteLength ?? 0), 0);
  }

  get codes(): Codes {
    this.#codes ??= identityCodes(this.length, this.length);
    return this.#codes;
  }
}

/** Some rows of a column that isn't decoded yet. `NumberReader` reads them without decoding the others. */
export class SlicedColumn implements Column {
  readonly whole: Column;
  readonly from: number;
  readonly #to: number;
  #decoded: Column | undefined;

  constructor(whole: Column, from: number, to: number) {
    this.whole = whole;
    this.from = from;
    this.#to = to;
  }

  get values(): Values {
    return this.whole.values;
  }

  get listDepths(): readonly number[] {
    return this.whole.listDepths ?? [];
  }

  get length(): number {
    return this.#rows.length;
  }

  get lists(): readonly Uint32Array[] {
    return this.#rows.lists;
  }

  get isIdentity(): boolean {
    return false;
  }

  get codes(): Codes {
    return this.#rows.codes;
  }

  get #rows(): Column {
    this.#decoded ??= decodeSlice(this.whole, this.from, this.#to);
    return this.#decoded;
  }
}

/** The rows from `from` to `to` of a column. The values are shared with the column. */
export function sliceColumn(column: Column, from: number, to: number): Column {
  const kind = column.encodedPages?.()?.leaf.type?.kind;
  return kind === 'long' || kind === 'double' ? new SlicedColumn(column, from, to) : decodeSlice(column, from, to);
}

function shifted(offsets: Uint32Array, first: number): Uint32Array {
  const own = new Uint32Array(offsets.length);
  for (let i = 0; i < own.length; i++) own[i] = offsets[i]! - first;
  return own;
}

function decodeSlice(column: Column, from: number, to: number): Column {
  let [start, end] = [from, to];
  const lists = column.lists.map((offsets) => {
    const own = offsets.subarray(start, end + 1);
    [start, end] = [own[0]!, own[own.length - 1]!];
    return shifted(own, start);
  });
  const codes = column.codes.subarray(start, end);
  return new DecodedColumn(
    column.values,
    { rows: to - from, length: end - start, lists, codes },
    column.listDepths ?? [],
  );
}
