import { HashIndex } from '@signaldb/hash';
import type { WireReader } from '@signaldb/otlp';
import type { Column } from '../columns/column.ts';
import { foldedName } from './attribute-name.ts';

/** Keys that are longer than this, in bytes, don't get a column. */
export const KEY_BYTES_MAX = 256;

/** An attribute key that has a column, or had one recently. */
export class AttributeKey {
  readonly scope: string;
  /** The column's name: `<scope>.<key>`. */
  readonly columnName: string;
  /** The column's name in the form in which SQL engines compare it. */
  readonly folded: string;
  /** The kind of the key's column in the current batch; 0 if it has none. */
  kind = 0;
  column: Column | undefined = undefined;
  /** The kind for which `column` was created. */
  columnKind = 0;
  /** The key that followed this one last time. */
  next: AttributeKey | undefined = undefined;
  readonly #length: number;
  readonly hash: number;
  /** The bytes of the key as words of four bytes. The last word may overlap the one before. */
  readonly #words: Int32Array;

  /** The key is `name`, which is also the text of `length` bytes at `pos`. */
  constructor(scope: string, name: string, from: WireReader, pos: number, length: number) {
    this.scope = scope;
    this.columnName = `${scope}.${name}`;
    this.folded = foldedName(this.columnName);
    this.#length = length;
    this.hash = hashOf(from, pos, length);
    this.#words = wordsOf(from, pos, length);
  }

  /** Whether the `length` bytes at `pos` equal this key. */
  is(from: WireReader, pos: number, length: number): boolean {
    if (length !== this.#length) return false;
    const words = this.#words;
    if (length < 4) return words[0] === shortWord(from, pos, length);
    const { view } = from;
    const last = (pos + length - 4) | 0;
    let i = 0;
    for (let p = pos | 0; p < last; p = (p + 4) | 0) {
      if (view.getInt32(p, true) !== words[i]) return false;
      i = (i + 1) | 0;
    }
    return view.getInt32(last, true) === words[i];
  }
}

/**
 * Finds attribute keys by their encoded bytes, without creating strings. Keys usually come in the same order as last
 * time. Otherwise, a hash of the length and three words of the key finds it.
 */
export class KeyTable {
  readonly #index = new HashIndex();
  readonly #keys: AttributeKey[] = [];
  #last: AttributeKey | undefined;

  get size(): number {
    return this.#keys.length;
  }

  keys(): readonly AttributeKey[] {
    return this.#keys;
  }

  find(from: WireReader, pos: number, length: number): AttributeKey | undefined {
    const last = this.#last;
    const expected = last?.next;
    if (expected?.is(from, pos, length)) {
      this.#last = expected;
      return expected;
    }
    const key = this.#lookUp(from, pos, length);
    if (key) {
      if (last) last.next = key;
      this.#last = key;
    }
    return key;
  }

  #lookUp(from: WireReader, pos: number, length: number): AttributeKey | undefined {
    if (length === 0 || length > KEY_BYTES_MAX) return undefined;
    const index = this.#index;
    for (let entry = index.find(hashOf(from, pos, length)); entry >= 0; entry = index.findNext(entry))
      if (this.#keys[entry]!.is(from, pos, length)) return this.#keys[entry];
    return undefined;
  }

  /** Adds a key that isn't in the table yet. */
  add(key: AttributeKey): void {
    this.#keys[this.#index.add(key.hash)] = key;
  }
}

function hashOf(from: WireReader, pos: number, length: number): number {
  if (length < 4) return shortWord(from, pos, length);
  const { view } = from;
  const first = view.getInt32(pos, true);
  const middle = view.getInt32((pos + ((length - 4) >> 1)) | 0, true);
  const last = view.getInt32((pos + length - 4) | 0, true);
  return Math.imul(first ^ length, 0x9e37_79b1) ^ Math.imul(middle, 0x85eb_ca6b) ^ Math.imul(last, 0xc2b2_ae35);
}

function wordsOf(from: WireReader, pos: number, length: number): Int32Array {
  if (length < 4) return Int32Array.of(shortWord(from, pos, length));
  const words = new Int32Array((length + 3) >> 2);
  const last = pos + length - 4;
  for (let i = 0; i < words.length; i++) words[i] = from.view.getInt32(Math.min(pos + i * 4, last), true);
  return words;
}

function shortWord(from: WireReader, pos: number, length: number): number {
  let word = 0;
  for (let i = 0; i < length; i++) word |= from.bytes[pos + i]! << (i * 8);
  return word;
}
