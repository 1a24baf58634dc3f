import type { PageBytes } from '../decode/page-bytes.ts';
import type { PageReader } from '../decode/page-reader.ts';
import type { PackedColumn } from '../encode/pack.ts';
import { ParquetError } from '../format/footer.ts';
import { PhysicalType } from '../format/format.ts';

/** A longer array with the same content. Returns `array` if it is long enough. */
export function withRoom<T extends Uint8Array | Int32Array>(array: T, length: number): T {
  if (length <= array.length) return array;
  const larger = new (array.constructor as new (length: number) => T)(Math.max(length, Math.ceil(array.length * 1.5)));
  larger.set(array);
  return larger;
}

/** The entries of a chunk's dictionary. Only those that the rows use are added to the pool. */
export interface Entries {
  readonly add: (entry: number) => number;
  /** For each entry, its position in the pool, or -1. */
  readonly positions: Int32Array;
}

/** The position of an entry in the pool. Throws ParquetError. */
export function positionOf({ add, positions }: Entries, entry: number): number {
  if (entry >= positions.length) throw new ParquetError('an index points beyond its dictionary');
  if (positions[entry]! < 0) positions[entry] = add(entry);
  return positions[entry]!;
}

/** Collects values from pages in the encoding PLAIN, bit for bit. Its memory is reused for the next leaf. */
export class ValuePool {
  #physical: number = PhysicalType.BYTE_ARRAY;
  /** The 32-bit words of a number; 0 for texts and booleans. */
  #width = 0;
  #words = new Int32Array(1024);
  #bytes = new Uint8Array(1024);
  #offsets = new Int32Array(1024);
  #count = 0;

  reset(physical: number): void {
    this.#physical = physical;
    this.#width = wordsOf[physical] ?? 0;
    this.#count = 0;
  }

  /** The dictionary of a column chunk, which may be empty. Throws ParquetError. */
  entriesOf(pages: PageReader): Entries {
    const size = pages.dictionarySize;
    return { add: this.open(pages.openDictionary('new'), size), positions: new Int32Array(size).fill(-1) };
  }

  /**
   * Checks that a page has `count` values from its position on. Returns a function that adds the value with some number
   * to the pool, and returns its position there. Throws ParquetError.
   */
  open(page: PageBytes, count: number): (value: number) => number {
    const { bytes, view } = page;
    if (this.#physical === PhysicalType.BYTE_ARRAY) {
      const starts = new Int32Array(count);
      for (let i = 0; i < count; i++)
        starts[i] = page.skip(view.getUint32(page.skip(4, bytes.length), true), bytes.length);
      return (value) => this.#addText(bytes, starts[value]!, view.getUint32(starts[value]! - 4, true));
    }
    if (this.#physical === PhysicalType.BOOLEAN) {
      const start = page.skip(Math.ceil(count / 8), bytes.length);
      return (value) => this.#addBoolean((bytes[start + (value >> 3)]! >> (value & 7)) & 1);
    }
    const size = this.#width * 4;
    const start = page.skip(count * size, bytes.length);
    return (value) => this.#addNumber(view, start + value * size);
  }

  /** Adds the values from `from` to `to` of a page. Returns the position of the first. Throws ParquetError. */
  addRange(page: PageBytes, from: number, to: number): number {
    const first = this.#count;
    const size = this.#width * 4;
    if (size === 0) {
      const add = this.open(page, to);
      for (let value = from; value < to; value++) add(value);
      return first;
    }
    const start = page.skip(to * size, page.bytes.length);
    this.#count += to - from;
    this.#words = withRoom(this.#words, this.#count * this.#width);
    new Uint8Array(this.#words.buffer).set(page.bytes.subarray(start + from * size, start + to * size), first * size);
    return first;
  }

  #addText(bytes: Uint8Array, start: number, size: number): number {
    const at = this.#offsets[this.#count]!;
    this.#bytes = withRoom(this.#bytes, at + size);
    this.#offsets = withRoom(this.#offsets, this.#count + 2);
    this.#bytes.set(bytes.subarray(start, start + size), at);
    this.#offsets[this.#count + 1] = at + size;
    return this.#count++;
  }

  #addBoolean(bit: number): number {
    this.#bytes = withRoom(this.#bytes, this.#count + 1);
    this.#bytes[this.#count] = bit;
    return this.#count++;
  }

  #addNumber(view: DataView, start: number): number {
    const at = this.#count * this.#width;
    if (at + 2 > this.#words.length) this.#words = withRoom(this.#words, at + 2);
    this.#words[at] = view.getInt32(start, true);
    if (this.#width === 2) this.#words[at + 1] = view.getInt32(start + 4, true);
    return this.#count++;
  }

  /** The texts or numbers at some positions, in the memory of `copy`. */
  copyOf(positions: Int32Array, copy = new ValuePool()): PackedColumn {
    copy.reset(this.#physical);
    const width = this.#width;
    const offsets = this.#offsets;
    if (width === 0) {
      for (const at of positions) copy.#addText(this.#bytes, offsets[at]!, offsets[at + 1]! - offsets[at]!);
      return copy.column;
    }
    copy.#words = withRoom(copy.#words, positions.length * width);
    copy.#count = positions.length;
    const from = this.#words;
    const to = copy.#words;
    for (let i = 0; i < positions.length; i++) {
      to[i * width] = from[positions[i]! * width]!;
      if (width === 2) to[2 * i + 1] = from[2 * positions[i]! + 1]!;
    }
    return copy.column;
  }

  /** The values so far. They are valid until `reset`. */
  get column(): PackedColumn {
    const length = this.#count;
    const common = { length, nullCount: 0, children: [] };
    switch (this.#physical) {
      case PhysicalType.BYTE_ARRAY:
        return { ...common, offsets: this.#offsets.subarray(0, length + 1), values: this.#bytes };
      case PhysicalType.BOOLEAN:
        return { ...common, values: this.#bytes.subarray(0, length) };
      case PhysicalType.FLOAT:
        return { ...common, values: new Float32Array(this.#words.buffer, 0, length) };
      case PhysicalType.DOUBLE:
        return { ...common, values: new Float64Array(this.#words.buffer, 0, length) };
      default:
        return { ...common, values: this.#words.subarray(0, length * this.#width) };
    }
  }
}

const wordsOf: Readonly<Record<number, number>> = {
  [PhysicalType.INT32]: 1,
  [PhysicalType.FLOAT]: 1,
  [PhysicalType.INT64]: 2,
  [PhysicalType.DOUBLE]: 2,
};
