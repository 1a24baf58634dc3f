import { expect, it } from '@jest/globals';
import { otlpMetric, otlpRequest } from '../testing/otlp-points.ts';
import { ask, inBatches, storeOf } from '../testing/test-store.ts';

const t0 = Date.UTC(2026, 0, 1);
const points = (length: number, series: number) =>
  Array.from({ length }, (_, i) => ({ timeMs: t0 + i, asInt: i, attributes: { a: `${i % series}` } }));

it('indexes only the named metrics of a large group at first, with the results of the whole index', async () => {
  const small = [
    otlpMetric('gauge', { name: 'heap.size', unit: 'By' }, points(6, 2)),
    otlpMetric('gauge', 'one', points(1, 1)),
  ];
  const groups = inBatches(
    otlpRequest({ 'service.name': 'a', zone: 'x' }, ...small),
    otlpRequest({ 'service.name': 'b', zone: 'y' }, otlpMetric('gauge', 'many', points(33_000, 3)), ...small),
  );
  const isWhole = () => groups[0]!.cache.known('series index') !== undefined;
  const askAll = async (...queries: string[]) => {
    const results = [];
    for (const query of queries) results.push(await ask(storeOf(groups), query, t0 + 40_000));
    return results;
  };
  const queries = ['heap_size_bytes{a="1"}[1m]', 'heap_size_bytes{job="b"}', 'missing'];
  const partial = await askAll(...queries);
  expect(Object.values(partial[0]!)).toEqual([
    [1, 3, 5],
    [1, 3, 5],
  ]);
  expect(isWhole()).toBe(false);
  expect(await askAll('other', 'another')).toEqual([{}, {}]);
  expect(isWhole()).toBe(false);
  expect(await askAll('sum(one)', 'count(target_info)')).toEqual([{ '{}': [0] }, { '{}': [2] }]);
  expect(isWhole()).toBe(true);
  expect(await askAll(...queries)).toEqual(partial);
});
