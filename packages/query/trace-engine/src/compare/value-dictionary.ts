import { HashIndex, sameBytes, withCapacity } from '@signaldb/hash';
import { viewOf } from '@signaldb/query-kit';
import { compareText, keyOf, type Value } from '@signaldb/traceql';
import { keyTypes, ValueKey } from './value-key.ts';

const quote = 0x22;
const backslash = 0x5c;
const isEscaped = (byte: number): boolean => byte < 0x20 || byte === quote || byte === backslash;

const found = new ValueKey();

/** Numbers distinct values from 0. They are kept as their keys. */
export class ValueDictionary {
  readonly #index = new HashIndex();
  /** Value i is `#bytes` from `#offsets[i]` to `#offsets[i + 1]`: its type, and then the bytes of its key. */
  #bytes = Buffer.allocUnsafeSlow(128);
  #view = viewOf(this.#bytes);
  #offsets = new Int32Array(8);

  get size(): number {
    return this.#index.size;
  }

  /** The size of all keys. */
  get bytes(): number {
    return this.#offsets[this.size]!;
  }

  mayHave(hash: number): boolean {
    return this.#index.find(hash) >= 0;
  }

  /** The number of a value, or -1. */
  find({ type, view, start, end }: ValueKey, hash: number): number {
    for (let number = this.#index.find(hash); number >= 0; number = this.#index.findNext(number)) {
      const at = this.#offsets[number]!;
      if (this.#offsets[number + 1]! - at - 1 !== end - start || this.#bytes[at] !== type) continue;
      if (sameBytes(this.#view, at + 1, view, start, end - start)) return number;
    }
    return -1;
  }

  /** Adds a value that `find` doesn't know, and returns its number. */
  add({ type, view, start, end }: ValueKey, hash: number): number {
    const number = this.#index.add(hash);
    if (number + 2 > this.#offsets.length) this.#offsets = withCapacity(this.#offsets, number + 2);
    let at = this.#offsets[number]!;
    const to = at + 1 + end - start;
    this.#offsets[number + 1] = to;
    if (to > this.#bytes.length) {
      this.#bytes = Buffer.concat([this.#bytes], 2 * to);
      this.#view = viewOf(this.#bytes);
    }
    const own = this.#view;
    own.setUint8(at++, type);
    for (; at + 4 <= to; at += 4, start += 4) own.setInt32(at, view.getInt32(start, true), true);
    while (at < to) own.setUint8(at++, view.getUint8(start++));
    return number;
  }

  /** The key is valid until the next call. */
  keyAt(number: number): ValueKey {
    const at = this.#offsets[number]!;
    return found.setBytes(this.#bytes[at]!, this.#view, at + 1, this.#offsets[number + 1]!);
  }

  hashAt(number: number): number {
    return this.#index.hashOf(number);
  }

  valueAt(number: number): Value {
    return this.keyAt(number).value();
  }

  /** Returns a function that compares two values in the order of the strings that `keyOf` returns for them. */
  order(): (a: number, b: number) => number {
    const [bytes, offsets] = [this.#bytes, this.#offsets];
    // One value is often compared with many others.
    let last = { number: -1, key: '' };
    return (a, b) => {
      let [i, j] = [offsets[a]!, offsets[b]!];
      if (bytes[i] === keyTypes.string && bytes[j] === keyTypes.string) {
        const [endA, endB] = [offsets[a + 1]!, offsets[b + 1]!];
        for (; i < endA && j < endB && bytes[i] === bytes[j]; i++) j++;
        // The string of `keyOf` ends with a quotation mark. Bytes decide only if it escapes neither of them.
        const x = i === endA ? quote : bytes[i]!;
        const y = j === endB ? quote : bytes[j]!;
        if ((i === endA || !isEscaped(x)) && (j === endB || !isEscaped(y))) return x - y;
      }
      if (last.number !== b) last = { number: b, key: keyOf(this.valueAt(b)) };
      return compareText(keyOf(this.valueAt(a)), last.key);
    };
  }
}
