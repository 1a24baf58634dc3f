// Single values of Arrow columns as bytes, and back. Numbers are big-endian, so their bytes sort as compaction sorts them.
// Strings and lists begin with their length. A field within a list or struct that may be null begins with a flag.
import { copyBytes } from '@signaldb/codecs';
import { viewOf } from '@signaldb/query-kit';
import { Data, type DataType, Type } from 'apache-arrow';
import { Bytes } from './bytes.ts';

const [BOOL, WORD, LONG, TEXT, LIST, STRUCT] = [0, 1, 2, 3, 4, 5] as const;
const signBit = 1 << 31;

/** A type without Arrow's getters, which are slow. */
export interface Shape {
  readonly type: DataType;
  readonly kind: number;
  readonly isNullable: boolean;
  readonly children: readonly Shape[];
}

function kindOf(type: DataType): number {
  if (type.typeId === Type.Bool) return BOOL;
  if (type.typeId === Type.Utf8 || type.typeId === Type.Binary) return TEXT;
  if (type.typeId === Type.List) return LIST;
  if (type.typeId === Type.Struct) return STRUCT;
  const isNumber = [Type.Int, Type.Float, Type.Timestamp].includes(type.typeId);
  const width = isNumber ? type.ArrayType.BYTES_PER_ELEMENT : 0;
  if (width === 4 || width === 8) return width === 4 ? WORD : LONG;
  throw new TypeError(`a table of metrics has no columns of the type ${type}`);
}

export const shapeOf = (type: DataType, isNullable = true): Shape => ({
  type,
  kind: kindOf(type),
  isNullable,
  children: (type.children ?? []).map((field) => shapeOf(field.type, field.nullable)),
});

/** The number of bytes before the part of a value by which it is sorted. */
export const prefixOf = ({ kind }: Shape): number => (kind === TEXT || kind === LIST ? 4 : 0);

const noWords = new Int32Array(0);
const noView = viewOf(noWords);

export const wordsOf = ({ buffer, byteOffset, byteLength }: ArrayBufferView): Int32Array =>
  new Int32Array(buffer, byteOffset, byteLength >> 2);

/** Writes the values of one column. */
export class ValueWriter {
  /** The numbers, or the offsets of strings and lists. */
  readonly words: Int32Array;
  readonly #kind: number;
  readonly #isNullable: boolean;
  readonly #validity: Uint8Array | undefined;
  readonly #offset: number;
  readonly #view: DataView;
  readonly #children: readonly ValueWriter[];

  constructor(data: Data, isNullable = true) {
    const kind = kindOf(data.type);
    this.#kind = kind;
    this.#isNullable = isNullable;
    this.#validity = data.nullCount > 0 ? data.nullBitmap : undefined;
    this.#offset = data.offset;
    this.words = kind === WORD || kind === LONG ? wordsOf(data.values) : (data.valueOffsets ?? noWords);
    this.#view = (kind === TEXT || kind === BOOL) && data.values ? viewOf(data.values) : noView;
    this.#children = data.children.map((child, i) => new ValueWriter(child, data.type.children[i]!.nullable));
  }

  get hasNulls(): boolean {
    return this.#validity !== undefined;
  }

  hasValue(row: number): boolean {
    const bit = this.#offset + row;
    return this.#validity === undefined || ((this.#validity[bit >> 3]! >> (bit & 7)) & 1) === 1;
  }

