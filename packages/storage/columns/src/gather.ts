import { bytesOf, type Codes, type Column, type Values } from './column.ts';

/** Some rows of a column. */
export interface ColumnPart {
  /** Undefined if none of the rows has a value. */
  readonly column: Column | undefined;
  readonly rows: Uint32Array;
}

/** Joins rows of several columns with values of the same kind. Undefined if no part has a column. */
export function gatherColumn(parts: readonly ColumnPart[]): Column | undefined {
  const first = parts.find(({ column }) => column !== undefined)?.column;
  if (first === undefined) return undefined;
  const taken = parts.map(({ column, rows }) => takeRows(column, rows, first.lists.length));
  const elements = taken.map(({ elements }) => elements.length).reduce((a, b) => a + b, 0);
  const codes = new Uint32Array(elements);
  const values = new ValuesBuilder(first.values.kind);
  let at = 0;
  for (const { column, elements } of taken) {
    if (column !== undefined) values.take(column, elements, codes.subarray(at, at + elements.length));
    at += elements.length;
  }
  const lists = first.lists.map((_, level) => joinOffsets(taken.map(({ lists }) => lists[level]!)));
  const { listDepths } = first;
  return {
    length: elements,
    lists,
    values: values.finish(),
    isIdentity: false,
    codes,
    ...(listDepths && { listDepths }),
  };
}

export interface TakenRows {
  readonly column: Column | undefined;
  /** The offsets of the lists in the selected rows, starting at 0. */
  readonly lists: readonly Uint32Array[];
  /** The positions of their innermost elements in the column. */
  readonly elements: Uint32Array;
}

/** Finds the elements of some rows. */
export function takeRows(column: Column | undefined, rows: Uint32Array, levels: number): TakenRows {
  if (column === undefined) {
    const lists = Array.from({ length: levels }, (_, level) => new Uint32Array(level === 0 ? rows.length + 1 : 1));
    return { column, lists, elements: levels === 0 ? rows : new Uint32Array(0) };
  }
  let items = rows;
  const lists: Uint32Array[] = [];
  for (const offsets of column.lists) {
    const own = new Uint32Array(items.length + 1);
    for (let i = 0; i < items.length; i++) own[i + 1] = own[i]! + offsets[items[i]! + 1]! - offsets[items[i]!]!;
    const elements = new Uint32Array(own[items.length]!);
    for (let i = 0; i < items.length; i++)
      for (let to = own[i]!, from = offsets[items[i]!]!; to < own[i + 1]!;) elements[to++] = from++;
    lists.push(own);
    items = elements;
  }
  return { column, lists, elements: items };
}

function joinOffsets(parts: readonly Uint32Array[]): Uint32Array {
  const joined = new Uint32Array(parts.reduce((sum, part) => sum + part.length - 1, 1));
  let at = 0;
  let base = 0;
  for (const part of parts) {
    for (let i = 1; i < part.length; i++) joined[++at] = base + part[i]!;
    base += part.at(-1)!;
  }
  return joined;
}

/** If there are this many times fewer elements than values, looking for repeated values costs more than it saves. */
const fewElements = 8;
/** A loop copies this many bytes sooner than a native call does. */
const loopBytesMax = 48;

function pickCodes(codes: Codes, elements: Uint32Array, out: Uint32Array): void {
  for (let i = 0; i < out.length; i++) out[i] = codes[elements[i]!]!;
}

/** Numbers codes from `last + 1`, and lists the former ones. With `numbers`, equal codes stay equal. Returns the last. */
function renumber(codes: Uint32Array, used: number[], last: number, numbers: Uint32Array | undefined): number {
  for (let i = 0; i < codes.length; i++) {
    const code = codes[i]!;
    if (code === 0) continue;
    if (numbers === undefined || numbers[code] === 0) used.push(code);
    if (numbers !== undefined && numbers[code] === 0) numbers[code] = last + used.length;
    codes[i] = numbers === undefined ? last + used.length : numbers[code]!;
  }
  return last + used.length;
}

/**
 * Collects the values of some elements. A value is added several times if it occurs in several columns, or if there are
 * very few elements.
 */
class ValuesBuilder {
  readonly #kind: Values['kind'];
  readonly #parts: { readonly values: Values; readonly used: number[] }[] = [];
  #count = 0;

  constructor(kind: Values['kind']) {
    this.#kind = kind;
  }

  take(column: Column, elements: Uint32Array, out: Uint32Array): void {
    const { values, isIdentity } = column;
    if (values.kind !== this.#kind) throw new TypeError(`a column of ${values.kind} among others of ${this.#kind}`);
    if (isIdentity) for (let i = 0; i < out.length; i++) out[i] = elements[i]! + 1;
    else pickCodes(column.codes, elements, out);
    if (values.kind === 'bool') return;
    const used: number[] = [];
    this.#parts.push({ values, used });
    const numbers = elements.length < values.count / fewElements ? undefined : new Uint32Array(values.count + 1);
    this.#count = renumber(out, used, this.#count, numbers);
  }

  finish(): Values {
    switch (this.#kind) {
      case 'bool':
        return { kind: 'bool', count: 2 };
      case 'long':
        return this.#longs();
      case 'double':
        return this.#doubles();
      case 'text':
        return this.#texts();
    }
  }

  #partsOf<K extends Values['kind']>(_kind: K) {
    return this.#parts as { readonly values: Extract<Values, { kind: K }>; readonly used: number[] }[];
  }

  #longs(): Values {
    const words = new Int32Array(2 * this.#count + 2);
    let at = 2;
    for (const { values, used } of this.#partsOf('long'))
      for (let i = 0; i < used.length; i++) {
        words[at++] = values.words[2 * used[i]!]!;
        words[at++] = values.words[2 * used[i]! + 1]!;
      }
    return { kind: 'long', count: this.#count, longs: new BigInt64Array(words.buffer), words };
  }

  #doubles(): Values {
    const doubles = new Float64Array(this.#count + 1);
    let at = 0;
    for (const { values, used } of this.#partsOf('double'))
      for (let i = 0; i < used.length; i++) doubles[++at] = values.doubles[used[i]!]!;
    return { kind: 'double', count: this.#count, doubles };
  }

  #texts(): Values {
    const starts = new Uint32Array(this.#count + 1);
    const ends = new Uint32Array(this.#count + 1);
    let size = 0;
    for (const { values, used } of this.#partsOf('text'))
      for (let i = 0; i < used.length; i++) size += values.ends[used[i]!]! - values.starts[used[i]!]!;
    const bytes = Buffer.allocUnsafe(size);
    let at = 0;
    let end = 0;
    for (const { values, used } of this.#partsOf('text'))
      for (let i = 0; i < used.length; i++) {
        starts[++at] = end;
        const from = values.starts[used[i]!]!;
        const to = values.ends[used[i]!]!;
        if (to - from > loopBytesMax) end += values.bytes.copy(bytes, end, from, to);
        else for (let byte = from; byte < to; byte++) bytes[end++] = values.bytes[byte]!;
        ends[at] = end;
      }
    return { kind: 'text', count: this.#count, bytes, starts, ends };
  }
}

/** A column whose values are already numbered by `codes`. */
export const columnOf = (values: Values, codes: Codes): Column => ({
  length: codes.length,
  lists: [],
  values,
  isIdentity: false,
  codes,
});

/** The memory that a column takes. */
export const bytesOfColumn = ({ values, codes, lists }: Column): number =>
  lists.reduce((sum, offsets) => sum + offsets.byteLength, bytesOf(values) + codes.byteLength);
