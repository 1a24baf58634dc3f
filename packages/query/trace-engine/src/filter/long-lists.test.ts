import { expect, test } from '@jest/globals';
import { parseMetricsQuery } from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import { evaluateMetrics } from '../evaluate-metrics.ts';
import { epochNs, plainSpan } from '../testing/plain-span.ts';
import { storeTraces } from '../testing/store-traces.ts';

const values = [7n, 7, 7.5, 5000n, '7', '5000', true];
const spans = values.map((value, i) => plainSpan(i + 1, { attributes: { a: value } }));

test.each([
  ['.a = N', '||'],
  ['.a != N', '&&'],
  ['.a = "N"', '||'],
  ['.a != "N"', '&&'],
])('a thousand conditions %s joined by %s', async (item, operator) => {
  const list = Array.from({ length: 1000 }, (_, i) => item.replace('N', String(i))).join(` ${operator} `);
  const groups = storeTraces([{ traceId: '1'.repeat(32), spans }], { groups: 1, random: seededRandom(1) });
  const evaluate = (filter: string) =>
    evaluateMetrics({
      query: parseMetricsQuery(`{ ${filter} } | count_over_time()`),
      tenants: [{ groups }],
      range: { startNs: epochNs - 1n, endNs: epochNs + 10n ** 12n },
      seriesMax: 10,
      exemplarsMax: 0,
    });
  const { series } = await evaluate(item.replace('N', '7'));
  expect(series).toHaveLength(1);
  expect((await evaluate(list)).series).toEqual(series);
});
