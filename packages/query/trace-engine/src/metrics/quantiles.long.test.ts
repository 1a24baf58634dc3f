import { expect, it } from '@jest/globals';
import { parseMetricsQuery } from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { epochNs, plainSpan } from '../testing/plain-span.ts';
import { storeTraces } from '../testing/store-traces.ts';

const random = seededRandom(1);
const minuteNs = 60_000_000_000n;

it('finds quantiles of arrays with more than a million numbers in a row group', async () => {
  const numbers = Array.from({ length: 1100 }, (_, i) => BigInt(i % 100));
  const parts = ['a', 'b', 'c', 'd'].map((digit, part) => ({
    traceId: digit.repeat(32),
    spans: Array.from({ length: 250 }, (_, i) => plainSpan(part * 250 + i + 1, { attributes: { numbers } })),
  }));
  const groups = storeTraces(parts, { groups: 1, random });
  const range = { startNs: epochNs, endNs: epochNs + minuteNs, stepNs: minuteNs };
  const query = parseMetricsQuery('{} | quantile_over_time(span.numbers, .5)');
  const one = { groups };
  const { series } = await evaluateDense({ query, tenants: [one], range, seriesMax: 10, exemplarsMax: 0 });
  expect(series.flatMap(({ samples }) => samples.filter((sample) => sample !== undefined))).toEqual([49]);
});
