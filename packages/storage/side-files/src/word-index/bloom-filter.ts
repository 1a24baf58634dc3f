// Bloom filters of 32-bit keys. The best size of a filter depends on its number of distinct keys, so the builder
// collects them in a set first.
import { mix } from '@signaldb/hash';

export interface BloomFilter {
  /** How many bits a key sets. With 0, the filter has all keys. */
  readonly probes: number;
  /** The bits, whole or in `shardCount` equal shards. A key has all its bits in one. Undefined if it wasn't read. */
  readonly shards: readonly (Uint8Array | undefined)[];
}

export const shardCount = 16;
/** Smaller shards would have uneven numbers of keys, and so more false positives. */
const shardBytesMin = 64;

const noKeys: BloomFilter = { probes: 1, shards: [new Uint8Array(0)] };
const allKeys: BloomFilter = { probes: 0, shards: [new Uint8Array(0)] };

/** This gives about 0.5 % false positives. */
const bitsPerKey = 11;
const probesMax = 7;
const bytesMin = 8;
const slotBits = 17;
/** Half of the slots. A filter with more keys has all keys. */
const keysMax = 1 << (slotBits - 1);
const emptySlot = 0;
/** 2³² divided by the golden ratio. Its multiples spread evenly over all 32-bit numbers. */
const goldenRatio = 0x9e3779b1 | 0;

/** The key 0 counts as 1, because 0 marks an empty slot. */
const nonZero = (key: number): number => key || 1;

/** The shard of a key. */
export const shardOf = (key: number): number => (mix(nonZero(key)) >>> 0) % shardCount;

/** Builds one filter at a time. */
export class FilterBuilder {
  /** A set with linear probing. With `HashIndex`, adding repeated keys was measured to take about twice as long. */
  readonly #slots = new Int32Array(1 << slotBits);
  readonly #usedSlots = new Int32Array(keysMax);
  #count = 0;
  #hasAllKeys = false;

  add(key: number): void {
    const stored = nonZero(key);
    const slots = this.#slots;
    let slot = Math.imul(stored, goldenRatio) >>> (32 - slotBits);
    while (slots[slot] !== stored && slots[slot] !== emptySlot) slot = (slot + 1) & (slots.length - 1);
    if (slots[slot] === emptySlot) this.#insert(slot, stored);
  }

  #insert(slot: number, key: number): void {
    if (this.#count === keysMax) this.#hasAllKeys = true;
    else {
      this.#slots[slot] = key;
      this.#usedSlots[this.#count++] = slot;
    }
  }

  /** Makes the next filter one that has all keys. */
  addAll(): void {
    this.#hasAllKeys = true;
  }

  /** Returns the filter of the keys that were added, and forgets them. A smaller filter has more false positives. */
  finish(bytesMax: number, { mayShard = false } = {}): BloomFilter {
    const filter = this.#hasAllKeys ? allKeys : emptyFilterFor(this.#count, bytesMax, mayShard);
    for (let i = 0; i < this.#count; i++) {
      const slot = this.#usedSlots[i]!;
      setBits(filter, this.#slots[slot]!);
      this.#slots[slot] = emptySlot;
    }
    this.#count = 0;
    this.#hasAllKeys = false;
    return filter;
  }
}

function emptyFilterFor(keys: number, bytesMax: number, mayShard: boolean): BloomFilter {
  if (keys === 0) return noKeys;
  const bytes = Math.min(bytesMax, Math.max(bytesMin, Math.ceil((keys * bitsPerKey) / 8)));
  // The number of probes with the fewest false positives is ln 2 times the bits for each key.
  const probes = Math.min(probesMax, Math.round(((bytes * 8) / keys) * Math.LN2));
  if (probes === 0) return allKeys;
  const length = mayShard && bytes >= shardCount * shardBytesMin ? shardCount : 1;
  const [bits, size] = [new Uint8Array(bytes), Math.floor(bytes / length)];
  return { probes, shards: Array.from({ length }, (_, i) => bits.subarray(i * size, (i + 1) * size)) };
}

const bitOf = (hash: number, probe: number, bytes: number): number =>
  (mix(hash + Math.imul(probe, goldenRatio)) >>> 1) % (bytes * 8);

function setBits({ probes, shards }: BloomFilter, key: number): void {
  const bits = shards[shards.length > 1 ? shardOf(key) : 0]!;
  const hash = mix(key);
  for (let probe = 0; probe < probes; probe++) {
    const bit = bitOf(hash, probe, bits.length);
    bits[bit >>> 3]! |= 1 << (bit & 7);
  }
}

/** Whether a key may have been added to a filter. */
export function mayHave({ probes, shards }: BloomFilter, key: number): boolean {
  const bits = shards[shards.length > 1 ? shardOf(key) : 0];
  if (!bits) return true;
  if (bits.length === 0) return probes === allKeys.probes;
  const hash = mix(nonZero(key));
  for (let probe = 0; probe < probes; probe++) {
    const bit = bitOf(hash, probe, bits.length);
    if ((bits[bit >>> 3]! & (1 << (bit & 7))) === 0) return false;
  }
  return true;
}
