import { type Data, DataType, makeData, makeVector, type Vector } from 'apache-arrow';
import { DuckDbError } from '../error.ts';
import { wordAt } from '../ffi/memory.ts';
import { BitBuffer } from './bit-buffer.ts';
import { arrayLayout } from './c-schema.ts';
import { GrowingBuffer } from './growing-buffer.ts';

const bufferAt = (array: number, index: number): number => wordAt(wordAt(array + arrayLayout.buffers) + 8 * index);
const childAt = (array: number, index: number): number => wordAt(wordAt(array + arrayLayout.children) + 8 * index);

const hasBytes = (type: DataType): boolean => DataType.isUtf8(type) || DataType.isBinary(type);
const hasOffsets = (type: DataType): boolean => hasBytes(type) || DataType.isList(type) || DataType.isMap(type);

/** The bytes of each element in a type's buffer of values. 0 if it has no such buffer, or one of bits. */
function widthOf(type: DataType): number {
  if (DataType.isDictionary(type)) return widthOf(type.indices);
  if (hasBytes(type) || DataType.isUnion(type)) return 1;
  if (DataType.isInt(type) || DataType.isTime(type) || DataType.isDecimal(type)) return type.bitWidth / 8;
  if (DataType.isFloat(type)) return 2 << type.precision;
  if (DataType.isDate(type)) return type.unit === 0 ? 4 : 8;
  if (DataType.isTimestamp(type) || DataType.isDuration(type)) return 8;
  if (DataType.isInterval(type)) return [4, 8, 16][type.unit]!;
  if (DataType.isFixedSizeBinary(type)) return type.byteWidth;
  const isNested = hasOffsets(type) || DataType.isStruct(type) || DataType.isFixedSizeList(type);
  if (isNested || DataType.isNull(type) || DataType.isBool(type)) return 0;
  throw new DuckDbError('Unsupported', `values of type ${String(type)} can't be copied out`);
}

/**
 * Copies the chunks of one column from C's memory into one array in JavaScript's memory. Each type has some of the same
 * parts, in this order: a bitmap of validity, offsets, values and children.
 * @see https://arrow.apache.org/docs/format/Columnar.html#buffer-listing-for-each-layout
 */
export class ColumnCopier {
  readonly #type: DataType;
  readonly #width: number;
  readonly #validity: BitBuffer | undefined;
  readonly #offsets: Offsets | undefined;
  readonly #values: GrowingBuffer | BitBuffer;
  readonly #children: readonly ColumnCopier[];
  /** The values of an enum. Every chunk contains the whole dictionary, which is the same for all chunks of a column. */
  #dictionary: Vector | undefined;
  #length = 0;
  #nullCount = 0;

  /** If `reused` is set, the next values overwrite the array that `take` returned. @throws DuckDbError `Unsupported` */
  constructor(type: DataType, reused = false) {
    this.#type = type;
    this.#width = widthOf(type);
    this.#validity = DataType.isNull(type) || DataType.isUnion(type) ? undefined : new BitBuffer(reused);
    this.#offsets = hasOffsets(type) ? new Offsets(reused) : undefined;
    this.#values = DataType.isBool(type) ? new BitBuffer(reused) : new GrowingBuffer(reused);
    this.#children = (type.children ?? []).map((child) => new ColumnCopier(child.type, reused));
  }

  /** Bytes copied since the last `take`. */
  get bytes(): number {
    const ofValues = this.#values instanceof BitBuffer ? this.#values.length >> 3 : this.#values.length;
    return this.#children.reduce((sum, child) => sum + child.bytes, ofValues + (this.#offsets?.bytes ?? 0));
  }

