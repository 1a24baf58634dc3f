import { expect, it } from '@jest/globals';
import type { StoredSegment } from '@signaldb/metric-engine';
import { hourMs } from '@signaldb/side-files/day-index';
import { fileId, type TableFile } from '../files/table-file.ts';
import {
  firstHour,
  hoursBetween,
  idsIn,
  indexedTable,
  recentBatch,
  storedFile,
  tenantWith,
} from '../testing/indexed-table.ts';
import { listedTimesOf, rolledUpPoints, sourcesOf } from './rolled-up-points.ts';

const timesOf = (from: number, to: number) => ({
  startMs: (firstHour + from) * hourMs,
  endMs: (firstHour + to) * hourMs - 1,
});
const segment = { kind: 'metrics-1', name: '0'.repeat(36) };

it.each<[{ selectors?: string[]; damaged?: string[]; content?: undefined }, boolean]>([
  [{}, true],
  [{ selectors: ['{namespace="shop"}'] }, true],
  [{ selectors: ['{le="1"}'] }, false],
  [{ damaged: [`memory://table/trace-index/${segment.name}`] }, false],
  [{ damaged: [...'1234567'] }, true],
  [{ damaged: [...'12345678'] }, false],
  [{ damaged: ['1'], content: undefined }, false],
])('a query with %j uses a segment: %s', async (options, isUsed) => {
  const built = [storedFile('a', 0), storedFile('b', 1)];
  const { table, context } = indexedTable({
    built,
    files: [...built, recentBatch(1)],
    segment,
    content: new Uint8Array(1),
    ...options,
  });
  const lazy = tenantWith({ table }, options.selectors);
  const request = { times: timesOf(0, 1), signal: new AbortController().signal, damaged: new Set(options.damaged) };
  const { listed, store } = await rolledUpPoints(context, lazy, request);
  expect(listed.policy).toBe(lazy.policy);
  expect([
    await idsIn(listed.tables.get(table.name)!),
    store.rollUps?.segments[0]?.hours,
    store.rollUps?.rawTimes,
  ]).toEqual(isUsed ? ['b batch:new', [firstHour], [timesOf(1, 2)]] : ['a b batch:new', undefined, undefined]);
});

it.each([
  [1, 23, 0, 24],
  [0.5, 23, -24, 24],
  [1, 23.5, 0, 48],
])('a query from hour %d to %d lists the hours from %d to %d', (from, to, first, end) => {
  expect(listedTimesOf(timesOf(from, to))).toEqual(timesOf(first, end));
});

it('gives cached results a source for each stretch of a segment’s hours', () => {
  const sources = sourcesOf({ key: '', hours: [0, 1, 3].map((hour) => firstHour + hour) } as unknown as StoredSegment);
  expect(sources.map(({ times }) => times)).toEqual([hoursBetween(0, 2), hoursBetween(3, 4)]);
});

// Hour 4 isn't rolled up, so its file is always read.
it.each([
  [[], 0, 5, 'd'],
  [[0], 0, 5, 'a d'],
  [[1], 0, 5, 'b d'],
  [[2], 0, 5, 'b d'],
  [[0, 3], 0, 5, 'a c d'],
  [[0, 1, 2, 3, 4], 0, 5, 'a b c d'],
  [[0, 1, 2, 3, 4], 1, 3, 'b'],
])('with the rolled-up hours %j, a read from hour %d to %d opens the files %s', async (hours, from, to, expected) => {
  const built = [storedFile('a', 0), storedFile('b', 1, 3), storedFile('c', 3)];
  const { table, context } = indexedTable({ built, files: [...built, storedFile('d', 4)], segment });
  Object.assign(table.manifests[0]!, { times: hoursBetween(0, 5) });
  const opened: string[] = [];
  async function ofFile(_: string, { source }: TableFile) {
    opened.push(fileId(source));
    return { groups: [] };
  }
  Object.assign(context.rowGroups, { ofFile });
  const request = { times: timesOf(0, 5), signal: new AbortController().signal, damaged: new Set<string>() };
  const { store } = await rolledUpPoints(context, tenantWith({ table }), request);
  const isWanted = (name: string, hour: number) => name === table.name && hours.some((one) => firstHour + one === hour);
  await (await store.rollUps!.withHours(isWanted, timesOf(from, to))).groups(timesOf(from, to));
  expect(opened.sort().join(' ')).toBe(expected);
});
