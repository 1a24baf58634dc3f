import { expect, it } from '@jest/globals';
import type { IndexData } from './group-index.ts';
import { buildTimeLists, TimeLists } from './time-lists.ts';

const t0 = Date.UTC(2026, 0, 1);

function build(streams: readonly (readonly number[])[], changes: Partial<IndexData> = {}) {
  const timesMs = Float64Array.from(streams.flat());
  const rowCounts = Uint32Array.from(streams, ({ length }) => length);
  const rowStarts = rowCounts.map((_, i) => streams.slice(0, i).flat().length);
  const data = { rowStarts, rowCounts, order: new Uint8Array(0), isAscending: true, ...changes } as IndexData;
  return buildTimeLists(data, timesMs, { minTimeMs: t0, maxTimeMs: Math.max(...timesMs) });
}

const regular = Array.from({ length: 1000 }, (_, i) => t0 + 15_000 * i);
const irregular = [3, 3, 3, 10, 17, 24, 25, 25, 70_000, 70_001].map((ms) => t0 + ms);

it('stores equal times once, and regular ones as three numbers', () => {
  const { timeLists, timeSteps } = build([regular, [t0 + 5], regular, regular]);
  expect([...timeLists!]).toEqual([0, 3, 0, 0]);
  expect([...timeSteps!]).toEqual([0, 15_000, 999, 5]);
});

it('gives the times within any range', () => {
  const { timeLists, timeSteps } = build([regular, irregular]);
  const lists = new TimeLists(timeSteps!, t0);
  const limits = [-Infinity, ...irregular.flatMap((ms) => [ms - 1, ms, ms + 1]), Infinity];
  for (const startMs of limits)
    for (const endMs of limits.filter((ms) => ms >= startMs)) {
      const countUpTo = (limitMs: number) => lists.countUpTo(timeLists![1]!, irregular.length, limitMs);
      const count = countUpTo(endMs) - countUpTo(startMs - 1);
      const written = new Float64Array(count + 2);
      lists.write(timeLists![1]!, startMs, count, written, 1);
      const expected = irregular.filter((ms) => ms >= startMs && ms <= endMs);
      expect([...written]).toEqual([0, ...expected, 0]);
    }
});

it.each([
  ['irregular times', [regular.map((ms, i) => ms + (i % 3))], {}],
  ['times that are 50 days apart', [[...regular, t0 + 2 ** 32]], {}],
  ['rows that are out of order', [regular], { isAscending: false }],
  ['scattered rows', [regular], { order: Uint8Array.of(0) }],
])('has no lists for %s', (_, streams, changes) => {
  expect(build(streams, changes)).toEqual({});
});
