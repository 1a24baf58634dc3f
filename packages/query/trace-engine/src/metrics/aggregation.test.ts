import { describe, expect, it } from '@jest/globals';
import { parseMetricsQuery } from '@signaldb/traceql';
import { type PlainSpan, seededRandom, showSeries } from '@signaldb/traceql/reference';
import type { MetricsOptions } from '../evaluate-metrics.ts';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { epochNs, plainSpan, spanIdOf } from '../testing/plain-span.ts';
import { storeTraces } from '../testing/store-traces.ts';

const seriesOf = async (...query: Parameters<typeof evaluate>) => (await evaluate(...query)).series;

function evaluate(spans: readonly PlainSpan[], q: string, options: Partial<MetricsOptions> = {}) {
  return evaluateDense({
    query: parseMetricsQuery(q),
    tenants: [
      {
        groups: storeTraces([{ traceId: 'a'.repeat(32), spans }], { groups: 1, random: seededRandom(1) }),
      },
    ],
    range: { startNs: epochNs - 1n, endNs: epochNs + 1_000_000n },
    seriesMax: 100_000,
    exemplarsMax: 0,
    ...options,
  });
}

it('tells groups apart by many fields that have many values', async () => {
  const attributesOf = (abcd: number, e: number) => ({
    ...Object.fromEntries(['a', 'b', 'c', 'd'].map((name) => [name, BigInt(abcd)])),
    e: BigInt(e),
  });
  const spans = Array.from({ length: 3000 }, (_, i) => plainSpan(i + 1, { attributes: attributesOf(i, i) }));
  const others = [0, 1, 2].map((e) => plainSpan(4000 + e, { name: 'other', attributes: attributesOf(2999, e) }));
  const series = await seriesOf([...spans, ...others], '{ name = "other" } | count_over_time() by(.a, .b, .c, .d, .e)');
  expect(showSeries(series)).toEqual([0, 1, 2].map((e) => `{.a=2999, .b=2999, .c=2999, .d=2999, .e=${e}} 1`));
});

it('groups by an empty text if no span in a row group has one', async () => {
  const series = await seriesOf([plainSpan(1)], '{} | count_over_time() by(statusMessage, instrumentation:name)');
  expect(series.map(({ labels }) => labels.map(([, value]) => value))).toEqual([['', '']]);
});

describe('exemplars', () => {
  // Every tenth of the time has one long span.
  const spans = Array.from({ length: 1000 }, (_, i) =>
    plainSpan(i + 1, { durationNs: i % 100 === 49 ? 9_999n - BigInt(i) : 100n }),
  );
  const range = { startNs: epochNs, endNs: epochNs + 1000n, stepNs: 100n };

  it('are the longest spans, and spread over the range of times', async () => {
    const [series] = await seriesOf(spans, '{} | count_over_time()', { range, exemplarsMax: 5 });
    const expected = [50, 250, 450, 650, 850].map((number) => ({
      traceId: 'a'.repeat(32),
      spanId: spanIdOf(number),
      startNs: epochNs + BigInt(number),
      value: 100,
    }));
    expect(series!.exemplars).toEqual(expected);
  });

  it('belong to the bucket that counts them', async () => {
    const series = await seriesOf(spans, '{} | histogram_over_time(duration)', { range, exemplarsMax: 5 });
    expect(series.map(({ exemplars }) => exemplars.length).toSorted()).toEqual([0, 5]);
  });
});

describe('a query that gives too many series gets the first ones', () => {
  const spans = Array.from({ length: 60 }, (_, i) =>
    plainSpan(i + 1, { name: `n${i % 10}`, durationNs: 2n ** BigInt(i % 6) }),
  );

  it.each([
    ['{} | rate() by(name)', 10],
    ['{} | histogram_over_time(duration)', 6],
    ['{} | histogram_over_time(duration) by(name)', 30],
    ['{} | quantile_over_time(duration, .5, .9) by(name)', 20],
  ])('%s gives %i', async (q, count) => {
    const { series, isCut } = await evaluate(spans, q, { seriesMax: count, exemplarsMax: 1 });
    expect([series.length, isCut]).toEqual([count, false]);
    for (const seriesMax of [1, 4, count - 1]) {
      const cut = { series: series.slice(0, seriesMax), isCut: true };
      expect(await evaluate(spans, q, { seriesMax, exemplarsMax: 1 })).toMatchObject(cut);
    }
  });

  it.each(['{} | count_over_time() by(name) | topk(3)', '{} | count_over_time() by(duration) > 9 | topk(3)'])(
    'unless %s leaves out the others',
    async (q) => {
      const { series, isCut } = await evaluate(spans, q, { seriesMax: 3 });
      expect([series.length, isCut]).toEqual([3, false]);
      expect(await evaluate(spans, q, { seriesMax: 2 })).toMatchObject({ series: series.slice(0, 2), isCut: true });
    },
  );

  it('with many samples there may be fewer', async () => {
    const range = { startNs: epochNs, endNs: epochNs + 1_000_000n, stepNs: 4n };
    const byName = await evaluate(spans, '{} | rate() by(name)', { range });
    expect([byName.series.length, byName.isCut]).toEqual([8, true]);
    const compared = await evaluate(spans, '{} | compare({})', { range });
    expect([compared.series.length <= 8, compared.isCut]).toEqual([true, true]);
    expect(await seriesOf(spans, '{} | rate()', { range })).toHaveLength(1);
  });
});