  /** Appends the value of a row that has one. */
  write(row: number, out: Bytes): void {
    const { words } = this;
    const kind = this.#kind;
    if (kind === TEXT) {
      out.addInt(words[row + 1]! - words[row]!);
      out.add(this.#view, words[row]!, words[row + 1]!);
    } else if (kind === LONG) {
      out.reserve(8);
      out.view.setInt32(out.length, words[2 * row + 1]! ^ signBit);
      out.view.setInt32(out.length + 4, words[2 * row]!);
      out.length += 8;
    } else if (kind === WORD) {
      out.reserve(4);
      out.view.setInt32(out.length, words[row]! ^ signBit);
      out.length += 4;
    } else if (kind === BOOL) {
      const bit = this.#offset + row;
      out.addByte((this.#view.getUint8(bit >> 3) >> (bit & 7)) & 1);
    } else if (kind === LIST) {
      out.addInt(words[row + 1]! - words[row]!);
      this.#children[0]!.#writeElements(words[row]!, words[row + 1]!, out);
    } else for (const child of this.#children) child.#writeField(row, out);
  }

  #writeElements(from: number, to: number, out: Bytes): void {
    if (this.#kind !== LONG || this.hasNulls) {
      for (let row = from; row < to; row++) this.#writeField(row, out);
      return;
    }
    // These are the buckets of histograms.
    out.reserve(9 * (to - from));
    const { words } = this;
    const { view } = out;
    let at = out.length;
    for (let row = from; row < to; row++, at += 8) {
      if (this.#isNullable) view.setUint8(at++, 1);
      view.setInt32(at, words[2 * row + 1]! ^ signBit);
      view.setInt32(at + 4, words[2 * row]!);
    }
    out.length = at;
  }

  #writeField(row: number, out: Bytes): void {
    const hasValue = !this.#isNullable || this.hasValue(row);
    if (this.#isNullable) out.addByte(hasValue ? 1 : 0);
    if (hasValue) this.write(row, out);
  }
}

/** The upper half of a 64-bit integer. */
export const highWordAt = (view: DataView, at: number): number => view.getInt32(at) ^ signBit;

/** An unsigned 64-bit integer, as the nearest double. */
export const unsignedAt = (view: DataView, at: number): number =>
  (highWordAt(view, at) >>> 0) * 2 ** 32 + view.getUint32(at + 4);

/** A double. It was written with the opposite sign. */
export const doubleAt = (view: DataView, at: number): number => -view.getFloat64(at);

/** The position after the value at `at`. */
export function endOfValue({ kind, children }: Shape, view: DataView, at: number): number {
  if (kind === LONG) return at + 8;
  if (kind === WORD) return at + 4;
  if (kind === BOOL) return at + 1;
  if (kind === TEXT) return at + 4 + view.getInt32(at, true);
  if (kind === STRUCT) return children.reduce((next, child) => endOfField(child, view, next), at);
  let next = at + 4;
  for (let left = view.getInt32(at, true); left > 0; left--) next = endOfField(children[0]!, view, next);
  return next;
}

function endOfField(shape: Shape, view: DataView, at: number): number {
  if (!shape.isNullable) return endOfValue(shape, view, at);
  return view.getUint8(at) === 0 ? at + 1 : endOfValue(shape, view, at + 1);
}

/** The position of a field's value, or -1 if it is null. */
const valueOfField = ({ isNullable }: Shape, view: DataView, at: number): number =>
  !isNullable ? at : view.getUint8(at) === 0 ? -1 : at + 1;

/** Makes a column of the values at some positions. The position -1 stands for null. */
export function readColumn(shape: Shape, view: DataView, positions: Int32Array): Data {
  const { type, kind } = shape;
  const rows = positions.length;
  const validity = new Uint8Array((rows + 7) >> 3);
  const nulls = markValues(positions, validity);
  const column = (offsets: unknown, values: unknown, children: Data[] = []) =>
    new Data(type, 0, rows, nulls, [offsets, values, nulls > 0 ? validity : undefined] as never, children);
  if (kind === BOOL) return column(undefined, readBits(view, positions));
  if (kind === WORD || kind === LONG) return column(undefined, new type.ArrayType(readWords(kind, view, positions)));
  if (kind === STRUCT) return column(undefined, undefined, readFields(shape, view, positions));
  const offsets = readOffsets(view, positions);
  if (kind === TEXT) return column(offsets, readStrings(view, positions, offsets));
  return column(offsets, undefined, [readElements(shape.children[0]!, view, positions, offsets)]);
}

/** Sets the bits of the rows that have a value. Returns the number of the others. */
function markValues(positions: Int32Array, validity: Uint8Array): number {
  let nulls = 0;
  for (let row = 0; row < positions.length; row++) {
    if (positions[row]! < 0) nulls++;
    else validity[row >> 3]! |= 1 << (row & 7);
  }
  return nulls;
}

function readOffsets(view: DataView, positions: Int32Array): Int32Array {
  const offsets = new Int32Array(positions.length + 1);
  for (let row = 0, end = 0; row < positions.length; row++) {
    if (positions[row]! >= 0) end += view.getInt32(positions[row]!, true);
    offsets[row + 1] = end;
  }
  return offsets;
}

function readBits(view: DataView, positions: Int32Array): Uint8Array {
  const bits = new Uint8Array((positions.length + 7) >> 3);
  for (let row = 0; row < positions.length; row++)
    if (positions[row]! >= 0) bits[row >> 3]! |= view.getUint8(positions[row]!) << (row & 7);
  return bits;
}

function readWords(kind: number, view: DataView, positions: Int32Array): ArrayBuffer {
  const words = new Int32Array((kind === LONG ? 2 : 1) * positions.length);
  for (let row = 0; row < positions.length; row++) {
    const at = positions[row]!;
    if (at < 0) continue;
    if (kind === WORD) words[row] = view.getInt32(at) ^ signBit;
    else {
      words[2 * row] = view.getInt32(at + 4);
      words[2 * row + 1] = view.getInt32(at) ^ signBit;
    }
  }
  return words.buffer;
}

function readStrings(view: DataView, positions: Int32Array, offsets: Int32Array): Uint8Array {
  const bytes = new Uint8Array(offsets[positions.length]!);
  const to = viewOf(bytes);
  for (let row = 0; row < positions.length; row++) {
    const start = positions[row]! + 4;
    copyBytes(view, start, start + offsets[row + 1]! - offsets[row]!, to, offsets[row]!);
  }
  return bytes;
}

function readElements(shape: Shape, view: DataView, lists: Int32Array, offsets: Int32Array): Data {
  const positions = new Int32Array(offsets[lists.length]!);
  for (let row = 0; row < lists.length; row++)
    for (let element = offsets[row]!, at = lists[row]! + 4; element < offsets[row + 1]!; element++) {
      positions[element] = valueOfField(shape, view, at);
      at = endOfField(shape, view, at);
    }
  return readColumn(shape, view, positions);
}

function readFields({ children }: Shape, view: DataView, structs: Int32Array): Data[] {
  const next = structs.slice();
  return children.map((child) => {
    const positions = new Int32Array(next.length).fill(-1);
    for (let row = 0; row < next.length; row++) {
      if (next[row]! < 0) continue;
      positions[row] = valueOfField(child, view, next[row]!);
      next[row] = endOfField(child, view, next[row]!);
    }
    return readColumn(child, view, positions);
  });
}

/**
 * Makes a column of rows of others: row `i` is the row `rows[i]` of `sources[numbers[i]]`.
 * @param isAbsentZero whether a source that is absent has the number 0 in all rows, instead of null
 */
export function gatherColumn(
  type: DataType,
  sources: readonly (ValueWriter | undefined)[],
  numbers: Int32Array,
  rows: Int32Array,
  isAbsentZero: boolean,
): Data {
  const shape = shapeOf(type);
  const positions = new Int32Array(rows.length);
  if (shape.kind === LONG) {
    const { buffer } = gatherLongs(sources, numbers, rows, positions, isAbsentZero);
    const validity = new Uint8Array((rows.length + 7) >> 3);
    const nulls = markValues(positions, validity);
    const buffers = [undefined, new type.ArrayType(buffer), nulls > 0 ? validity : undefined];
    return new Data(type, 0, rows.length, nulls, buffers as never);
  }
  const scratch = new Bytes();
  for (let i = 0; i < rows.length; i++) {
    const source = sources[numbers[i]!];
    positions[i] = source?.hasValue(rows[i]!) ? scratch.length : -1;
    if (positions[i]! >= 0) source!.write(rows[i]!, scratch);
  }
  return readColumn(shape, scratch.view, positions);
}

/** Sets `positions` to -1 for nulls. */
function gatherLongs(
  sources: readonly (ValueWriter | undefined)[],
  numbers: Int32Array,
  rows: Int32Array,
  positions: Int32Array,
  isAbsentZero: boolean,
): Int32Array {
  const words = new Int32Array(2 * rows.length);
  for (let i = 0; i < rows.length; i++) {
    const source = sources[numbers[i]!];
    const row = rows[i]!;
    if (source === undefined ? !isAbsentZero : !source.hasValue(row)) positions[i] = -1;
    else if (source !== undefined) {
      words[2 * i] = source.words[2 * row]!;
      words[2 * i + 1] = source.words[2 * row + 1]!;
    }
  }
  return words;
}
