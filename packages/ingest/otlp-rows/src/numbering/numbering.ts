import { HashIndex, withCapacity } from '@signaldb/hash';
import type { SeriesHash } from './series-hash.ts';
import { namespaceKey, type SeriesShares } from './series-shares.ts';

// The integers of a series. The index has the first lane of its hash.
const LANE_B = 0;
const LANE_C = 1;
/** The epoch that has defined the series last, or 0. */
const EPOCH = 2;
/** When that epoch has used it last. */
const USED = 3;
/** When it got its last current sample, or 0 if it isn't live. */
const LIVE = 4;
const WIDTH = 5;

/** Numbers the series of one table of one tenant from 0. Times are whole seconds above 0. */
export class Numbering {
  readonly id: number;
  /** Set when the table has a newer numbering. Appenders go on with this one until they are sealed. */
  isReplaced = false;
  readonly #index: HashIndex;
  #series: Int32Array;
  /** The `sourceKey` of each live series. It is kept apart, because a known series doesn't need it. */
  #sources: Int32Array;
  #last = -1;

  constructor(id: number, capacity = 8) {
    this.id = id;
    this.#index = new HashIndex(capacity);
    this.#series = new Int32Array(WIDTH * capacity);
    this.#sources = new Int32Array(capacity);
  }

  get size(): number {
    return this.#index.size;
  }

  /** The approximate memory in use. */
  get bytes(): number {
    return HashIndex.bytesFor(this.size) + 4 * (WIDTH + 1) * this.size;
  }

  /** The number of a series, or -1. */
  find({ a, b, c }: SeriesHash): number {
    const index = this.#index;
    // Senders repeat their order. Trying the next number first saves two cache misses.
    let number = this.#last + 1;
    if (number >= index.size || index.hashOf(number) !== a || !this.#has(number, b, c)) {
      number = index.find(a);
      while (number >= 0 && !this.#has(number, b, c)) number = index.findNext(number);
    }
    if (number >= 0) this.#last = number;
    return number;
  }

  #has(number: number, b: number, c: number): boolean {
    return this.#series[WIDTH * number + LANE_B] === b && this.#series[WIDTH * number + LANE_C] === c;
  }

  /** Adds a series that `find` hasn't found, and returns its number. */
  add({ a, b, c }: SeriesHash): number {
    const number = this.#index.add(a);
    this.#series = withCapacity(this.#series, WIDTH * (number + 1));
    this.#sources = withCapacity(this.#sources, number + 1);
    this.#series[WIDTH * number + LANE_B] = b;
    this.#series[WIDTH * number + LANE_C] = c;
    return number;
  }

  epochOf(number: number): number {
    return this.#series[WIDTH * number + EPOCH]!;
  }

  setEpoch(number: number, epoch: number): void {
    this.#series[WIDTH * number + EPOCH] = epoch;
  }

  usedAt(number: number): number {
    return this.#series[WIDTH * number + USED]!;
  }

  setUsedAt(number: number, second: number): void {
    this.#series[WIDTH * number + USED] = second;
  }

  liveAt(number: number): number {
    return this.#series[WIDTH * number + LIVE]!;
  }

  setLiveAt(number: number, second: number): void {
    this.#series[WIDTH * number + LIVE] = second;
  }

  sourceOf(number: number): number {
    return this.#sources[number]!;
  }

  setSource(number: number, source: number): void {
    this.#sources[number] = source;
  }

  /**
   * Ends the life of series without a current sample since `liveSince`. Counts the live series, and those that `renumbered`
   * would keep.
   */
  expire(liveSince: number, usedSince: number, shares: SeriesShares): { live: number; kept: number } {
    let live = 0;
    let kept = 0;
    for (let number = 0; number < this.size; number++) {
      if (this.liveAt(number) >= liveSince) live++;
      else if (this.liveAt(number) > 0) {
        this.setLiveAt(number, 0);
        shares.count(this.sourceOf(number), -1);
      }
      if (this.#isKept(number, usedSince)) kept++;
    }
    return { live, kept };
  }

  /** Counts the series of a source or a namespace that got a current sample since a time. */
  countSince(key: number, second: number): number {
    let count = 0;
    for (let number = 0; number < this.size; number++) {
      const source = this.#sources[number]!;
      if ((source === key || namespaceKey(source) === key) && this.liveAt(number) >= second) count++;
    }
    return count;
  }

  #isKept(number: number, usedSince: number): boolean {
    return this.liveAt(number) > 0 || this.usedAt(number) >= usedSince;
  }

  /** A numbering of the `kept` series that are live or were used since a time. None of them is defined. */
  renumbered(id: number, usedSince: number, kept: number): Numbering {
    const next = new Numbering(id, kept + (kept >> 2));
    for (let number = 0; number < this.size; number++) {
      if (!this.#isKept(number, usedSince)) continue;
      const to = next.#index.add(this.#index.hashOf(number));
      for (let i = 0; i < WIDTH; i++) next.#series[WIDTH * to + i] = this.#series[WIDTH * number + i]!;
      next.setEpoch(to, 0);
      next.setSource(to, this.sourceOf(number));
    }
    return next;
  }
}
