// The sketch of durations: a log-linear histogram with the buckets of `metrics/quantiles.ts`, 128 between two powers of
// two. The twist: a power of two has a bucket of its own, because `histogram_over_time` counts it with smaller values.
import { bucketNumberOf } from '@signaldb/traceql';

const bucketsPerPower = 129;
/** The bucket of 0. Those of negative durations are below it. */
const zeroBucket = 8448;
export const bucketCount = 2 * zeroBucket;

const double = new Float64Array(1);
const words = new Int32Array(double.buffer);
const exponentBias = 1023;
/** The upper word of a double has 20 bits of its mantissa. A bucket keeps 7 of them. */
const [mantissaBits, droppedBits] = [20, 13];
const mantissaMask = (1 << mantissaBits) - 1;

/** The bucket of a whole number of nanoseconds. */
export function bucketOfDuration(ns: number): number {
  if (ns === 0) return zeroBucket;
  double[0] = Math.abs(ns);
  const mantissa = words[1]! & mantissaMask;
  const within = mantissa === 0 && words[0] === 0 ? 0 : 1 + (mantissa >> droppedBits);
  const distance = 1 + ((words[1]! >> mantissaBits) - exponentBias) * bucketsPerPower + within;
  return ns < 0 ? zeroBucket - distance : zeroBucket + distance;
}

/** A number in a bucket. For a whole number, any other one in its bucket has the same rounded value and power of two. */
export function durationInBucket(bucket: number): number {
  if (bucket === zeroBucket) return 0;
  const distance = Math.abs(bucket - zeroBucket) - 1;
  const within = distance % bucketsPerPower;
  const factor = within === 0 ? 1 : 1 + (within - 0.5) / (bucketsPerPower - 1);
  return Math.sign(bucket - zeroBucket) * 2 ** ((distance - within) / bucketsPerPower) * factor;
}

/** The bucket of a duration in a table of `powers`: 0 up to 0, and otherwise 1 plus its logarithm, rounded up. */
export const powerOfDuration = (ns: number): number => (ns <= 0 ? 0 : bucketNumberOf(ns) - exponentBias + 1);

/** The greatest number in such a bucket. */
export const durationInPower = (power: number): number => (power === 0 ? 0 : 2 ** (power - 1));

/** An entry with this bit has its distance from the previous bucket, which compresses better than the bucket. */
export const gapFlag = 0x8000;

/** The bucket of a stored entry. */
export const nextBucket = (previous: number, entry: number): number =>
  entry < gapFlag ? entry : previous + gapFlag - entry;
