import { expect, it } from '@jest/globals';
import { signalTableOf } from '@signaldb/tables';
import { type RecordBatch, tableFromArrays } from 'apache-arrow';
import { type ReadTable, RecentBatches } from './recent-batches.ts';

const table = { signal: signalTableOf('traces'), planned: { fit: (batch: RecordBatch) => batch } } as ReadTable;

const rowAt = (acceptedMs: number, i: number) => ({
  batch: tableFromArrays({ start_time: BigInt64Array.of(1n) }).batches[0]!,
  firstLsn: i + 1,
  lastLsn: i + 1,
  runs: [{ lsn: i + 1, rows: 1, acceptedMs, repeatKeys: [] }],
});

// After the drop of a table, queries leave out whole batches by the time of their newest row.
it.each([
  [[1000, 1100, 1200, 2000], [4]],
  [
    [1000, 1100, 2100, 2200],
    [2, 2],
  ],
  [
    [1000, 3000, 5000],
    [1, 1, 1],
  ],
])('joins only rows that were accepted within a second: %j', (times, sizes) => {
  const batches = new RecentBatches(1 << 20).list(times.map(rowAt), table);
  expect(batches.map(({ parts }) => parts.length)).toEqual(sizes);
});
