import { fnv1a } from '@signaldb/hash';
import { compareText, keyOf, type Value } from '@signaldb/traceql';

const quote = 0x22;
const isEscaped = (byte: number): boolean => byte < 0x20 || byte === quote || byte === 0x5c;

/** The memory of a value besides its text, including its counts. */
const valueBytes = 256;

const shortText = Buffer.allocUnsafe(4096);

/** Numbers different values from 0. Texts are kept as bytes, because a string for each takes several times longer. */
export class NumberedValues {
  #size = 0;
  #memory = 0;
  #bytes = Buffer.allocUnsafe(1024);
  /** Where the bytes of each value end. Those of the next one follow. Values that aren't texts have none. */
  #ends = new Float64Array(64);
  #hashes = new Int32Array(64);
  /** A hash table with the number + 1 of each text. */
  #slots = new Uint32Array(128);
  readonly #others = new Map<string | bigint | number, number>();
  readonly #otherValues = new Map<number, Value>();

  get size(): number {
    return this.#size;
  }

  /** The approximate memory that they take, in bytes. */
  get bytes(): number {
    return this.#memory;
  }

  numberOf(value: Value): number {
    if (typeof value === 'string') {
      // A buffer for each text takes longer than finding it.
      const bytes = 3 * value.length <= shortText.length ? shortText : Buffer.allocUnsafe(3 * value.length);
      return this.numberOfText(bytes, 0, bytes.write(value));
    }
    // Numbers are their own keys, which is much faster than a text for each.
    const key = typeof value === 'bigint' || typeof value === 'number' ? value : keyOf(value);
    const known = this.#others.get(key);
    if (known !== undefined) return known;
    const number = this.#add(this.#startOf(this.#size), 0);
    this.#memory += typeof key === 'string' ? 4 * key.length : 0;
    this.#others.set(key, number);
    this.#otherValues.set(number, value);
    return number;
  }

  /** The number of the text in UTF-8 from `start` to `end`. */
  numberOfText(bytes: Uint8Array, start: number, end: number): number {
    const hash = fnv1a(bytes, start, end);
    const slots = this.#slots;
    const mask = slots.length - 1;
    let slot = hash & mask;
    for (; slots[slot] !== 0; slot = (slot + 1) & mask) {
      const number = slots[slot]! - 1;
      if (this.#hashes[number] === hash && this.#isText(number, bytes, start, end)) return number;
    }
    const from = this.#startOf(this.#size);
    const to = from + end - start;
    if (to > this.#bytes.length) this.#bytes = Buffer.concat([this.#bytes], 2 * to);
    for (let i = start, at = from; i < end; ) this.#bytes[at++] = bytes[i++]!;
    slots[slot] = this.#size + 1;
    return this.#add(to, hash);
  }

  valueAt(number: number): Value {
    if (this.#otherValues.has(number)) return this.#otherValues.get(number);
    return this.#bytes.toString('utf8', this.#startOf(number), this.#ends[number]);
  }

  /** The number of a value of another object. */
  numberFrom(other: NumberedValues, number: number): number {
    if (other.#otherValues.has(number)) return this.numberOf(other.#otherValues.get(number));
    return this.numberOfText(other.#bytes, other.#startOf(number), other.#ends[number]!);
  }

  /** Compares two values in the order of the texts that `keyOf` returns for them. */
  compareKeys(a: number, b: number): number {
    if (!this.#otherValues.has(a) && !this.#otherValues.has(b)) {
      const [bytes, endA, endB] = [this.#bytes, this.#ends[a]!, this.#ends[b]!];
      let [i, j] = [this.#startOf(a), this.#startOf(b)];
      for (; i < endA && j < endB && bytes[i] === bytes[j]; i++) j++;
      // The key of a text ends with a quotation mark. Only keys in which neither character is escaped are compared here.
      const x = i === endA ? quote : bytes[i]!;
      const y = j === endB ? quote : bytes[j]!;
      if ((i === endA || !isEscaped(x)) && (j === endB || !isEscaped(y))) return x - y;
    }
    return compareText(keyOf(this.valueAt(a)), keyOf(this.valueAt(b)));
  }

  #startOf(number: number): number {
    return number === 0 ? 0 : this.#ends[number - 1]!;
  }

  #isText(number: number, bytes: Uint8Array, start: number, end: number): boolean {
    const from = this.#startOf(number);
    if (this.#ends[number]! - from !== end - start) return false;
    for (let i = start, at = from; i < end; ) if (this.#bytes[at++] !== bytes[i++]) return false;
    return true;
  }

  /** Adds a value whose text ends at `end`. */
  #add(end: number, hash: number): number {
    this.#memory += valueBytes + end - this.#startOf(this.#size);
    const number = this.#size++;
    this.#ends[number] = end;
    this.#hashes[number] = hash;
    if (this.#size === this.#ends.length) this.#grow();
    return number;
  }

  #grow(): void {
    const [ends, hashes] = [this.#ends, this.#hashes];
    this.#ends = new Float64Array(2 * ends.length);
    this.#ends.set(ends);
    this.#hashes = new Int32Array(2 * ends.length);
    this.#hashes.set(hashes);
    const mask = 4 * ends.length - 1;
    const slots = new Uint32Array(mask + 1);
    for (const held of this.#slots) {
      if (held === 0) continue;
      let slot = hashes[held - 1]! & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = held;
    }
    this.#slots = slots;
  }
}
