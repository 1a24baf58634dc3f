import type { LsnRange } from '@signaldb/protocol';

/** The first range that contains an LSN. */
export const rangeWith = (ranges: readonly LsnRange[], lsn: number): LsnRange | undefined =>
  ranges.find(([first, last]) => first <= lsn && lsn <= last);
