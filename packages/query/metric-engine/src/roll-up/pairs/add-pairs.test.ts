// Replicas with their own offsets, outages and ends give the same results with and without segments. `SEED=n` tries others.
import { afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { RandomOtlp } from '@signaldb/otlp-rows/testing/random-otlp';
import { rangeQuery, type SeriesSource } from '@signaldb/promql';
import { hourMs } from '@signaldb/side-files/day-index';
import type { PointGroup, StoredSegment } from '../../select/point-groups.ts';
import { seriesSourceOf } from '../../series-source.ts';
import { inScope, otlpMetric, otlpRequest, type TestPoint } from '../../testing/otlp-points.ts';
import { rolledUpStore, segmentsOf } from '../../testing/rolled-up-store.ts';
import { inBatches, textOf } from '../../testing/test-store.ts';
import { Block } from '../segment.ts';

/** Twelve hours around midnight. */
const t0 = Date.UTC(2026, 0, 1, 18);
const random = new RandomOtlp(Number(process.env.SEED ?? 1));
const byHour = new Map<number, PointGroup[]>();
let segments: StoredSegment[];

/** A replica scrapes a counter that is reset once. It misses the scrapes within `gap`, and ends with a stale marker. */
function scrapes(pod: string, replica: string, [from, to]: number[], gap = [0, 0], intervalMs = 120_000): TestPoint[] {
  const points: TestPoint[] = [];
  const attributes = { pod, ...(replica && { replica }) };
  const offsetMs = random.pick([0, Math.floor(random.next() * intervalMs)]);
  let timeMs = t0 + from! * hourMs + offsetMs;
  for (; timeMs < t0 + to! * hourMs; timeMs += intervalMs) {
    const hour = (timeMs - t0) / hourMs;
    const point = { timeMs: timeMs + random.pick([0, 0, 0, 7]), attributes, asInt: Math.floor((1000 * hour) % 7300) };
    if (hour < gap[0]! || hour >= gap[1]!) points.push(point);
  }
  return to! < 12 ? [...points, { timeMs, attributes, asInt: 0, flags: 1 }] : points;
}

beforeAll(async () => {
  const minutes = (max: number): number => Math.floor(random.next() * max * 30) / 30;
  const anyGap = (from = random.pick([minutes(12), 5.95, 3.97])) => [from, from + random.pick([0, 0.04, 0.1, 2.5])];
  const varied = Array.from({ length: 12 }, (_, i) => {
    const life = [random.pick([0, minutes(5)]), random.pick([12, 6, 6 + minutes(5)])];
    const replicas = random.pick([['a', 'b'], ['a', 'b'], ['a', 'b', 'c'], ['', 'b'], ['b']]);
    return replicas.flatMap((name) => scrapes(`p${i}`, name, life, anyGap(), random.pick([120_000, 120_000, 60_000])));
  });
  const steady = ['a', 'b'].flatMap((name) => scrapes('p', name, [0, 12]));
  for (let hour = t0 / hourMs; hour < t0 / hourMs + 12; hour++) {
    const metrics = Object.entries({ varied: varied.flat(), steady }).map(([name, points]) =>
      otlpMetric(
        'gauge',
        name,
        points.filter(({ timeMs }) => Math.floor(timeMs / hourMs) === hour),
      ),
    );
    byHour.set(hour, inBatches(inScope('prometheus.remote_write', otlpRequest({}, ...metrics))));
  }
  segments = await segmentsOf(byHour);
}, 60_000);
afterEach(() => void jest.restoreAllMocks());

const storeWith = (rawHours: number[] = []) =>
  rolledUpStore(byHour, segments, { replicaLabels: ['replica'], rawHours });

const ofFiles = (): SeriesSource => ({ select: seriesSourceOf({ ...storeWith(), rollUps: undefined }).select });

async function evaluate(source: SeriesSource, query: string, stepMs: number, [from, to] = [0, 13]) {
  const result = await rangeQuery(query, { startMs: t0 + from * hourMs, endMs: t0 + to * hourMs, stepMs }, { source });
  const series = 'series' in result ? result.series : [];
  return series.map(({ labels, timesMs, values }) => [
    textOf(labels),
    ...Array.from(timesMs, (ms, i) => `${(ms - t0) / hourMs} ${values[i]!.toPrecision(10)}`),
  ]);
}

it.each([
  ...['X', 'rate(X[5m])', 'increase(X[1h])', 'sum(increase(X[3h]))', 'irate(X[9m])', 'avg_over_time(X[2h])'].map(
    (query) => [query, hourMs] as const,
  ),
  ['count_over_time(X[30m])', 3 * hourMs],
  ...['X', 'rate(X[7m])', 'count_over_time(X[20m])'].map((query) => [query, 170_000] as const),
])('merges %s every %d ms as the samples are merged, without data files', async (template, stepMs) => {
  const query = template.replace('X', 'varied');
  const store = storeWith();
  const actual = await evaluate(seriesSourceOf(store), query, stepMs);
  expect([...store.listedHours]).toEqual([]);
  const expected = await evaluate(ofFiles(), query, stepMs);
  expect(expected).not.toEqual([]);
  expect(actual).toEqual(expected);
  const { walk, select } = seriesSourceOf(storeWith([t0 / hourMs + 4]));
  for (const source of [{ walk, select }, { select }]) expect(await evaluate(source, query, stepMs)).toEqual(expected);
});

it('reads no page while the first replica has no gap', async () => {
  const read = jest.spyOn(Block.prototype, 'read');
  const [store, query] = [storeWith(), 'rate(steady[1h])'];
  const actual = await evaluate(seriesSourceOf(store), query, hourMs, [2, 10]);
  expect([read.mock.calls.length, store.listedHours.size]).toEqual([0, 0]);
  expect(actual).toEqual(await evaluate(ofFiles(), query, hourMs, [2, 10]));
});

it("keeps a window open for other replicas in the day's next segment", async () => {
  const points = [scrapes('p', 'a', [0, 2]), scrapes('p', 'b', [3, 6]), scrapes('p', 'c', [3, 6])]
    .flat()
    .map((point): TestPoint => ({ ...point, timeMs: point.timeMs + 1 }));
  const hours = Array.from({ length: 6 }, (_, i) => t0 / hourMs + i);
  const groupsOf = (hour: number) => {
    const own = points.filter(({ timeMs, flags }) => Math.floor(timeMs / hourMs) === hour && !flags);
    return inBatches(inScope('prometheus.remote_write', otlpRequest({}, otlpMetric('gauge', 'x', own))));
  };
  const byHourOf = (some: number[]) => new Map(some.map((hour) => [hour, groupsOf(hour)]));
  const halves = await Promise.all([hours.slice(0, 2), hours.slice(3)].map((some) => segmentsOf(byHourOf(some))));
  const divided = halves.flat().map((segment, i) => ({ ...segment, key: `half ${i}` }));
  const store = rolledUpStore(byHourOf(hours), divided, { replicaLabels: ['replica'] });
  const query = 'sum(increase(x[5h]))';
  const expected = await evaluate(seriesSourceOf({ ...store, rollUps: undefined }), query, 5 * hourMs, [5, 10]);
  expect(await evaluate(seriesSourceOf(store), query, 5 * hourMs, [5, 10])).toEqual(expected);
});
