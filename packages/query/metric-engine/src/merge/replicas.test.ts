import { describe, expect, it } from '@jest/globals';
import { parseSelector } from '@signaldb/promql';
import { remoteWriteScopes } from '@signaldb/tables';
import { listLabelNames, listLabelValues, listSeries } from '../lists.ts';
import { inScope, otlpMetric, otlpRequest, type TestPoint } from '../testing/otlp-points.ts';
import { ask, inBatches, storeOf, textOf, warningsOf } from '../testing/test-store.ts';

const t0 = Date.UTC(2026, 0, 1);
const at = (seconds: number) => t0 + Math.round(seconds * 1000);

/** The value at a time in seconds, `stale`, or nothing while the replica is down. */
type Scrape = (seconds: number) => number | 'stale' | undefined;

/** A pair that scrapes every 15 seconds for 20 minutes, `b` with a delay. */
function pair(a: Scrape, b: Scrape, delay = 7, kind: 'gauge' | 'exponential' = 'gauge') {
  const requestOf = (replica: string, scrape: Scrape, first: number) => {
    const points = Array.from({ length: 80 }, (_, i) => first + 15 * i).flatMap((seconds): TestPoint[] => {
      const value = scrape(seconds);
      const point = { timeMs: at(seconds), attributes: { cluster: 'west', replica } };
      if (typeof value !== 'number') return value ? [{ ...point, flags: 1 }] : [];
      return [{ ...point, ...(kind === 'gauge' ? { asDouble: value } : { count: value, zeroCount: value }) }];
    });
    return inScope(remoteWriteScopes.samples, otlpRequest({}, otlpMetric(kind, 'm_total', points)));
  };
  return storeOf(inBatches(requestOf('b', b, delay), requestOf('a', a, 0)), { replicaLabels: ['replica'] });
}

const counter = (seconds: number) => 10_000 + 2 * seconds;
const down =
  (from: number, to: number, scrape: Scrape): Scrape =>
  (seconds) =>
    seconds >= from && seconds < to ? undefined : scrape(seconds);
const extremes = (query: string) => `min_over_time(${query}[17m:1s]) or -max_over_time(sum(${query})[17m:1s])`;

describe.each<[string, Scrape, Scrape]>([
  ['both run', counter, counter],
  ['each stops in turn', down(200, 500, counter), down(600, 900, counter)],
  ['one stops for good', down(400, Infinity, counter), counter],
  ['one fails to scrape', (s) => (s === 300 ? 'stale' : down(300, 600, counter)(s)), counter],
  ['their clocks differ', down(200, 500, counter), down(600, 900, (s) => counter(s - 20))],
  ['each has its own counter', down(200, 500, counter), down(600, 900, (s) => counter(s) + 1e6)],
  ['an own counter restarts', down(200, 500, (s) => (s < 200 ? counter(s) : 2 * (s - 400))), counter],
])('a pair of which %s', (_, a, b) => {
  it.each([0, 1, 7, 14])('has one steady series, if the second scrapes %d s later', async (delay) => {
    const store = pair(a, b, delay);
    const result = (query: string) => ask(store, query, at(1150));
    for (const query of ['rate(m_total[1m])', 'irate(m_total[1m])'])
      expect(await result(extremes(query))).toEqual({
        '{cluster=west}': [expect.closeTo(2, 6)],
        '{}': [expect.closeTo(-2, 6)],
      });
    expect(await result('resets(m_total[19m])')).toEqual({ '{cluster=west}': [0] });
    expect(await result('sum_over_time(count(m_total)[18m:1s])')).toEqual({ '{}': [1080] });
    expect(await warningsOf(store, 'm_total[19m]', at(1150))).toEqual([]);
  });
});

const reset = (time: number) => (s: number) => (s < time ? 1000 + s : s - time);
const step = (s: number) => (s < 197 ? 0 : 1);
const gone = (time: number) => (s: number) => (s < time ? 1 : down(time + 15, Infinity, () => 'stale')(s));

it.each<[string, Scrape, Scrape, string, number, number | undefined]>([
  ['counts the samples of one replica', counter, counter, 'count_over_time(m_total[5m])', 1195, 20],
  ['prefers the first name', () => 1, () => 2, 'm_total', 1195, 1],
  ['sees a real reset once', down(200, 500, reset(400)), reset(400), 'resets(m_total[10m])', 700, 1],
  ['sees a reset at the change of replica', down(200, 500, reset(197)), reset(197), 'resets(m_total[10m])', 700, 1],
  ['counts a single event at the change', down(200, 500, step), step, 'irate(m_total[1m]) * 7', 202, 1],
  ['keeps a series until both have ended it', gone(300), gone(300), 'm_total', 306, 1],
  ['ends a series that both have ended', gone(300), gone(300), 'm_total', 307, undefined],
  ['ends a series while the other is down', gone(300), down(200, 900, () => 1), 'm_total', 300, undefined],
  ['shows one replica on request', () => 1, () => 2, 'm_total{replica="b"}', 600, 2],
  ['shows all replicas on request', () => 1, () => 2, 'sum(m_total{replica!=""})', 600, 3],
  ['lacks the replica label', () => 1, () => 2, 'sum(m_total{replica=""})', 600, 1],
  ['merges under a matcher for anything', () => 1, () => 2, 'sum(m_total{replica=~".*"})', 600, 1],
])('%s', async (_, a, b, query, seconds, expected) => {
  const values = Object.values(await ask(pair(a, b), query, at(seconds)));
  expect(values).toEqual(expected === undefined ? [] : [[expect.closeTo(expected, 9)]]);
});

it.each([0, 1e6])('merges native histograms whose counts differ by %d', async (offset) => {
  const store = pair(down(200, 500, counter), (s) => counter(s) + offset, 7, 'exponential');
  const [increase] = Object.values(await ask(store, 'histogram_count(increase(m_total[10m]))', at(700)));
  expect(Math.abs(Number(increase) / 1200 - 1)).toBeLessThan(offset === 0 ? 1e-9 : 0.05);
});

it.each([
  ['m_total', ['m_total{cluster=west}'], []],
  ['m_total{replica=~".+"}', ['m_total{cluster=west,replica=a}', 'm_total{cluster=west,replica=b}'], ['a', 'b']],
])('lists what queries of %s see', async (selector, series, replicas) => {
  const store = pair(counter, counter);
  const listing = { selectors: [parseSelector(selector)], startMs: t0, endMs: at(600), seriesMax: 10 };
  expect((await listSeries(store, listing)).map(textOf)).toEqual(series);
  expect(await listLabelValues(store, listing, 'replica')).toEqual(replicas);
  expect((await listLabelNames(store, listing)).includes('replica')).toBe(replicas.length > 0);
});
