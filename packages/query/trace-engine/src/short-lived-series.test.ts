import { expect, it } from '@jest/globals';
import { parseMetricsQuery, samplesMax } from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import { evaluateMetrics } from './evaluate-metrics.ts';
import { epochNs, plainSpan } from './testing/plain-span.ts';
import { storeTraces } from './testing/store-traces.ts';

// Pod i has two spans in step 5i and one in the next. Series × steps would be five times `samplesMax`.
const pods = 1000;
const stepNs = 1_000_000_000n;
const steps = 10_500;
const spans = Array.from({ length: 3 * pods }, (_, i) => {
  const pod = Math.floor(i / 3);
  const step = 5 * pod + (i % 3 === 2 ? 1 : 0);
  return plainSpan(i + 1, { startNs: epochNs + BigInt(step) * stepNs, attributes: { pod: BigInt(pod), n: 3n } });
});
const groups = storeTraces([{ traceId: 'a'.repeat(32), spans }], { groups: 2, random: seededRandom(1) });
const range = { startNs: epochNs, endNs: epochNs + BigInt(steps - 1) * stepNs, stepNs };

function evaluate(q: string) {
  const tenants = [{ groups }];
  return evaluateMetrics({ query: parseMetricsQuery(q), tenants, range, seriesMax: pods, exemplarsMax: 1 });
}

it.each([
  ['{} | sum_over_time(span.n) by(span.pod)', [6, 3]],
  ['{} | max_over_time(span.n) by(span.pod)', [3, 3]],
  ['{} | quantile_over_time(span.n, .9) by(span.pod)', [3, 3]],
  ['{} | rate() by(span.pod) > 0', [2, 1]],
  ['{} | histogram_over_time(span.n) by(span.pod) > 1', [2]],
  ['{} | avg_over_time(span.n) by(span.pod) | topk(1)', [3, 3]],
])('%s returns all short-lived series, with memory for their samples only', async (q, samples) => {
  const { series, isCut } = await evaluate(q);
  expect([series.length, isCut]).toEqual([pods, false]);
  const found = series.map(({ labels, samples: own }) => [labels[0]![1], own.extent.from, own.toArray(own.extent)]);
  expect(found).toEqual(series.map(({ labels }) => [labels[0]![1], 5 * Number(labels[0]![1]), samples]));
  expect(Math.max(...series.map((one) => one.samples.ends.length))).toBeLessThanOrEqual(4);
});

it('returns as many counts as fit into a result, because they have a 0 at each step', async () => {
  const { series, isCut } = await evaluate('{} | rate() by(span.pod)');
  expect([series.length, isCut]).toEqual([Math.floor(samplesMax / steps), true]);
});
