// Buckets of a service and about a second. Equal lines are in the same bucket, wherever they are stored.
import { readServices } from './line-order.ts';
import type { Part } from './rows.ts';
import type { Run } from './run.ts';

/** The buckets that some rows are in. */
export interface Buckets {
  /** The times of the rows, in units of a bucket's length. */
  readonly periods: Float64Array;
  readonly all: Int32Array;
  /** Those with a row that isn't later than all rows of its service before it. */
  readonly unordered: Int32Array;
}

/** A bucket has 2^30 nanoseconds. Different buckets may get the same number, which only makes more candidates. */
const bucketOf = (service: number, high: number, low: number): number => (service + (high << 2) + (low >>> 30)) | 0;

const readTimesAndServices = ({ slice }: Part, run: Run) => Promise.all([run.timesOf(slice), readServices(slice, run)]);

export async function bucketsOf(parts: readonly Part[], run: Run): Promise<Buckets> {
  const [periods, all, unordered] = [new Set<number>(), new Set<number>(), new Set<number>()];
  const latestOfService = new Map<number, number>();
  for (const part of parts) {
    const [{ codes, words }, services] = await readTimesAndServices(part, run);
    const { rows } = part;
    for (let i = 0; i < rows.length; ) {
      const service = services.hashes[services.codes[rows[i]!]!]!;
      let latest = latestOfService.get(service) ?? Number.NEGATIVE_INFINITY;
      let previous = Number.NaN;
      for (; i < rows.length && services.hashes[services.codes[rows[i]!]!] === service; i++) {
        const at = 2 * codes[rows[i]!]!;
        const bucket = bucketOf(service, words[at + 1]!, words[at]!);
        if (bucket !== previous) {
          all.add(bucket);
          periods.add(4 * words[at + 1]! + (words[at]! >>> 30));
        }
        previous = bucket;
        // Rounding may make two times equal, but never reverses them.
        const time = words[at + 1]! * 2 ** 32 + (words[at]! >>> 0);
        if (time > latest) latest = time;
        else unordered.add(bucket);
      }
      latestOfService.set(service, latest);
    }
    await run.pause();
  }
  return { periods: Float64Array.from(periods), all: Int32Array.from(all), unordered: Int32Array.from(unordered) };
}

/** The rows of a part that are in some buckets, with the bucket of each. */
export async function rowsInBuckets(part: Part, wanted: ReadonlySet<number>, run: Run) {
  const [{ codes, words }, services] = await readTimesAndServices(part, run);
  const [rows, buckets] = [new Uint32Array(part.rows.length), new Int32Array(part.rows.length)];
  let [count, previous, isWanted] = [0, Number.NaN, false];
  for (const row of part.rows) {
    const time = 2 * codes[row]!;
    const bucket = bucketOf(services.hashes[services.codes[row]!]!, words[time + 1]!, words[time]!);
    if (bucket !== previous) isWanted = wanted.has(bucket);
    previous = bucket;
    if (!isWanted) continue;
    rows[count] = row;
    buckets[count++] = bucket;
  }
  return { rows: rows.slice(0, count), buckets: buckets.slice(0, count) };
}
