import { type Buckets, noBuckets } from './histogram.ts';

/** A class, for the reason that `histogramOf` gives. */
class Side implements Buckets {
  readonly indexes: readonly number[];
  readonly counts: readonly number[];

  constructor(indexes: readonly number[], counts: readonly number[]) {
    this.indexes = indexes;
    this.counts = counts;
  }
}

/**
 * Collects the buckets of one side after the other, without the empty ones. A side usually costs one flat array of
 * doubles, because the samples of a series seldom differ in their indexes.
 */
export class BucketsBuilder {
  readonly #indexes: number[] = [];
  /** The fraction makes V8 keep this array and its slices as doubles, so that loops over counts see one kind of array. */
  readonly #counts: number[] = [0.5];
  #length = 0;

  /** @param index greater than the one before */
  add(index: number, count: number): void {
    if (count === 0) return;
    this.#indexes[this.#length] = index;
    this.#counts[this.#length++] = count;
  }

  /** Ends a side. It shares the indexes of `similar` if they are the same. */
  take(similar: Pick<Buckets, 'indexes'>): Buckets {
    const length = this.#length;
    if (length === 0) return noBuckets;
    this.#length = 0;
    const own = this.#indexes;
    const { indexes } = similar;
    let same = 0;
    if (indexes.length === length) while (same < length && indexes[same] === own[same]) same++;
    return new Side(same === length ? indexes : own.slice(0, length), this.#counts.slice(0, length));
  }
}
