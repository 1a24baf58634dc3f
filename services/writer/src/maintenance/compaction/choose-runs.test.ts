import { expect, it } from '@jest/globals';
import type { DataFile } from '@signaldb/iceberg';
import { sortedFileName } from '@signaldb/tables';
import { chooseRuns } from './choose-runs.ts';

const file = (name: string, rows: number, hour = 1): DataFile =>
  ({
    'file-path': `file:///data/${name}`,
    'record-count': rows,
    'file-size-in-bytes': 2 * rows,
    'spec-id': 0,
    partition: [hour],
  }) as unknown as DataFile;
const unsorted = (rows: number, hour?: number) => file(`${rows}.parquet`, rows, hour);
const sorted = (run: number, rows: number, part = 0) => file(sortedFileName(String(run).repeat(36), part), rows);

it.each<[string, boolean, DataFile[], number[][] | undefined]>([
  ['waits for further files', false, [unsorted(1), unsorted(2), sorted(1, 3)], undefined],
  ['sorts new files alone', false, [unsorted(1), unsorted(2), unsorted(9e6), sorted(1, 3)], [[9e6], [2], [1]]],
  ['merges similar runs', false, [sorted(1, 9), sorted(2, 10), sorted(3, 11), sorted(4, 900)], [[11], [10], [9]]],
  ['sorts a single file', true, [unsorted(5)], [[5]]],
  ['leaves a sorted partition', true, [sorted(1, 5e6, 0), sorted(1, 5e6, 1)], undefined],
  ['makes one run', true, [sorted(1, 1e6, 10), sorted(1, 2e6, 9), unsorted(3e5)], [[2e6, 1e6], [3e5]]],
  ['keeps a large run for few late rows', true, [sorted(1, 9e6), sorted(2, 20), unsorted(10)], [[20], [10]]],
  ['takes the newest partition', true, [unsorted(1, 1), unsorted(2, 3), unsorted(3, 2)], [[2]]],
  ['leaves runs that are too large together', true, [sorted(1, 4e8), sorted(2, 4e8)], undefined],
  ['sorts a file that is too large for others', true, [sorted(1, 4e8), unsorted(5e8)], [[5e8]]],
])('%s', (_, isQuiet, files, expected) => {
  const runs = chooseRuns(files, { runsMin: 3, isQuiet: () => isQuiet });
  expect(runs?.map((run) => run.files.map((one) => one['record-count']))).toEqual(expected);
});

it.each([
  [7200, [300, 200, 100]],
  [7199, [200, 100]],
  [1199, undefined],
])('sorts what fits three times into half of %i free bytes', (freeBytes, expected) => {
  const runs = chooseRuns(
    [100, 200, 300].map((rows) => unsorted(rows)),
    { runsMin: 3, isQuiet: () => true, freeBytes },
  );
  expect(runs?.map(({ rows }) => rows)).toEqual(expected);
});
