// Adds up the sketches of several runs in a dense array of buckets.
import type { Numbers, Part } from '@signaldb/side-files/summary';
import { bucketNumberOf } from '@signaldb/traceql';
import { bucketCount, durationInBucket } from './sketch.ts';

const counts = new Uint32Array(bucketCount);
let durations: Float64Array | undefined;

/** All objects share their memory, so only one may have entries at a time. */
export class MergedSketch {
  /** The low and the high byte of each entry's bucket number. */
  readonly #low: Uint8Array;
  readonly #high: Uint8Array;
  readonly #further: Numbers;
  readonly #durations: Float64Array;
  #min = bucketCount;
  #max = -1;

  constructor(sketch: Part) {
    this.#further = sketch.numbers('further');
    const [low, high] = sketch.planes('buckets');
    this.#low = low ?? new Uint8Array(this.#further.length);
    this.#high = high ?? new Uint8Array(this.#further.length);
    durations ??= new Float64Array(bucketCount).map((_, bucket) => durationInBucket(bucket));
    this.#durations = durations;
  }

  add(start: number, end: number): void {
    const [low, high, further] = [this.#low, this.#high, this.#further];
    let [min, max] = [this.#min, this.#max];
    for (let entry = start; entry < end; entry++) {
      const bucket = low[entry]! | (high[entry]! << 8);
      counts[bucket]! += 1 + further[entry]!;
      if (bucket < min) min = bucket;
      if (bucket > max) max = bucket;
    }
    this.#min = min;
    this.#max = max;
  }

  clear(): void {
    counts.fill(0, this.#min, this.#max + 1);
    this.#min = bucketCount;
    this.#max = -1;
  }

  /** A duration in the bucket of the n-th longest span, counted from 1. */
  nthLongest(n: number): number {
    let bucket = this.#max;
    for (let seen = counts[bucket]!; seen < n; seen += counts[bucket]!) bucket--;
    return this.#durations[bucket]!;
  }

  /** A duration in each bucket that has spans, ascending, and the number of spans up to it. */
  toHistogram(): { readonly values: Float64Array; readonly cumulative: Float64Array } {
    let size = 0;
    for (let bucket = this.#min; bucket <= this.#max; bucket++) if (counts[bucket] !== 0) size++;
    const [values, cumulative] = [new Float64Array(size), new Float64Array(size)];
    for (let bucket = this.#min, i = 0, seen = 0; i < size; bucket++) {
      if (counts[bucket] === 0) continue;
      seen += counts[bucket]!;
      values[i] = this.#durations[bucket]!;
      cumulative[i++] = seen;
    }
    return { values, cumulative };
  }

  /** Visits the buckets of `histogram_over_time` that have spans. */
  forEachPowerOfTwo(visit: (bucketNumber: number, count: number) => void): void {
    let [number, count] = [-1, 0];
    for (let bucket = this.#min; bucket <= this.#max; bucket++) {
      if (counts[bucket] === 0) continue;
      const own = bucketNumberOf(this.#durations[bucket]!);
      if (own !== number && count > 0) {
        visit(number, count);
        count = 0;
      }
      number = own;
      count += counts[bucket]!;
    }
    if (count > 0) visit(number, count);
  }
}
