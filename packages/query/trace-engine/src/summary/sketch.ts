// The sketch of durations: a log-linear histogram with the buckets of `metrics/quantiles.ts`, 128 between two powers of
// two. The twist: a power of two has a bucket of its own, because `histogram_over_time` counts it with smaller values.
import { rowsByKey } from '@signaldb/query-kit';
import type { PartInput, RowCells } from '@signaldb/side-files/summary';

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

/** The sketches of all cells. A cell has an entry for each bucket that isn't empty, the greatest first. */
export function sketchOf({ cells, cellOfRow }: RowCells, durations: Float64Array): PartInput {
  const keys = new Uint32Array(durations.length);
  for (let row = 0; row < keys.length; row++) keys[row] = bucketCount - 1 - bucketOfDuration(durations[row]!);
  const { rows: byBucket } = rowsByKey(keys, bucketCount);
  const ends = new Uint32Array(cells.counts.length);
  for (let cell = 1; cell < ends.length; cell++) ends[cell] = ends[cell - 1]! + cells.counts[cell - 1]!;
  const buckets = new Uint16Array(keys.length);
  for (let i = 0; i < byBucket.length; i++)
    buckets[ends[cellOfRow[byBucket[i]!]!]!++] = bucketCount - 1 - keys[byBucket[i]!]!;

  // Equal buckets of a cell become one entry. Most entries have one span, so only further ones are counted.
  const further = new Uint32Array(buckets.length);
  const furtherOfCell = new Uint32Array(ends.length);
  const entriesOfGroup = new Uint32Array(cells.lengths.length);
  let size = 0;
  for (let group = 0, cell = 0, at = 0; group < entriesOfGroup.length; group++) {
    const sizeBefore = size;
    for (const end = cell + cells.lengths[group]!; cell < end; cell++) {
      for (const first = at; at < ends[cell]!; at++) {
        if (at === first || buckets[at] !== buckets[size - 1]) buckets[size++] = buckets[at]!;
        else {
          further[size - 1]!++;
          furtherOfCell[cell]!++;
        }
      }
    }
    entriesOfGroup[group] = size - sizeBefore;
  }
  return { entriesOfGroup, furtherOfCell, buckets: buckets.subarray(0, size), further: further.subarray(0, size) };
}
