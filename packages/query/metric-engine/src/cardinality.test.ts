import { expect, it } from '@jest/globals';
import { countSeries } from './cardinality.ts';
import { otlpMetric, otlpRequest } from './testing/otlp-points.ts';
import { inBatches, storeOf } from './testing/test-store.ts';

const metric = (name: string, label: string, length: number) =>
  otlpMetric(
    'gauge',
    name,
    Array.from({ length }, (_, i) => ({ timeMs: 1000, asInt: 1, attributes: { [label]: `${i}` } })),
  );
const groups = inBatches(otlpRequest({}, metric('a', 'pod', 600), metric('b', 'pod', 400), metric('z', 'user', 3000)));
const count = (seriesMax: number) =>
  countSeries(storeOf([...groups, ...groups]), { startMs: 0, endMs: 2000, seriesMax }, 1);

it('counts more series than a query may select', async () => {
  expect(await count(500)).toMatchObject({
    series: 4000,
    isCut: false,
    seriesCountByMetricName: [{ name: 'z', value: 3000 }],
    labelValueCountByLabelName: [{ name: 'user', value: 3000 }],
  });
  expect(await count(500)).toEqual(await count(1e6));
});

it('names the largest metric and its label from a sample of far more series', async () => {
  const counts = await count(100);
  expect(counts).toMatchObject({
    isCut: true,
    seriesCountByMetricName: [{ name: 'z' }],
    labelValueCountByLabelName: [{ name: 'user' }],
  });
  expect(Math.abs(counts.series - 4000)).toBeLessThan(1000);
});
