/**
 * In buckets, numbers are cut off after the 7th binary digit behind the leading one. This makes them smaller by at most
 * 0.8 % and doesn't change integers up to 256.
 */
const droppedBits = 13;
/** Greater than the number of any bucket. */
export const bucketsMax = 2 ** 20;
const bucketOfZero = bucketsMax / 2;

const double = new Float64Array(1);
const words = new Int32Array(double.buffer);

/** Buckets are numbered in the order of their values. */
export function bucketOf(value: number): number {
  double[0] = Math.abs(value);
  const magnitude = words[1]! >>> droppedBits;
  return bucketOfZero + (value < 0 ? -magnitude : magnitude);
}

/** The value in a bucket that is closest to 0. */
export function valueIn(bucket: number): number {
  const magnitude = Math.abs(bucket - bucketOfZero);
  words[0] = 0;
  words[1] = magnitude << droppedBits;
  return bucket < bucketOfZero ? -double[0]! : double[0]!;
}

/** Buckets, and how many numbers are in each. */
export interface BucketCounts {
  readonly buckets: ArrayLike<number>;
  readonly counts: ArrayLike<number>;
}

/** The sum for each bucket. There are only zeros between two calls of `sumCounts`. */
let sums = new Float64Array(0);

/** Adds counts, and sorted lists of numbers. */
export function sumCounts(parts: readonly BucketCounts[], lists: readonly Float64Array[]): BucketCounts {
  if (sums.length === 0) sums = new Float64Array(bucketsMax);
  const found: number[] = [];
  const add = (bucket: number, count: number): void => {
    if (sums[bucket] === 0) found.push(bucket);
    sums[bucket]! += count;
  };
  for (const { buckets, counts } of parts) for (let i = 0; i < buckets.length; i++) add(buckets[i]!, counts[i]!);
  for (const numbers of lists) {
    for (let i = 0; i < numbers.length; ) {
      const [first, bucket] = [i, bucketOf(numbers[i]!)];
      do i++;
      while (i < numbers.length && bucketOf(numbers[i]!) === bucket);
      add(bucket, i - first);
    }
  }
  const buckets = Uint32Array.from(found).sort();
  const counts = Float64Array.from(buckets, (bucket) => sums[bucket]!);
  for (const bucket of found) sums[bucket] = 0;
  return { buckets, counts };
}

/** The bucket with the number of a rank, counted from 1. */
export function bucketAt({ buckets, counts }: BucketCounts, rank: number): number {
  let seen = 0;
  for (let i = 0; i < buckets.length; i++) {
    seen += counts[i]!;
    if (seen >= rank) return buckets[i]!;
  }
  throw new RangeError(`there are ${seen} numbers, none of rank ${rank}`);
}
