import { fnv1a, HashIndex, withCapacity } from '@signaldb/hash';
import { compareText, keyOf, type Value } from '@signaldb/traceql';

/** The number that stands for all values that aren't counted individually. */
export const otherValues = 0;

const quote = 0x22;
const backslash = 0x5c;
const isEscaped = (byte: number): boolean => byte < 0x20 || byte === quote || byte === backslash;

/** The memory of a value besides its bytes, including its counts. */
const valueBytes = 256;

/** Encodes short strings, because allocating a buffer takes longer than the look-up. */
const scratch = Buffer.allocUnsafe(4096);

/** Numbers distinct values from 1. Strings are kept as UTF-8, because decoding each would take several times longer. */
export class ValueDictionary {
  /** The approximate memory that the values take. */
  bytes = 0;
  /** Finds strings. Other values have an entry too, so that an entry's number is that of its value. */
  readonly #index = new HashIndex(64);
  /** The string of value i is `#utf8` from `#offsets[i]` to `#offsets[i + 1]`. */
  #utf8 = Buffer.allocUnsafe(1024);
  #offsets = new Float64Array(8);
  readonly #numbersByKey = new Map<string | bigint | number, number>();
  readonly #nonStrings = new Map<number, Value>();

  constructor() {
    this.numberOf(undefined); // takes the number `otherValues`
  }

  get size(): number {
    return this.#index.size;
  }

  numberOf(value: Value): number {
    if (typeof value === 'string') {
      const bytes = 3 * value.length <= scratch.length ? scratch : Buffer.allocUnsafe(3 * value.length);
      return this.numberOfUtf8(bytes, 0, bytes.write(value));
    }
    const key = typeof value === 'bigint' || typeof value === 'number' ? value : keyOf(value);
    const known = this.#numbersByKey.get(key);
    if (known !== undefined) return known;
    const number = this.#add(this.size, 0);
    if (typeof key === 'string') this.bytes += 4 * key.length;
    this.#numbersByKey.set(key, number);
    this.#nonStrings.set(number, value);
    return number;
  }

  /** The number of the string from `start` to `end`. */
  numberOfUtf8(bytes: Uint8Array, start: number, end: number): number {
    const hash = fnv1a(bytes, start, end);
    for (let number = this.#index.find(hash); number >= 0; number = this.#index.findNext(number))
      if (this.#isString(number, bytes, start, end)) return number;
    const number = this.#add(hash, end - start);
    const to = this.#offsets[number + 1]!;
    if (to > this.#utf8.length) this.#utf8 = Buffer.concat([this.#utf8], 2 * to);
    for (let i = start, at = this.#offsets[number]!; i < end; ) this.#utf8[at++] = bytes[i++]!;
    return number;
  }

  valueAt(number: number): Value {
    if (this.#nonStrings.has(number)) return this.#nonStrings.get(number);
    return this.#utf8.toString('utf8', this.#offsets[number], this.#offsets[number + 1]);
  }

  /** The number of a value of another dictionary. */
  numberFrom(other: ValueDictionary, number: number): number {
    if (other.#nonStrings.has(number)) return this.numberOf(other.#nonStrings.get(number));
    return this.numberOfUtf8(other.#utf8, other.#offsets[number]!, other.#offsets[number + 1]!);
  }

  /** Compares two values in the order of the strings that `keyOf` returns for them. */
  compareKeys(a: number, b: number): number {
    if (!this.#nonStrings.has(a) && !this.#nonStrings.has(b)) {
      const [bytes, endA, endB] = [this.#utf8, this.#offsets[a + 1]!, this.#offsets[b + 1]!];
      let [i, j] = [this.#offsets[a]!, this.#offsets[b]!];
      for (; i < endA && j < endB && bytes[i] === bytes[j]; i++) j++;
      // The key of a string ends with a quotation mark. Bytes decide only if the key escapes neither of them.
      const x = i === endA ? quote : bytes[i]!;
      const y = j === endB ? quote : bytes[j]!;
      if ((i === endA || !isEscaped(x)) && (j === endB || !isEscaped(y))) return x - y;
    }
    return compareText(keyOf(this.valueAt(a)), keyOf(this.valueAt(b)));
  }

  #isString(number: number, bytes: Uint8Array, start: number, end: number): boolean {
    const from = this.#offsets[number]!;
    if (this.#offsets[number + 1]! - from !== end - start) return false;
    for (let i = start, at = from; i < end; ) if (this.#utf8[at++] !== bytes[i++]) return false;
    return start < end || !this.#nonStrings.has(number);
  }

  #add(hash: number, length: number): number {
    const number = this.#index.add(hash);
    if (number + 2 > this.#offsets.length) this.#offsets = withCapacity(this.#offsets, number + 2);
    this.#offsets[number + 1] = this.#offsets[number]! + length;
    this.bytes += valueBytes + length;
    return number;
  }
}
