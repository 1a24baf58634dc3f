// Mergeable quantiles. Up to `exactMax` values are kept as a sorted list. More are counted in a log-linear histogram, as
// in HdrHistogram, with 128 buckets between two powers of two. The twist: a bucket is represented by its smallest value,
// not by its bound, so a quantile is always a value that occurred. Neither form depends on how the values were divided.
import { HashIndex } from '@signaldb/hash';
import { countUpTo, rowsByKey } from '@signaldb/query-kit';

/** The quantiles of up to this many values are exact. Those of more are too small by at most 0.8 %. */
export const exactMax = 1000;
/** With less memory than this, the parts of distributions aren't merged. */
const compactedBytesMin = 16 << 20;
/** The memory of a part besides its numbers. */
const partBytes = 200;

/** Some values of a distribution. It never changes, so queries can share it. */
interface Part {
  readonly total: number;
  /** Ascending: all values, or the smallest value of each bucket. */
  readonly values: Float64Array;
  /** For buckets: how many values each has, together with those before it. */
  readonly cumulative?: Float64Array;
}

/** Distributions of values, numbered from 0. */
export class Distributions {
  bytes = 0;
  readonly #parts = new Map<number, Part[]>();
  #compactAtBytes = compactedBytesMin;

  /** Adds `values[i]` to the distribution `numbers[i]`, which is less than `count`. */
  add(numbers: Uint32Array, values: Float64Array, count: number): void {
    const { starts, rows } = rowsByKey(numbers, count);
    const grouped = valuesAt(values, rows);
    for (let number = 0; number < count; number++) {
      const total = starts[number + 1]! - starts[number]!;
      if (total === 0) continue;
      this.#addPart(number, merged([{ total, values: grouped.subarray(starts[number], starts[number + 1]) }]));
    }
  }

