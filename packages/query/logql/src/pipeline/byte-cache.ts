const entries = 1024;
const lengthMax = 64;

/**
 * Remembers a value for short sequences of bytes. Keys and most values of fields repeat from line to line, and finding one
 * here costs less than decoding it. Each sequence has one possible entry, and replaces what is there.
 */
export class ByteCache<T> {
  readonly #bytes = new Uint8Array(entries * lengthMax);
  readonly #lengths = new Int8Array(entries).fill(-1);
  readonly #scopes = new Int32Array(entries);
  readonly #values = new Array<T | undefined>(entries).fill(undefined);
  #missed = -1;

  /** Equal bytes in different scopes have different values. */
  get(scope: number, bytes: Uint8Array, start: number, end: number): T | undefined {
    const length = end - start;
    this.#missed = -1;
    if (length > lengthMax) return undefined;
    let hash = scope;
    for (let at = start; at < end; at++) hash = (Math.imul(hash, 31) + bytes[at]!) | 0;
    const entry = Math.imul(hash, 0x9e3779b1) >>> 22;
    const known = this.#bytes;
    const shift = entry * lengthMax - start;
    let at = start;
    if (this.#lengths[entry] === length && this.#scopes[entry] === scope) {
      while (at < end && known[shift + at] === bytes[at]) at++;
      if (at === end) return this.#values[entry];
    }
    for (; at < end; at++) known[shift + at] = bytes[at]!;
    this.#lengths[entry] = length;
    this.#scopes[entry] = scope;
    this.#values[entry] = undefined;
    this.#missed = entry;
    return undefined;
  }

  /** Stores the value for the bytes that the last call of `get` didn't find. */
  put(value: T): T {
    if (this.#missed >= 0) this.#values[this.#missed] = value;
    return value;
  }

  clear(): void {
    this.#lengths.fill(-1);
  }
}
