// The hours of a table's files and manifests. An hour is a number: Unix time in hours, rounded down.

import { type BoundedRange, earliest, latest, nsPerMs } from '@signaldb/query-kit/time';
import { type HourRange, hourMs, hourRangeOf } from '@signaldb/side-files/day-index';
import type { FileIds } from '@signaldb/side-files/trace-index';
import type { TableFile } from '../files/table-file.ts';

export const hourNs = BigInt(hourMs) * nsPerMs;

/** From the start of the first hour to the end of the last one. */
export const timesOfHours = (first: number, last = first): BoundedRange => ({
  min: BigInt(first) * hourNs,
  max: BigInt(last + 1) * hourNs - 1n,
});

/** Without `idOf`, it has no digest. */
export function hoursOfFile(
  { source, deletes, times: { min = earliest, max = latest } }: TableFile,
  idOf?: FileIds,
): HourRange {
  return hourRangeOf({
    id: source.kind === 'object' && !deletes ? idOf?.(source.uri, source.stamp) : undefined,
    minMs: Number(min / nsPerMs),
    maxMs: Number(max / nsPerMs),
    isOwn: source.kind === 'hot' || (source.kind === 'object' && source.stamp === undefined),
  });
}
