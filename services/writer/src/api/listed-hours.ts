import type { RowTimeBounds } from '../rows/log-table.ts';

const hourNs = 3_600_000_000_000n;
const hoursMax = 256;

/**
 * The hours that a listing names for rows in memory, if they are few and far apart. Otherwise one late row would keep
 * queries from the roll-ups of all hours since its time.
 */
export function listedHours(
  { minTime = 0n, maxTime = 0n }: RowTimeBounds,
  rows: { readonly hours: ReadonlySet<number> },
): { hours?: number[] } {
  return maxTime - minTime > hourNs && rows.hours.size <= hoursMax ? { hours: [...rows.hours] } : {};
}