  /** Adds a distribution of another object to one of this. */
  merge(number: number, other: Distributions, otherNumber: number): void {
    for (const part of other.#parts.get(otherNumber)!) this.#addPart(number, part);
  }

  /** Adds values that are counted in buckets. */
  addHistogram(number: number, histogram: Required<Omit<Part, 'total'>>): void {
    this.#addPart(number, { ...histogram, total: histogram.cumulative.at(-1)! });
  }

  has(number: number): boolean {
    return this.#parts.has(number);
  }

  delete(number: number): void {
    for (const part of this.#parts.get(number)!) this.bytes -= bytesOf(part);
    this.#parts.delete(number);
  }

  /** The smallest value that is at least as large as a fraction `q` of the values. */
  quantile(number: number, q: number): number {
    const parts = this.#parts.get(number)!;
    const total = totalOf(parts);
    const rank = rankOfQuantile(q, total);
    const isList = parts.length === 1 && parts[0]!.cumulative === undefined;
    const value = isList ? parts[0]!.values[rank - 1]! : valueOfRank(parts, rank);
    // Adding 0 turns -0 into 0. They compare as equal, so either may have been found.
    return (total > exactMax ? smallestInBucketOf(parts, value) : value) + 0;
  }

  #addPart(number: number, part: Part): void {
    const parts = this.#parts.get(number);
    if (parts) parts.push(part);
    else this.#parts.set(number, [part]);
    this.bytes += bytesOf(part);
    if (this.bytes > this.#compactAtBytes) this.#compact();
  }

  #compact(): void {
    this.bytes = 0;
    for (const parts of this.#parts.values()) {
      if (parts.length > 1) parts.splice(0, parts.length, merged(parts));
      this.bytes += bytesOf(parts[0]!);
    }
    this.#compactAtBytes = Math.max(compactedBytesMin, 2 * this.bytes);
  }
}

/** The nearest-rank method. Ranks are counted from 1. */
export const rankOfQuantile = (q: number, total: number): number => Math.max(1, Math.ceil(q * total));

const bytesOf = ({ values, cumulative }: Part): number => partBytes + values.byteLength * (cumulative ? 2 : 1);
const totalOf = (parts: readonly Part[]): number => parts.reduce((sum, { total }) => sum + total, 0);

/** How many values the first `length` elements of a part stand for. */
const countIn = ({ cumulative }: Part, length: number): number =>
  cumulative === undefined || length === 0 ? length : cumulative[length - 1]!;

const double = new Float64Array(1);
const words = new Int32Array(double.buffer);
/** The upper word of a double has 20 bits of its mantissa. A bucket keeps 7 of them. */
const droppedBits = 13;

/** Buckets are numbered in the order of their values. */
function bucketOf(value: number): number {
  double[0] = Math.abs(value);
  const magnitude = words[1]! >>> droppedBits;
  return value < 0 ? -magnitude | 0 : magnitude;
}

/** The bound of a value's bucket that is nearer to 0. */
export function roundToBucket(value: number): number {
  double[0] = value;
  words[0] = 0;
  words[1] = (words[1]! >> droppedBits) << droppedBits;
  return double[0]!;
}

/** The buckets of the histogram that is being built. */
const buckets = new HashIndex(1024);

/** Merges parts, whose values needn't be sorted, into a new one. */
function merged(parts: readonly Part[]): Part {
  const total = totalOf(parts);
  if (total > exactMax || parts.some(({ cumulative }) => cumulative)) return histogramOf(parts, total);
  const values = new Float64Array(total);
  let end = 0;
  for (const part of parts) {
    values.set(part.values, end);
    end += part.total;
  }
  return { total, values: sorted(values) };
}

/** Without a sign, doubles have the order of their bits, and integers are sorted in two thirds of the time. */
function sorted(values: Float64Array): Float64Array {
  const bits = new BigInt64Array(values.buffer, values.byteOffset, values.length).sort();
  return bits.length > 0 && bits[0]! < 0n ? values.sort() : values;
}

function valuesAt(values: Float64Array, rows: Uint32Array): Float64Array {
  const own = new Float64Array(rows.length);
  for (let i = 0; i < rows.length; i++) own[i] = values[rows[i]!]!;
  return own;
}

function histogramOf(parts: readonly Part[], total: number): Part {
  const smallest: number[] = [];
  const counts: number[] = [];
  buckets.clear();
  for (const part of parts) {
    const { values, cumulative } = part;
    for (let i = 0; i < values.length; i++) {
      const value = values[i]!;
      const bucket = bucketOf(value);
      let entry = buckets.find(bucket);
      if (entry < 0) {
        entry = buckets.add(bucket);
        smallest.push(value);
        counts.push(0);
      }
      if (value < smallest[entry]!) smallest[entry] = value;
      counts[entry]! += cumulative === undefined ? 1 : cumulative[i]! - countIn(part, i);
    }
  }
  const values = new Float64Array(smallest).sort();
  let seen = 0;
  return { total, values, cumulative: values.map((value) => (seen += counts[buckets.find(bucketOf(value))]!)) };
}

/** The value of a rank, counted from 1. A binary search in each part narrows its bounds, so the parts needn't be merged. */
function valueOfRank(parts: readonly Part[], rank: number): number {
  let tooSmall = Number.NaN;
  let found = Number.POSITIVE_INFINITY;
  for (const { values } of parts) {
    for (let low = 0, high = values.length; low < high;) {
      const middle = (low + high) >> 1;
      const value = values[middle]!;
      if (value <= tooSmall) low = middle + 1;
      else if (value >= found) high = middle;
      else if (rankOf(parts, value) < rank) tooSmall = value;
      else found = value;
    }
  }
  return found;
}

function rankOf(parts: readonly Part[], value: number): number {
  let count = 0;
  for (const part of parts) count += countIn(part, countUpTo(part.values, value));
  return count;
}

function smallestInBucketOf(parts: readonly Part[], value: number): number {
  const bucket = bucketOf(value);
  let smallest = value;
  for (const { values } of parts)
    for (let i = countUpTo(values, value) - 1; i >= 0 && bucketOf(values[i]!) === bucket; i--)
      smallest = Math.min(smallest, values[i]!);
  return smallest;
}
