// Buckets of a service and a period of 2^30 nanoseconds, about a second. Equal lines are in the same bucket, wherever they
// are stored. Different buckets may get the same number, which only makes more rows candidates.
import { readServices, type Services } from './line-order.ts';
import type { Part, Rows } from './rows.ts';
import type { Run } from './run.ts';
import type { Times } from './times.ts';

/** The buckets that some rows are in. */
export interface Buckets {
  /** For each period that has rows, their least and their greatest time, rounded. */
  readonly mins: Float64Array;
  readonly maxes: Float64Array;
  readonly all: Int32Array;
  /** Those with a row that isn't later than all rows of its service before it. */
  readonly unordered: Int32Array;
}

/** A bucket's number has the last bits of its period, which are distinct for over an hour, and above them its service. */
const periodBits = 12;
const periodMask = (1 << periodBits) - 1;
const lastBitsOfPeriod = (high: number, low: number): number => ((high << 2) | (low >>> 30)) & periodMask;

const readColumns = ({ slice }: Part, run: Run) => Promise.all([run.timesOf(slice), readServices(slice, run)]);

interface Found {
  readonly periods: Map<number, { min: number; max: number }>;
  readonly all: Set<number>;
  readonly unordered: Set<number>;
}

export async function bucketsOf(parts: readonly Part[], run: Run): Promise<Buckets> {
  const found: Found = { periods: new Map(), all: new Set(), unordered: new Set() };
  const latestOfService = new Map<number, number>();
  for (const part of parts) {
    const [times, services] = await readColumns(part, run);
    for (let i = 0; i < part.rows.length; ) i = addRun(found, latestOfService, part.rows, i, times, services);
    await run.pause();
  }
  const { periods, all, unordered } = found;
  const bounds = (side: 'min' | 'max') => Float64Array.from(periods.values(), (period) => period[side]);
  return {
    mins: bounds('min'),
    maxes: bounds('max'),
    all: Int32Array.from(all),
    unordered: Int32Array.from(unordered),
  };
}

/** Adds the rows from a position on that have one service. Returns the position after them. */
function addRun(
  found: Found,
  latestOfService: Map<number, number>,
  rows: Rows,
  from: number,
  times: Times,
  services: Services,
): number {
  const { codes, words } = times;
  const serviceCodes = services.codes;
  const code = serviceCodes[rows[from]!]!;
  const service = services.hashes[code]!;
  // With `Number`, V8 keeps it in a register, instead of allocating a number for each row.
  let latest = Number(latestOfService.get(service) ?? Number.NEGATIVE_INFINITY);
  let previousPeriod = Number.NaN;
  let isMarked = false;
  let bucket = 0;
  let i = from;
  let bounds = { min: Number.NaN, max: Number.NaN };
  for (; i < rows.length && serviceCodes[rows[i]!] === code; i++) {
    const high = words[2 * codes[rows[i]!]! + 1]!;
    const low = words[2 * codes[rows[i]!]!]!;
    const period = 4 * high + (low >>> 30);
    // Rounding may make two times equal, but never reverses them.
    const time = high * 2 ** 32 + (low >>> 0);
    if (period !== previousPeriod) {
      previousPeriod = period;
      isMarked = false;
      bucket = (service << periodBits) | lastBitsOfPeriod(high, low);
      found.all.add(bucket);
      const known = found.periods.get(period);
      bounds = known ?? { min: time, max: time };
      if (!known) found.periods.set(period, bounds);
    }
    if (time < bounds.min) bounds.min = time;
    if (time > bounds.max) bounds.max = time;
    if (time > latest) latest = time;
    else if (!isMarked) {
      found.unordered.add(bucket);
      isMarked = true;
    }
  }
  latestOfService.set(service, latest);
  return i;
}

/** The rows of a part that are in some buckets, with the bucket of each. */
export async function rowsInBuckets(part: Part, wanted: ReadonlySet<number>, run: Run) {
  const [times, services] = await readColumns(part, run);
  return filterRows(part.rows, wanted, times, services);
}

function filterRows(all: Rows, wanted: ReadonlySet<number>, { codes, words }: Times, services: Services) {
  const hasPeriod = new Uint8Array(periodMask + 1);
  for (const bucket of wanted) hasPeriod[bucket & periodMask] = 1;
  // Neighbouring groups of a sorted file share only one service.
  const wantedServices = new Set(Array.from(wanted, (bucket) => bucket & ~periodMask));
  const hasService = services.hashes.map((hash) => Number(wantedServices.has(hash << periodBits)));
  const serviceCodes = services.codes;
  const rows: number[] = [];
  const buckets: number[] = [];
  for (let i = 0; i < all.length; i++) {
    const row = all[i]!;
    if (hasService[serviceCodes[row]!] === 0) continue;
    const period = lastBitsOfPeriod(words[2 * codes[row]! + 1]!, words[2 * codes[row]!]!);
    if (hasPeriod[period] === 0) continue;
    const bucket = (services.hashes[serviceCodes[row]!]! << periodBits) | period;
    if (!wanted.has(bucket)) continue;
    rows.push(row);
    buckets.push(bucket);
  }
  return { rows: new Uint32Array(rows), buckets: new Int32Array(buckets) };
}
