import { type Data, type DataType, type RecordBatch, Type } from 'apache-arrow';

const HEX_DIGITS = new Int8Array(256).fill(-1);
for (let i = 0; i < 16; i++) {
  HEX_DIGITS[i.toString(16).charCodeAt(0)] = i;
  HEX_DIGITS[i.toString(16).toUpperCase().charCodeAt(0)] = i;
}

/** Reads a column's values without copying them: texts as bytes, 64-bit integers as two halves. */
export class Cells {
  readonly type: DataType;
  /** The elements of a list. */
  readonly child: Cells | undefined;
  /** The fields of a struct. */
  readonly fields: ReadonlyMap<string, Cells>;
  // The halves of the 64-bit integer that was last read.
  lo = 0;
  hi = 0;
  readonly #data: Data;
  readonly #words: Int32Array | undefined;

  constructor(data: Data) {
    this.type = data.type;
    this.#data = data;
    const isList = data.type.typeId === Type.List;
    this.child = isList ? new Cells(data.children[0]!) : undefined;
    this.fields = new Map(
      data.type.typeId === Type.Struct ? data.type.children.map((f, i) => [f.name, new Cells(data.children[i]!)]) : [],
    );
    const { values } = data as { values: unknown };
    if (values instanceof BigInt64Array || values instanceof BigUint64Array) {
      this.#words = new Int32Array(values.buffer, values.byteOffset, values.length * 2);
    }
  }

  isNull(row: number): boolean {
    const { nullBitmap, offset } = this.#data;
    if (this.#data.nullCount === 0 || !nullBitmap || nullBitmap.length === 0) return false;
    const bit = row + offset;
    return (nullBitmap[bit >> 3]! & (1 << (bit & 7))) === 0;
  }

  /** The bytes of a text, without a copy. */
  text(row: number): Uint8Array {
    const offsets = this.#data.valueOffsets;
    return (this.#data.values as Uint8Array).subarray(Number(offsets[row]!), Number(offsets[row + 1]!));
  }

  /** Decodes a hexadecimal text. */
  hex(row: number): Uint8Array {
    const text = this.text(row);
    const bytes = new Uint8Array(text.length >> 1);
    for (let i = 0; i < bytes.length; i++) {
      bytes[i] = (HEX_DIGITS[text[i * 2]!]! << 4) | HEX_DIGITS[text[i * 2 + 1]!]!;
    }
    return bytes;
  }

  bool(row: number): boolean {
    const bit = row + this.#data.offset;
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
   * The position of a list's first element in the child. The last element is followed by the first one of the next row.
   */
  start(row: number): number {
    return Number(this.#data.valueOffsets[row]!);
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
