import { describe, expect, it } from '@jest/globals';
import { instantQuery, parseSelector } from '@signaldb/promql';
import { parseSelectors } from '@signaldb/query-kit/syntax';
import { listExemplars } from '../exemplars.ts';
import { listLabelNames, listLabelValues, listSeries } from '../lists.ts';
import { seriesSourceOf } from '../series-source.ts';
import { nanoseconds, otlpMetric, otlpRequest } from '../testing/otlp-points.ts';
import { ask, inBatches, storeOf, textOf } from '../testing/test-store.ts';

const t0 = Date.UTC(2026, 0, 1);
const exemplars = [0.5, 7].map((asDouble) => ({ timeUnixNano: nanoseconds(t0), asDouble }));
const groups = inBatches(
  otlpRequest(
    { zone: 'a' },
    otlpMetric('gauge', 'g', [
      { timeMs: t0, asInt: 1 },
      { timeMs: t0, asInt: 2, attributes: { zone: 'own', path: '/a\nb' } },
    ]),
    otlpMetric('histogram', 'h', [
      { timeMs: t0, count: 6, explicitBounds: [1, 2], bucketCounts: [1, 2, 3], exemplars },
    ]),
  ),
  otlpRequest({ zone: 'b' }, otlpMetric('gauge', 'g', [{ timeMs: t0 + 60_000, asInt: 3 }])),
);
const listing = (...selectors: string[]) => ({
  selectors: selectors.map((selector) => parseSelector(selector)),
  startMs: -Infinity,
  endMs: Infinity,
  seriesMax: 100,
});

describe('matchers', () => {
  it.each([
    ['g', [1, 2, 3]],
    ['g{zone="a"}', [1]],
    ['g{zone="own"}', [2]],
    ['g{zone!~"a|b"}', [2]],
    ['g{path=""}', [1, 3]],
    ['g{path=~"/a.b"}', [2]],
    ['g{path=~"/a"}', []],
    ['g{unknown!="x",zone=~"b|"}', [3]],
    ['g{unknown=~".+"}', []],
    ['h', []],
    ['h_sum', []],
    ['h_bucket{le="2"}', [3]],
    ['h_bucket{le!="2"}', [1, 6]],
    ['{__name__=~"h.*",le=""}', [6]],
    ['{le=~"1|\\\\+Inf",zone="a"}', [1, 6]],
    ['{__name__=~"g|h_count",__name__!="g"}', [6]],
  ])('%s selects the values %j', async (selector, expected) => {
    const result = await ask(storeOf(groups), selector, t0 + 60_000);
    expect(Object.values(result).flat().sort()).toEqual(expected);
    const listed = await listSeries(storeOf(groups), listing(selector));
    expect(listed.map(textOf).sort()).toEqual(Object.keys(result).sort());
  });
});

describe('lists', () => {
  it.each([
    [listing(), undefined, ['a', 'b', 'own']],
    [listing(), new Set<string>(), ['own']],
    [listing('h_count', 'g{path!=""}'), undefined, ['a', 'own']],
    [{ ...listing(), startMs: t0 + 1000 }, undefined, ['b']],
    [{ ...listing(), endMs: t0 - 1 }, undefined, []],
  ])('finds the values of a label (%#)', async (wanted, resourceLabels, expected) => {
    expect(await listLabelValues(storeOf(groups, { resourceLabels }), wanted, 'zone')).toEqual(expected);
  });

  it.each([
    ['h_count', ['__name__', 'zone']],
    ['h_bucket', ['__name__', 'le', 'zone']],
    ['g', ['__name__', 'path', 'zone']],
  ])('finds the label names of %s', async (selector, expected) => {
    expect(await listLabelNames(storeOf(groups), listing(selector))).toEqual(expected);
  });

  it.each([
    [100, 200, []],
    [900, 1100, ['g']],
    [100, 5000, ['g']],
  ])('lists from %d to %d s only the series that have a point then', async (from, to, expected) => {
    const points = [0, 1000, 2000].map((seconds) => ({ timeMs: t0 + 1000 * seconds, asInt: 1 }));
    const store = storeOf(inBatches(otlpRequest({}, otlpMetric('gauge', 'g', points))));
    const wanted = { ...listing(), startMs: t0 + 1000 * from, endMs: t0 + 1000 * to };
    expect(await listLabelValues(store, wanted, '__name__')).toEqual(expected);
    expect(await listSeries(store, wanted)).toHaveLength(expected.length);
  });

  it('joins selectors that match different buckets of one histogram', async () => {
    const series = await listSeries(storeOf(groups), listing('h_bucket{le="1"}', 'h_bucket{le=~"1|2"}'));
    expect(series.map(textOf)).toEqual(['h_bucket{le=1,zone=a}', 'h_bucket{le=2,zone=a}']);
  });

  it('gives each exemplar to the bucket of its value', async () => {
    const found = await listExemplars(storeOf(groups), listing('h_bucket'));
    expect(found.map(({ labels, exemplars }) => [textOf(labels), exemplars.map(({ value }) => value)])).toEqual([
      ['h_bucket{le=+Inf,zone=a}', [7]],
      ['h_bucket{le=1,zone=a}', [0.5]],
    ]);
  });
});

describe('limits', () => {
  const points = (attributes: Record<string, string>) =>
    Array.from({ length: 10 }, (_, i) => ({ timeMs: t0 + i, asInt: 1, attributes }));
  const all = Array.from({ length: 20 }, (_, i) => points({ id: `${i}` })).flat();
  // Each series has two streams, and all gauges are found before the first sum.
  const twice = inBatches(otlpRequest({}, otlpMetric('gauge', 'm', all), otlpMetric('upDown', 'm', all)));

  it('reads the streams of a series in one batch, so that more samples are read than fit into memory', async () => {
    expect(await ask(storeOf(twice, { samplesMax: 60 }), 'sum(count_over_time(m[1s]))', t0 + 10)).toEqual({
      '{}': [200],
    });
  });

  it.each([
    [{ samplesMax: 9 }, 'm{id="1"}', 'samplesMax'],
    [{ samplesMax: 1000, seriesMax: 19 }, 'm', 'seriesMax'],
  ])('rejects a query beyond %j', async (limits, query, limit) => {
    const source = seriesSourceOf(storeOf(twice, limits));
    await expect(instantQuery(query, t0 + 10, { source, limits })).rejects.toMatchObject({ code: 'LIMIT', limit });
  });
});

describe('many matchers', () => {
  it.each([
    ['g{zone!="a", zone!="own", absent="", other!="x"}', 1],
    ['g{zone=~"a|b", zone=~"b|own"}', 1],
    ['g{zone!="", absent!=""}', 0],
    ['h_bucket{le!="", le!="1", absent=""}', 2],
  ])('%s selects %d series', async (selector, count) => {
    expect(await listSeries(storeOf(groups), listing(selector))).toHaveLength(count);
  });

  it('share the limits of one query among the selectors of a list', () => {
    const costly = '{a=~"(a.*){900}"}';
    expect(() => parseSelectors(Array(100).fill(costly), parseSelector)).toThrow(/regular expressions are too large/);
    expect(parseSelector(costly)).toHaveLength(1);
    expect(parseSelectors(Array(100).fill('g'), parseSelector)).toHaveLength(100);
    expect(() => parseSelectors(Array(101).fill('g'), parseSelector)).toThrow(/more than 100 selectors/);
  });
});
