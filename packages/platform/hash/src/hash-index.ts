// A hash table with separate chaining in two typed arrays. It stores hashes only, so one class serves every kind of key.
// A bucket is chosen by multiply-shift hashing with a random factor, so a sender can't choose different hashes that
// share a bucket.

const factor = crypto.getRandomValues(new Int32Array(1))[0]! | 1;
/** Up to this capacity, there are two buckets for each entry: shorter chains are worth more than the memory. */
const sparseCapacityMax = 2 ** 16;

const bucketBitsFor = (capacity: number): number =>
  32 - Math.clz32(capacity - 1) + (capacity <= sparseCapacityMax ? 1 : 0);

/** Maps 32-bit hashes to entries, which are numbered from 0 in the order of `add`. Entries may have equal hashes. */
export class HashIndex {
  #size = 0;
  /** For each bucket, its newest entry plus 1; 0 if it is empty. */
  #buckets: Int32Array;
  /** Two integers for each entry: its hash, and the next older entry of its bucket or -1. */
  #entries: Int32Array;
  #shift: number;

  /** @param capacity the number of entries that fit before the index grows */
  constructor(capacity = 8) {
    const entries = Math.max(1, capacity);
    this.#entries = new Int32Array(2 * entries);
    this.#buckets = new Int32Array(1 << bucketBitsFor(entries));
    this.#shift = 32 - bucketBitsFor(entries);
  }

  /** The memory of an index with this capacity. */
  static bytesFor(capacity: number): number {
    return 8 * capacity + 4 * 2 ** bucketBitsFor(Math.max(1, capacity));
  }

  get size(): number {
    return this.#size;
  }

  /** The newest entry with this hash, or -1. */
  find(hash: number): number {
    return this.#search(this.#buckets[this.#bucketOf(hash)]! - 1, hash | 0);
  }

  /** The next older entry with the same hash, or -1. */
  findNext(entry: number): number {
    return this.#search(this.#entries[2 * entry + 1]!, this.hashOf(entry));
  }

  /** The hash of an entry, as a signed integer. */
  hashOf(entry: number): number {
    return this.#entries[2 * entry]!;
  }

  /** Adds an entry and returns its number. */
  add(hash: number): number {
    if (2 * this.#size === this.#entries.length) this.#grow();
    const entry = this.#size++;
    this.#entries[2 * entry] = hash;
    this.#link(entry, hash);
    return entry;
  }

  /** Removes all entries and keeps the memory. Takes time in proportion to their number. */
  clear(): void {
    for (let entry = 0; entry < this.#size; entry++) this.#buckets[this.#bucketOf(this.hashOf(entry))] = 0;
    this.#size = 0;
  }

  #bucketOf(hash: number): number {
    return Math.imul(hash, factor) >>> this.#shift;
  }

  #search(first: number, hash: number): number {
    const entries = this.#entries;
    let entry = first;
    while (entry >= 0 && entries[2 * entry] !== hash) entry = entries[2 * entry + 1]!;
    return entry;
  }

  #link(entry: number, hash: number): void {
    const bucket = this.#bucketOf(hash);
    this.#entries[2 * entry + 1] = this.#buckets[bucket]! - 1;
    this.#buckets[bucket] = entry + 1;
  }

  #grow(): void {
    this.#entries = withCapacity(this.#entries, 4 * this.#size);
    this.#buckets = new Int32Array(1 << bucketBitsFor(2 * this.#size));
    this.#shift = 32 - bucketBitsFor(2 * this.#size);
    for (let entry = 0; entry < this.#size; entry++) this.#link(entry, this.hashOf(entry));
  }
}

/**
 * For the columns that callers keep beside an index. Returns the array if it has at least `length` elements, and
 * otherwise a copy that is at least twice as long. The new elements are 0.
 */
export function withCapacity<T extends Uint8Array | Int32Array | Uint32Array | Float64Array>(
  array: T,
  length: number,
): T {
  if (length <= array.length) return array;
  const grown = new (array.constructor as new (length: number) => T)(Math.max(length, 2 * array.length));
  grown.set(array);
  return grown;
}
