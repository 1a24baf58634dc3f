// Finds the times at which a long query is divided among queriers. docs/design/read-path.md says how the parts are joined.
import type { DivideRequest } from '@signaldb/protocol';
import { intersection, type TimeRange } from '@signaldb/query-kit/time';
import { signals } from '@signaldb/tables';
import type { TableFile } from '../files/table-file.ts';
import type { TableReader } from './table-reader.ts';

/** The times between the parts. Rows that aren't committed yet are few, and don't count. */
export async function bordersOf(
  reader: TableReader,
  { tenant, signal, start, end, parts }: DivideRequest,
): Promise<bigint[]> {
  const times = { min: start, max: end };
  const files = await Promise.all(signals[signal].tables.map(({ name }) => reader.committedFiles(tenant, name, times)));
  return divideRows(files.flat(), times, parts);
}

/** Each file's rows are taken to be spread evenly over its times. A part begins at its border. */
export function divideRows(
  files: readonly Pick<TableFile, 'rows' | 'times'>[],
  range: TimeRange,
  parts: number,
): bigint[] {
  const spreads = files.flatMap(({ rows, times }) => {
    if (times.min === undefined || times.max === undefined) return [];
    const { min, max } = intersection(times, range) as { min: bigint; max: bigint };
    return min > max ? [] : [{ min, max, rowsPerNs: rows / Number(times.max - times.min + 1n) }];
  });
  if (spreads.length === 0) return [];
  const rowsBefore = (time: bigint): number =>
    spreads.reduce(
      (sum, { min, max, rowsPerNs }) => sum + rowsPerNs * Math.max(0, Number((time > max ? max + 1n : time) - min)),
      0,
    );
  const first = spreads.reduce((least, { min }) => (min < least ? min : least), spreads[0]!.min);
  const last = spreads.reduce((greatest, { max }) => (max > greatest ? max : greatest), first);
  const total = rowsBefore(last + 1n);
  const borders = new Set<bigint>();
  for (let part = 1; part < parts; part++) {
    let [from, to] = [first, last];
    while (from < to) {
      const middle = (from + to) >> 1n;
      if (rowsBefore(middle) < (total * part) / parts) from = middle + 1n;
      else to = middle;
    }
    if (from > first) borders.add(from);
  }
  return [...borders];
}
