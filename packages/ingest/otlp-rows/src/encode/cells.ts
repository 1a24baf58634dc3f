import { hashBytes, mix, sameBytes } from '@signaldb/hash';
import type { WireWriter } from '@signaldb/otlp';
import { type Data, type DataType, type RecordBatch, Type } from 'apache-arrow';

const noOffsets = new Int32Array(0);
const noBytes = new Uint8Array(0);

/** Reads a column's values without copying them: texts as bytes, 64-bit integers as two halves. */
export class Cells {
  readonly type: DataType;
  /** That of `type`, whose getter is slow. */
  readonly typeId: Type;
  /** The elements of a list. */
  readonly child: Cells | undefined;
  /** The fields of a struct. */
  readonly fields: ReadonlyMap<string, Cells>;
  // The halves of the 64-bit integer that was last read.
  lo = 0;
  hi = 0;
  readonly #data: Data;
  /** Absent if no cell is null. */
  readonly #validity: Uint8Array | undefined;
  readonly #words: Int32Array | undefined;
  readonly #firstBit: number;
  readonly #offsets: Int32Array | Float64Array;
  /** The bytes of the values. */
  readonly #view: DataView;
  /** The bytes of each number. 0 for other types. */
  readonly #width: number;
  /** Whether each value is a range of `#view`. */
  readonly #hasBytes: boolean;

  constructor(data: Data) {
    this.type = data.type;
    this.typeId = data.type.typeId;
    this.#data = data;
    this.#validity = data.nullCount > 0 && data.nullBitmap?.length ? data.nullBitmap : undefined;
    const isList = data.type.typeId === Type.List;
    this.child = isList ? new Cells(data.children[0]!) : undefined;
    this.fields = new Map(
      data.type.typeId === Type.Struct ? data.type.children.map((f, i) => [f.name, new Cells(data.children[i]!)]) : [],
    );
    this.#firstBit = data.offset;
    const offsets: Int32Array | BigInt64Array = data.valueOffsets ?? noOffsets;
    this.#offsets = offsets instanceof BigInt64Array ? Float64Array.from(offsets, Number) : offsets;
    const values: ArrayBufferView = data.values ?? noBytes;
    this.#view = new DataView(values.buffer, values.byteOffset, values.byteLength);
    this.#width = this.typeId === Type.Int || this.typeId === Type.Float ? data.type.ArrayType.BYTES_PER_ELEMENT : 0;
    this.#hasBytes = this.#width > 0 || this.typeId === Type.Utf8 || this.typeId === Type.LargeUtf8;
    if (values instanceof BigInt64Array || values instanceof BigUint64Array) {
      this.#words = new Int32Array(values.buffer, values.byteOffset, values.length * 2);
    }
  }

  get isAllNull(): boolean {
    return this.#validity !== undefined && this.#data.nullCount === this.#data.length;
  }

  isNull(row: number): boolean {
    if (!this.#validity) return false;
    const bit = row + this.#firstBit;
    return (this.#validity[bit >> 3]! & (1 << (bit & 7))) === 0;
  }

  /** The bytes of a text, without a copy. */
  text(row: number): Uint8Array {
    return (this.#data.values as Uint8Array).subarray(this.start(row), this.start(row + 1));
  }

  /** Writes a text as a field. A view of its bytes would cost more than the copy. */
  writeText(out: WireWriter, field: number, row: number): void {
    out.viewRange(field, this.#view, this.start(row), this.start(row + 1));
  }

  /** Writes a hexadecimal text as a field of bytes, unless there are none. */
  writeHex(out: WireWriter, field: number, row: number): void {
    const start = this.start(row);
    const end = this.start(row + 1);
    if (end - start > 1) out.hexRange(field, this.#view, start, end);
  }

  bool(row: number): boolean {
    const bit = row + this.#firstBit;
    return ((this.#data.values as Uint8Array)[bit >> 3]! & (1 << (bit & 7))) !== 0;
  }

  /** A number of any width. 64-bit integers are rounded to a double. */
  number(row: number): number {
    return Number((this.#data.values as ArrayLike<number | bigint>)[row]);
  }

  /** Reads an integer of up to 64 bits into `lo` and `hi`. */
  integer(row: number): void {
    if (this.#words) {
      this.lo = this.#words[row * 2]!;
      this.hi = this.#words[row * 2 + 1]!;
    } else {
      const value = this.number(row);
      this.lo = value | 0;
      this.hi = value < 0 ? -1 : 0;
    }
  }

  /**
   * The position of a list's first element in the child, or of a text's first byte. The next row begins after the last.
   */
  start(row: number): number {
    return this.#offsets[row]!;
  }

  /** Whether a cell equals one of a column of the same type. False for values of a type that can't be encoded. */
  equals(row: number, other: Cells, otherRow: number): boolean {
    const isNull = this.isNull(row);
    if (isNull !== other.isNull(otherRow)) return false;
    if (isNull) return true;
    if (!this.#hasBytes) return this.#equalsOther(row, other, otherRow);
    const start = this.#firstByte(row);
    const otherStart = other.#firstByte(otherRow);
    const size = this.#firstByte(row + 1) - start;
    if (size !== other.#firstByte(otherRow + 1) - otherStart) return false;
    return sameBytes(this.#view, start, other.#view, otherStart, size);
  }

  #firstByte(row: number): number {
    return this.#width > 0 ? row * this.#width : this.start(row);
  }

  #equalsOther(row: number, other: Cells, otherRow: number): boolean {
    if (this.typeId === Type.Bool) return this.bool(row) === other.bool(otherRow);
    if (this.typeId === Type.Struct)
      return this.fields.entries().every(([name, cells]) => cells.equals(row, other.fields.get(name)!, otherRow));
    if (!this.child) return false;
    const [start, end, otherStart] = [this.start(row), this.start(row + 1), other.start(otherRow)];
    if (end - start !== other.start(otherRow + 1) - otherStart) return false;
    for (let i = start; i < end; i++) if (!this.child.equals(i, other.child!, otherStart + i - start)) return false;
    return true;
  }

  /** Equal cells have equal hashes. */
  hash(row: number, seed: number): number {
    if (this.isNull(row)) return seed;
    if (this.#hasBytes) {
      const start = this.#firstByte(row);
      return hashBytes(this.#view, start, this.#firstByte(row + 1) - start, seed + 1);
    }
    if (this.typeId === Type.Bool) return mix(seed + (this.bool(row) ? 1 : 2));
    let hash = mix(seed + 1);
    for (const cells of this.fields.values()) hash = cells.hash(row, hash);
    if (this.child) for (let i = this.start(row); i < this.start(row + 1); i++) hash = this.child.hash(i, hash);
    return hash;
  }
}

/** What has columns: a batch, or a list of structs, which may be missing. */
export type Source = RecordBatch | Cells | undefined;

/** The cells of a column, or undefined if the source doesn't have it. */
export function cellsOf(source: Source, name: string): Cells | undefined {
  if (!source || source instanceof Cells) return source?.child?.fields.get(name);
  // Much faster than `getChild`, which makes a vector.
  const data = source.data.children[source.schema.fields.findIndex((field) => field.name === name)];
  if (data === undefined || data.type.typeId === Type.Null) return undefined;
  if (!supported.has(data.type.typeId)) throw new TypeError(`column ${name}: cannot read ${data.type}`);
  return new Cells(data);
}

const supported = new Set([
  Type.Utf8,
  Type.LargeUtf8,
  Type.Int,
  Type.Float,
  Type.Bool,
  Type.List,
  Type.Struct,
  Type.Timestamp,
]);
