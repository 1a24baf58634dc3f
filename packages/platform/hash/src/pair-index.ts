import { mix } from './hash-functions.ts';
import { HashIndex, withCapacity } from './hash-index.ts';

/** Numbers distinct pairs of signed 32-bit integers from 0, in the order in which they first appear. */
export class PairIndex {
  /** A pair's hash is `first ^ mix(second)`, so the hash and `second` identify the pair. */
  readonly #index = new HashIndex();
  #seconds = new Int32Array(8);

  get size(): number {
    return this.#index.size;
  }

  /** The number of a pair. A new pair gets the `size` before the call. */
  numberOf(first: number, second: number): number {
    const index = this.#index;
    const hash = first ^ mix(second);
    for (let pair = index.find(hash); pair >= 0; pair = index.findNext(pair))
      if (this.#seconds[pair] === (second | 0)) return pair;
    const pair = index.add(hash);
    if (pair === this.#seconds.length) this.#seconds = withCapacity(this.#seconds, pair + 1);
    this.#seconds[pair] = second;
    return pair;
  }

  firstOf(pair: number): number {
    return this.#index.hashOf(pair) ^ mix(this.#seconds[pair]!);
  }

  secondOf(pair: number): number {
    return this.#seconds[pair]!;
  }
}
