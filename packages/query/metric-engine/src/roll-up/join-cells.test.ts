// Each series has one event at the edge of an hour or a window. Its cells and pages give the results of its samples.
import { beforeAll, expect, it } from '@jest/globals';
import { parseSelector, rangeQuery, type SeriesSource } from '@signaldb/promql';
import { hourMs } from '@signaldb/side-files/day-index';
import { listLabelNames, listLabelValues } from '../lists.ts';
import type { PointGroup, StoredSegment } from '../select/point-groups.ts';
import { seriesSourceOf } from '../series-source.ts';
import { inScope, otlpMetric, otlpRequest } from '../testing/otlp-points.ts';
import { rolledUpStore, segmentsOf } from '../testing/rolled-up-store.ts';
import { inBatches, textOf } from '../testing/test-store.ts';

/** Midnight is in minute 120. */
const t0 = Date.UTC(2026, 0, 1, 22);
const at = (minute: number): number => t0 + Math.round(minute * 60_000);
const oneMs = 1 / 60_000;

/** Values by minute. */
const samples: Record<string, Record<number, number | 'stale'>> = {
  'x{case="grows"}': { 10: 5, 56: 6, 59: 7, 61: 8, 116: 9, 119: 10, 121: 11, 179: 12 },
  'x{case="unchanged"}': { 10: 5, 56: 7, 59: 7, 61: 7, 119: 8, 121: 8, 179: 9 },
  'x{case="reset between hours"}': { 10: 5, 59: 7, 61: 6, 119: 8, 121: 7, 179: 9 },
  'x{case="reset within hours"}': { 10: 5, 57: 4, 59: 3, 61: 6, 117: 5, 119: 2 },
  'x{case="on the hour"}': { 0: 1, 55: 2, 60: 2, 115: 3, 118: 4, 120: 1, 150: 5 },
  'x{case="beside the edges"}': { [55 + oneMs]: 1, [60 - oneMs]: 2, [60 + oneMs]: 3, 115: 4, [120 - oneMs]: 5 },
  'x{case="skips an hour"}': { 10: 5, 30: 6, 130: 6, 179: 8 },
  'x{case="single", early="1"}': { 58: 5 },
  'x{case="stale"}': { 57: 1, 58: 2, 59: 'stale', 118: 3, 120: 'stale', 177: 'stale', 178: 4 },
  'x{case="late"}': { 70: 1, 110: 2, 150: 3 },
  'x{case="stale hour"}': { 50: 4, 70: 'stale', 130: 5 },
  'pair{case="overlap", replica="a"}': { 56: 1, 57: 2, 58: 3 },
  'pair{case="overlap", replica="b"}': { 56.5: 1, 57.5: 2, 58.5: 3 },
  'handover{replica="a"}': { 119: 8, 119.9: 10 },
  'handover{replica="b"}': { 120.1: 9, 121: 12 },
};
const byHour = new Map<number, PointGroup[]>();
let segments: StoredSegment[];

beforeAll(async () => {
  for (const hour of [0, 1, 2]) {
    const metrics = Object.entries(samples).map(([selector, values]) => {
      const { __name__: name, ...attributes } = Object.fromEntries(
        parseSelector(selector).map(({ name, value }) => [name, value]),
      );
      const points = Object.entries(values)
        .filter(([minute]) => Math.floor(Number(minute) / 60) === hour)
        .map(([minute, value]) => ({
          timeMs: at(Number(minute)),
          attributes,
          ...(value === 'stale' ? { flags: 1 } : { asDouble: value }),
        }));
      return otlpMetric('counter', name!, points);
    });
    byHour.set(t0 / hourMs + hour, inBatches(inScope('prometheus.remote_write', otlpRequest({}, ...metrics))));
  }
  segments = await segmentsOf(byHour);
});

const storeWith = (outdated: readonly number[] = []) =>
  rolledUpStore(byHour, segments, { replicaLabels: ['replica'], rawHours: outdated.map((hour) => t0 / hourMs + hour) });

/** Compares a query with its result from samples. Returns the hours whose files it has listed. */
async function compare(query: string, stepMinutes: number, store = storeWith()): Promise<number[]> {
  async function evaluate(source: SeriesSource): Promise<string[]> {
    const result = await rangeQuery(query, { startMs: t0, endMs: at(360), stepMs: 60_000 * stepMinutes }, { source });
    return ('series' in result ? result.series : []).map(
      ({ labels, timesMs, values }) =>
        `${textOf(labels)} ${timesMs} ${Array.from(values, (value) => value.toPrecision(10))}`,
    );
  }
  const expected = await evaluate({ select: seriesSourceOf({ ...storeWith(), rollUps: undefined }).select });
  expect(expected).not.toEqual([]);
  expect(await evaluate(seriesSourceOf(store))).toEqual(expected);
  return Array.from(store.listedHours, (hour) => hour - t0 / hourMs).sort();
}

it.each([
  'x',
  'x{case!="grows", early=""}',
  ...['5m', '1h', '65m', '2h', '4h'].map((range) => `increase(x[${range}])`),
  'sum(rate(x[2h]))',
  'delta(x[2h])',
  'irate(x[5m])',
  'idelta(x[2h])',
  'count_over_time(x[65m])',
  'last_over_time(x[2m])',
  ...['sum', 'avg', 'min', 'max'].map((name) => `${name}_over_time(x[2h])`),
])('takes %s from cells, and for short steps from pages', async (query) => {
  expect(await compare(query, 60)).toEqual([]);
  expect(await compare(query, 20)).toEqual([]);
});

it.each(['increase(x[62m30s])', 'sum_over_time(x[5m])', 'x offset 1ms', 'x offset 2ms'])(
  'uses no cell that %s would cut',
  async (query) => {
    expect(await compare(query, 60)).toEqual([]);
  },
);

it.each(['count_over_time(pair[2h])', 'increase(handover[2h])'])('merges %s without files', async (query) => {
  expect(await compare(query, 60)).toEqual([]);
});

it.each([
  ['count_over_time(x[2h])', [0]],
  ['count_over_time(x[2h])', [2]],
])('%s with the outdated hours %j needs files', async (query, outdated) => {
  expect(await compare(query, 60, storeWith(outdated))).not.toEqual([]);
});

it.each([
  [0, 180, true],
  [58, 180, true],
  [58 + oneMs, 180, false],
  [60, 180, false],
  [0, 58, true],
  [0, 5, false],
])('lists from minute %d to %d have the series of minute 58: %s', async (from, to, isListed) => {
  for (const selectors of [[], [parseSelector('x')]]) {
    const listing = { startMs: at(from), endMs: at(to), seriesMax: 100, selectors };
    expect((await listLabelNames(storeWith(), listing)).includes('early')).toBe(isListed);
    expect((await listLabelValues(storeWith(), listing, 'case')).includes('single')).toBe(isListed);
  }
});

it.each([
  [[], 1, true],
  [[], 0, false],
  [['x'], 1, true],
  [['x'], 0, false],
  [['pair'], 1, false],
])(
  'a list of %j has the series of minute 58 after the rows of hour %i were deleted: %s',
  async (match, hour, isListed) => {
    const store = rolledUpStore(new Map(), segments, { rawHours: [t0 / hourMs + hour] });
    const listing = { startMs: t0, endMs: at(180), seriesMax: 100, selectors: match.map((one) => parseSelector(one)) };
    expect((await listLabelValues(store, listing, 'case')).includes('single')).toBe(isListed);
  },
);
