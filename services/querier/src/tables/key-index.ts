import type { Codes } from '@signaldb/columns';
import { HashIndex } from '@signaldb/hash';
import type { ValueNumbers } from './value-numbers.ts';

/** A column of a key: the numbers of its values, and for each row the number of its value. */
export interface KeyColumn extends ValueNumbers {
  readonly codes: Codes;
}

/** The memory of an index without rows. */
const emptyBytes = 1000;
/** Random, so that nobody can choose keys that all have the same hash. */
const factor = crypto.getRandomValues(new Int32Array(1))[0]! | 1;

/** Finds the rows of a file by their keys. */
export class KeyIndex {
  /** How the file stores the key. Keys that are stored in different ways can't be compared. */
  readonly type: string;
  readonly #width: number;
  /** The numbers of each row's key. */
  readonly #keys: Int32Array;
  /** Its entries are the rows. */
  readonly #index: HashIndex;
  readonly bytes: number;

  /** @param width the sum of the columns' widths */
  constructor(type: string, { rows, width }: { readonly rows: number; readonly width: number }) {
    this.type = type;
    this.#width = width;
    this.#keys = new Int32Array(rows * width);
    this.#index = new HashIndex(rows);
    this.bytes = KeyIndex.bytesFor(rows, width);
  }

  static bytesFor(rows: number, width: number): number {
    return emptyBytes + HashIndex.bytesFor(rows) + 4 * rows * width;
  }

  /** Adds the next rows. */
  add(columns: readonly KeyColumn[]): void {
    const first = this.#index.size;
    const end = first + columns[0]!.codes.length;
    let offset = first * this.#width;
    for (const { codes, numbers, width } of columns) {
      copyNumbers({ codes, numbers, width }, this.#keys, offset, this.#width);
      offset += width;
    }
    for (let row = first; row < end; row++) this.#index.add(this.#hashOf(row));
  }

  /** The rows whose keys another file has too. A row may occur several times. */
  *rowsAlsoIn(other: KeyIndex): Generator<number> {
    for (let position = 0; position < other.#index.size; position++) {
      const before = other.#index.findNext(position);
      // Otherwise, a key that both files have thousands of times would take millions of steps.
      if (before >= 0 && other.#hasKey(before, other.#keys, position)) continue;
      for (let row = this.#index.find(other.#index.hashOf(position)); row >= 0; row = this.#index.findNext(row))
        if (this.#hasKey(row, other.#keys, position)) yield row;
    }
  }

  #hasKey(row: number, keys: Int32Array, position: number): boolean {
    const [own, wanted] = [row * this.#width, position * this.#width];
    for (let i = 0; i < this.#width; i++) if (this.#keys[own + i] !== keys[wanted + i]) return false;
    return true;
  }

  #hashOf(row: number): number {
    let hash = 0;
    for (let i = row * this.#width; i < (row + 1) * this.#width; i++)
      hash = Math.imul(hash ^ this.#keys[i]!, factor) ^ (hash >>> 15);
    return hash;
  }
}

function copyNumbers({ codes, numbers, width }: KeyColumn, to: Int32Array, offset: number, step: number): void {
  for (let row = 0; row < codes.length; row++)
    for (let i = 0; i < width; i++) to[offset + row * step + i] = numbers[codes[row]! * width + i]!;
}
