// The segment has a block for each of the metrics a, b and c. Only c has a sample in the second hour.
import { beforeAll, expect, it } from '@jest/globals';
import { parseSelector } from '@signaldb/promql';
import { policyOf } from '@signaldb/query-kit/policy';
import { hourMs } from '@signaldb/side-files/day-index';
import { listLabelValues } from '../lists.ts';
import type { PointGroup, StoredSegment } from '../select/point-groups.ts';
import { otlpMetric, otlpRequest } from '../testing/otlp-points.ts';
import { rolledUpStore, segmentsOf } from '../testing/rolled-up-store.ts';
import { inBatches } from '../testing/test-store.ts';
import { openSegment } from './segment.ts';
import { RowSelector } from './select-rows.ts';
import { selectDays, withoutEmptyHours } from './selected-days.ts';

const hour = Date.UTC(2026, 0, 1, 3) / hourMs;
const timesOf = (hours: number) => ({ startMs: hour * hourMs, endMs: (hour + hours) * hourMs });
const byHour = new Map<number, PointGroup[]>();
let segments: StoredSegment[];

beforeAll(async () => {
  const gauge = (name: string, length: number, at: number, labels = {}) =>
    otlpMetric(
      'gauge',
      name,
      Array.from({ length }, (_, i) => ({
        timeMs: (at + 0.5) * hourMs,
        asInt: 1,
        attributes: { id: `${i}`, ...labels },
      })),
    );
  byHour.set(
    hour,
    inBatches(
      otlpRequest({}, gauge('a', 512, hour, { namespace: 'shop' })),
      otlpRequest({ namespace: 'bank' }, gauge('b', 513, hour)),
    ),
  );
  byHour.set(hour + 1, inBatches(otlpRequest({}, gauge('c', 1, hour + 1))));
  segments = await segmentsOf(byHour);
});

it.each<[string, string[] | undefined, number[], string]>([
  ['{id="0"}', undefined, [0, 1, 2], 'abc'],
  ['{id="511"}', undefined, [0, 1], 'ab'],
  ['{id="512"}', undefined, [1], 'b'],
  ['{id="513"}', undefined, [], ''],
  ['{id="0", __name__=~"a|c"}', undefined, [0, 2], 'ac'],
  ['{id="0", namespace="shop"}', undefined, [0], 'a'],
  ['{id="0", namespace="bank"}', undefined, [1], 'b'],
  ['{id="0", namespace=~"bank|"}', undefined, [0, 1, 2], 'bc'],
  ['{id="0", absent="x"}', undefined, [], ''],
  ['{id="0"}', ['{namespace="bank"}'], [1], 'b'],
  ['{id="0"}', ['{namespace="bank"}', '{namespace="shop"}'], [0, 1], 'ab'],
  ['{id="0"}', ['{namespace="bank"}', '{__name__="c"}'], [0, 1, 2], 'bc'],
])('%s with the selectors %j reads the blocks %j, and finds "%s"', async (selector, selectors, blocks, names) => {
  const [store, matchers] = [rolledUpStore(byHour, segments, { policy: policyOf(selectors) }), parseSelector(selector)];
  expect(await new RowSelector(store, matchers).blocksIn(await openSegment(segments[0]!.file))).toEqual(blocks);
  const days = [];
  for await (const day of selectDays(store, { ...timesOf(2), matchers })) days.push(day);
  expect(days[0]!.blocks.flatMap(({ rows }) => [...rows])).toHaveLength(names.length);
  const listing = { ...timesOf(3), seriesMax: 100, selectors: [matchers] };
  expect([await listLabelValues(store, listing, '__name__'), store.listedHours.size]).toEqual([[...names], 0]);
});

it.each([
  ['a', 30, [0]],
  ['c', 30, [1]],
  ['{id="0"}', 30, [0, 1]],
  ['d', 30, []],
  ['d', 29, [0, 1]],
])('a read of %s over %i hours opens the files of the hours %j', async (selector, length, hours) => {
  const store = rolledUpStore(byHour, segments);
  await withoutEmptyHours(store, parseSelector(selector)).groups(timesOf(length));
  expect(Array.from(store.listedHours, (listed) => listed - hour)).toEqual(hours);
});
