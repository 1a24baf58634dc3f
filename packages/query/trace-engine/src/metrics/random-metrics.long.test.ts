import { expect, it } from '@jest/globals';
import { keyOfLabels, parseMetricsQuery, type Series } from '@signaldb/traceql';
import {
  quantileErrorMax,
  RandomQueries,
  randomTrace,
  evaluateMetrics as referenceMetrics,
  seededRandom,
} from '@signaldb/traceql/reference';
import { TraceLimit } from '../run/trace-limit.ts';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { storeTraces } from '../testing/store-traces.ts';

const seed = Number(process.env.SEED ?? 1);
const rounds = Number(process.env.ROUNDS ?? 3);
const startNs = 1_700_000_000_000_000_000n;
const range = { startNs, endNs: startNs + 600_000_000_000n, stepNs: 60_000_000_000n };

it('agrees with the reference interpreter on random queries over random traces', async () => {
  const random = seededRandom(seed);
  const queries = new RandomQueries(random);
  let found = 0;
  for (let round = 0; round < rounds; round++) {
    const parts = [40, random(20)].map((length) => Array.from({ length }, () => randomTrace(random)));
    // The second tenant also has a trace of the first one, or another trace with its id.
    parts[1]!.push({ ...(random(2) === 0 ? parts[0]![0]! : randomTrace(random)), traceId: parts[0]![0]!.traceId });
    const traces = parts.flat();
    // As if they were large, so that traces are collected from one group after the other.
    const bytes = 2 ** 30;
    const tenants = parts.map((own) => ({
      groups: storeTraces(own, { groups: 1 + random(5), random }).map((group) => ({ ...group, bytes })),
      // No trace exceeds it, so it must not change the answer.
      traceLimit: new TraceLimit({ bytesMax: 1e6 }),
    }));
    for (let i = 0; i < 100; i++) {
      const plain = queries.metrics();
      const text = i % 3 === 0 && !/compare|with\(/.test(plain) ? `${plain} with(time="end")` : plain;
      // What is done with quantiles afterwards can make their error greater.
      if (text.includes('quantile') && /\) [-+*/<>=!]/.test(text)) continue;
      const query = parseMetricsQuery(text);
      const expected = referenceMetrics(query, traces, range);
      const { series } = await evaluateDense({ query, tenants, range, seriesMax: 1e5, exemplarsMax: 0 });
      expect([seed, text, series.map(keyOf)]).toEqual([seed, text, expected.map(keyOf)]);
      expect([seed, text, expected.filter((one, k) => !isNear(one, series[k]!)).map(keyOf)]).toEqual([seed, text, []]);
      found += expected.length;
    }
  }
  expect(found).toBeGreaterThan(100);
});

const keyOf = ({ labels }: Series): string => keyOfLabels(labels);

/** Whether two series have the same samples, but for the error that quantiles may have. */
function isNear(expected: Series, found: Series): boolean {
  return expected.samples.every((sample, step) => {
    const other = found.samples[step];
    if (sample === undefined || other === undefined) return sample === other;
    return Math.abs(sample - other) <= quantileErrorMax * Math.abs(sample) + 1e-9;
  });
}
