import { expect, it } from '@jest/globals';
import { parseMetricsQuery } from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import { evaluateDense } from './testing/dense-metrics.ts';
import { epochNs, plainSpan } from './testing/plain-span.ts';
import { storeTraces } from './testing/store-traces.ts';

const minuteNs = 60_000_000_000n;
const endNs = epochNs + 990n * minuteNs;
/** The minutes between each span and the end of the range, which is five minutes long. */
const ages = [-1n, 1n, 6n, 100n, 304n, 306n];
const spans = ages.map((age, i) => plainSpan(i + 1, { startNs: endNs - age * minuteNs, attributes: { age } }));
const groups = storeTraces([{ traceId: 'a'.repeat(32), spans }], { groups: 2, random: seededRandom(1) });

async function valuesOf(q: string, own = groups): Promise<string[]> {
  const { series } = await evaluateDense({
    query: parseMetricsQuery(q),
    tenants: [{ groups: own }],
    range: { startNs: endNs - 5n * minuteNs, endNs },
    seriesMax: 10,
    exemplarsMax: 1,
  });
  return series.map(({ labels, samples }) => `${labels[0]?.[1] ?? 'all'}: ${samples}`).sort();
}

it.each([
  ['{} | count_over_time() by(span.age)', ['1: 1']],
  ['{} | count_over_time() by(span.age) with(lookback=2m)', ['1: 1', '6: 0']],
  ['{} | count_over_time() by(span.age) with(lookback=5h)', ['100: 0', '1: 1', '304: 0', '6: 0']],
  ['{ span.age < 200 } | rate() by(span.age) < 0.001 with(lookback=5h)', ['100: 0', '6: 0']],
  ['{} | max_over_time(span.age) by(span.age) with(lookback=5h)', ['1: 1']],
])('%s', async (q, expected) => expect(await valuesOf(q)).toEqual(expected));

it('counts 0 for a tenant without spans', async () => {
  expect(await valuesOf('{} | rate() < 1 with(lookback=1h)', [])).toEqual(['all: 0']);
});

it.each(['5', '"1h"', '0s', '745h'])('rejects the lookback %s', (value) => {
  expect(() => parseMetricsQuery(`{} | rate() with(lookback=${value})`)).toThrow('lookback is a duration');
});
