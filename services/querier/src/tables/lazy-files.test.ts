import { describe, expect, it } from '@jest/globals';
import { overlaps } from '@signaldb/query-kit/time';
import type { TableFile } from '../files/table-file.ts';
import { filesByTime, filesIn, readOnce, type TimeWindow, timeWindows } from './lazy-files.ts';

/** 40 manifests of 100 files. Each overlaps its neighbours, and one uncommitted file has no known times. */
function createTable() {
  const read: number[] = [];
  const fileAt = (min: number) => ({ times: { min: BigInt(min), max: BigInt(min + (min % 37)) } }) as TableFile;
  const lists = Array.from({ length: 40 }, (_, m) =>
    Array.from({ length: 100 }, (_, i) => fileAt(1000 * m + ((i * 611) % 1400))),
  );
  const manifests = lists.map((files, m) => {
    const times = { min: BigInt(1000 * m), max: BigInt(1000 * m + 1500) };
    return readOnce({ path: `${m}`, times, fileCount: 100, rows: 0, sequenceNumber: m }, async () => {
      read.push(m);
      return files;
    });
  });
  const files = [fileAt(20_005), { times: {} } as TableFile];
  return { files, manifests, read, all: [...files, ...lists.flat()] };
}

it('reads only the manifests of some times', async () => {
  const table = createTable();
  const times = { min: 20_000n, max: 20_100n };
  expect(await filesIn(table, times)).toEqual(table.all.filter((file) => overlaps(file.times, times)));
  expect(table.read).toEqual([19, 20]);
});

describe.each(['backward', 'forward'] as const)('a walk %s', (direction) => {
  it('has each file once, in order, and reads few manifests ahead', async () => {
    const table = createTable();
    const found: TableFile[] = [];
    for await (const file of filesByTime(table, direction))
      if (found.push(file) === 10) expect(table.read).toHaveLength(3);
    expect([found.length, new Set(found).size]).toEqual([4002, 4002]);
    const positions = found.slice(1).map(({ times }) => Number(direction === 'backward' ? -times.max! : times.min));
    expect(positions).toEqual(positions.toSorted((a, b) => a - b));
  });

  it('covers a range with bounded windows, each with all of its files', async () => {
    const table = createTable();
    const options = { direction, filesFirst: 2, filesMax: 100 };
    const windows: TimeWindow[] = [];
    for await (const window of timeWindows([table], { min: 5000n, max: 30_000n }, options)) windows.push(window);
    expect(windows[0]!.files[0]!.length).toBeLessThan(10);
    let next = 5000n;
    for (const { times, files } of direction === 'backward' ? windows.reverse() : windows) {
      expect(times.min).toBe(next);
      next = times.max + 1n;
      expect(files[0]).toEqual(table.all.filter((file) => overlaps(file.times, times)));
      expect(files[0]!.length).toBeLessThan(210);
    }
    expect(next).toBe(30_001n);
  });
});
