// Bloom filters of 32-bit keys.
import { mix } from '@signaldb/hash';
import type { Keys } from './keys.ts';

export interface Filter {
  /** How many bits a key sets. With 0, the filter has all keys. */
  readonly probes: number;
  readonly bits: Uint8Array;
}

const fullFilter: Filter = { probes: 0, bits: new Uint8Array(0) };

/** About 0.5 % of the absent keys are found. */
const bitsPerKey = 11;
const probesMax = 7;
const bytesMin = 8;
const slotBits = 17;
const keysMax = 1 << (slotBits - 1);

/** Collects the distinct keys of one filter at a time. */
export class FilterBuilder implements Keys {
  /**
   * A hash set with open addressing; 0 is a free slot. It is asked once for each byte of a log line. With `HashIndex`,
   * which has a second array to read, adding repeated keys was measured to take about twice as long.
   */
  readonly #slots = new Int32Array(1 << slotBits);
  readonly #usedSlots = new Int32Array(keysMax);
  #count = 0;
  #isFull = false;

  add(key: number): void {
    const stored = key || 1;
    const slots = this.#slots;
    let slot = Math.imul(stored, 0x9e3779b1) >>> (32 - slotBits);
    for (let found = slots[slot]!; found !== stored; found = slots[slot]!) {
      if (found === 0) {
        this.#insert(slot, stored);
        return;
      }
      slot = (slot + 1) & (slots.length - 1);
    }
  }

  #insert(slot: number, key: number): void {
    if (this.#count === keysMax) this.#isFull = true;
    else {
      this.#slots[slot] = key;
      this.#usedSlots[this.#count++] = slot;
    }
  }

  /** Makes the next filter one that has all keys. */
  addAll(): void {
    this.#isFull = true;
  }

  /** Returns the filter of the keys that were added, and forgets them. A smaller filter finds more absent keys. */
  finish(bytesMax: number): Filter {
    const count = this.#count;
    const wanted = count === 0 ? 0 : Math.max(bytesMin, Math.ceil((count * bitsPerKey) / 8));
    const bits = new Uint8Array(Math.min(wanted, bytesMax));
    const probes = count === 0 ? 1 : Math.min(probesMax, Math.round(((bits.length * 8) / count) * Math.LN2));
    for (let i = 0; i < count; i++) {
      const slot = this.#usedSlots[i]!;
      const hash = mix(this.#slots[slot]!);
      this.#slots[slot] = 0;
      for (let probe = 0; probe < probes; probe++) {
        const bit = bitOf(hash, probe, bits.length);
        bits[bit >>> 3]! |= 1 << (bit & 7);
      }
    }
    const isFull = this.#isFull || probes === 0;
    this.#count = 0;
    this.#isFull = false;
    return isFull ? fullFilter : { probes, bits };
  }
}

const bitOf = (hash: number, probe: number, bytes: number): number =>
  (mix(hash + Math.imul(probe, 0x9e3779b1)) >>> 1) % (bytes * 8);

/** Whether a key may have been added to a filter. */
export function mayHave({ probes, bits }: Filter, key: number): boolean {
  if (bits.length === 0) return probes === 0;
  const hash = mix(key || 1);
  for (let probe = 0; probe < probes; probe++) {
    const bit = bitOf(hash, probe, bits.length);
    if ((bits[bit >>> 3]! & (1 << (bit & 7))) === 0) return false;
  }
  return true;
}