  /** Appends `length` values of the `struct ArrowArray` at an address. */
  append(array: number, length: number): void {
    const type = this.#type;
    let buffer = 0;
    if (this.#validity) this.#appendValidity(this.#validity, array, bufferAt(array, buffer++), length);
    this.#length += length;

    const elements = DataType.isFixedSizeList(type) ? length * type.listSize : length;
    const { start, count } = this.#offsets?.append(bufferAt(array, buffer++), length) ?? { start: 0, count: elements };
    if (this.#values instanceof BitBuffer) this.#values.appendFrom(bufferAt(array, buffer), count);
    else if (this.#width > 0) this.#values.appendFrom(bufferAt(array, buffer) + start, count * this.#width);
    else if (start !== 0)
      throw new DuckDbError('INTERNAL', 'DuckDB returned an Arrow list with an offset, which is not supported');

    for (const [i, child] of this.#children.entries()) child.append(childAt(array, i), count);
    if (DataType.isDictionary(type))
      this.#dictionary ??= readWhole(type.dictionary, wordAt(array + arrayLayout.dictionary));
  }

  /** A column without nulls gets no bitmap. */
  #appendValidity(validity: BitBuffer, array: number, bits: number, length: number): void {
    if (wordAt(array + arrayLayout.offset) !== 0)
      throw new DuckDbError('INTERNAL', 'DuckDB returned an Arrow array with an offset, which is not supported');
    const nulls = wordAt(array + arrayLayout.nullCount);
    if (nulls !== 0) {
      if (this.#nullCount === 0) validity.appendOnes(this.#length);
      validity.appendFrom(bits, length);
      this.#nullCount += nulls;
    } else if (this.#nullCount > 0) validity.appendOnes(length);
  }

  /** Returns what was appended since the last `take`, and starts again. */
  take(): Data {
    const values = this.#values.take();
    const children = this.#children.map((child) => child.take());
    // Each type takes those of the parts that it has.
    const data = makeData({
      type: this.#type,
      length: this.#length,
      nullCount: this.#nullCount,
      nullBitmap: this.#nullCount > 0 ? this.#validity!.take() : undefined,
      valueOffsets: this.#offsets?.take(),
      data: values,
      typeIds: values,
      child: children[0],
      children,
      dictionary: this.#dictionary,
    } as never);
    this.#length = 0;
    this.#nullCount = 0;
    return data;
  }
}

function readWhole(type: DataType, array: number): Vector {
  const copier = new ColumnCopier(type);
  copier.append(array, wordAt(array + arrayLayout.length));
  return makeVector(copier.take());
}

/** 32-bit offsets. Those of each chunk are moved to continue where the previous chunk ended. */
class Offsets {
  readonly #bytes: GrowingBuffer;
  #end = 0;

  constructor(reused: boolean) {
    this.#bytes = new GrowingBuffer(reused);
  }

  get bytes(): number {
    return this.#bytes.length;
  }

  /** Returns where the chunk's values start and how many there are. */
  append(offsets: number, length: number): { start: number; count: number } {
    if (this.#bytes.length === 0) {
      this.#bytes.reserve(4 * (length + 1));
      this.#bytes.bytes.writeInt32LE(0, 0);
      this.#bytes.length = 4;
    }
    if (length === 0) return { start: 0, count: 0 };
    const from = this.#bytes.length;
    this.#bytes.appendFrom(offsets + 4, 4 * length);
    const bytes = this.#bytes.bytes;
    const start = Number(wordAt(offsets) % 2 ** 32);
    const view = new Int32Array(bytes.buffer, bytes.byteOffset + from, length);
    const move = this.#end - start;
    if (move !== 0) for (let i = 0; i < length; i++) view[i] = view[i]! + move;
    const end = view[length - 1]!;
    if (end < this.#end) throw new DuckDbError('Out of Range', 'one batch would hold more than 2 GiB of a column');
    const count = end - this.#end;
    this.#end = end;
    return { start, count };
  }

  take(): Int32Array {
    this.#end = 0;
    const bytes = this.#bytes.take();
    return bytes.byteLength === 0
      ? new Int32Array(1)
      : new Int32Array(bytes.buffer, bytes.byteOffset, bytes.byteLength / 4);
  }
}
