import { expect, it, jest } from '@jest/globals';
import { PartialResults } from '@signaldb/query-kit/partial-results';
import { Cache } from '@signaldb/runtime/cache';
import { type MetricsRange, parseMetricsQuery, timeSteps } from '@signaldb/traceql';
import { evaluateMetrics as referenceMetrics, seededRandom } from '@signaldb/traceql/reference';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { epochNs, plainSpan, spanIdOf } from '../testing/plain-span.ts';
import { storeTraces } from '../testing/store-traces.ts';

const random = seededRandom(1);
const minuteNs = 60_000_000_000n;
const traces = Array.from({ length: 400 }, (_, trace) => ({
  traceId: (trace + 1).toString(16).padStart(32, '0'),
  spans: Array.from({ length: 8 }, (_, i) =>
    plainSpan(trace * 8 + i + 1, {
      ...(i > 0 && { parentSpanId: spanIdOf(trace * 8 + i) }),
      name: `n${random(3)}`,
      startNs: epochNs + (minuteNs * BigInt(random(1000))) / 100n,
      durationNs: BigInt(1 + random(5000)),
      attributes: random(2) === 0 ? { size: BigInt(random(100)) } : {},
    }),
  ),
}));
const tenants = [{ groups: storeTraces(traces, { groups: 1, random }) }];
const cache = { results: new PartialResults(new Cache({ bytesMax: 1 << 26 })), scope: '' };
const read = jest.spyOn(tenants[0]!.groups[0]!.rows, 'read');

it.each([
  '{} | rate()',
  '{ name != "n0" } | count_over_time() by(name)',
  '{} | min_over_time(span.size) by(name)',
  '{ duration > 100ns } | max_over_time(duration)',
  '{} | sum_over_time(span.size)',
  '{} | avg_over_time(duration) by(name)',
  '{} | histogram_over_time(span.size)',
  '{} | quantile_over_time(duration, 0, .5, .99, 1) by(name)',
  '{ name = "n1" } >> { name = "n2" } | rate()',
])('%s joins kept steps with new ones, which come from the partial results of row groups', async (q) => {
  const query = parseMetricsQuery(q);
  const ask = async (from: bigint, to: bigint) => {
    const range = { startNs: epochNs + from * minuteNs, endNs: epochNs + to * minuteNs, stepNs: minuteNs };
    const { series } = await evaluateDense({ query, tenants, range, cache, seriesMax: 1000, exemplarsMax: 0 });
    const expected = referenceMetrics(query, traces, range);
    expect(series.map(({ labels }) => labels)).toEqual(expected.map(({ labels }) => labels));
    for (const [i, { samples }] of expected.entries())
      for (const [step, sample] of samples.entries())
        if (sample === undefined) expect(series[i]!.samples[step]).toBeUndefined();
        else expect(series[i]!.samples[step]).toBeCloseTo(sample, 9);
  };
  await ask(-1n, 6n);
  read.mockClear();
  for (const from of [0n, 3n, -5n, 9n, 11n]) await ask(from, from + 7n);
  if (!q.includes('>>')) expect(read).not.toHaveBeenCalled();
});

it('does not use the partial results for a single sample, which can begin between their steps', async () => {
  const query = parseMetricsQuery('{} | count_over_time()');
  const ask = async (range: MetricsRange) => {
    const { series } = await evaluateDense({ query, tenants, range, cache, seriesMax: 1000, exemplarsMax: 0 });
    expect(series.map(({ samples }) => samples)).toEqual(referenceMetrics(query, traces, range).map((s) => s.samples));
  };
  await ask({ startNs: epochNs, endNs: epochNs + 5n * minuteNs, stepNs: minuteNs });
  for (const startNs of [epochNs, epochNs + minuteNs / 2n]) await ask({ startNs, endNs: startNs + minuteNs });
});

it.each([
  ['{} | count_over_time() by(span.size)', 1000],
  ['{} | count_over_time() by(span.size)', 90],
  ['{} | quantile_over_time(duration, .5) by(name)', 2],
  ['{ name = "n1" } >> {} | histogram_over_time(duration)', 1000],
])('%s with up to %d series is never stale while rows come and go', async (q, seriesMax) => {
  const groups = storeTraces(traces.slice(0, 100), { groups: 4, random }).map((one, i) => ({
    ...one,
    key: `${q} ${i}`,
  }));
  for (const [i, present] of ['01', '012', '012', '12', '123', '3'].entries()) {
    const range = {
      startNs: epochNs + BigInt(i) * minuteNs,
      endNs: epochNs + BigInt(i + 3) * minuteNs,
      stepNs: minuteNs,
    };
    const own = [{ groups: [...present].map((digit) => groups[Number(digit)]!) }];
    const options = { query: parseMetricsQuery(q), tenants: own, range, seriesMax, exemplarsMax: 0 };
    expect(await evaluateDense({ ...options, cache })).toEqual(await evaluateDense(options));
  }
});

it('keeps the exemplars of kept steps, up to their limit', async () => {
  const query = parseMetricsQuery('{} | max_over_time(duration) by(name)');
  for (const from of [0n, 1n, 2n, 3n]) {
    const range = { startNs: epochNs + from * minuteNs, endNs: epochNs + (from + 6n) * minuteNs, stepNs: minuteNs };
    for (const { exemplars } of (await evaluateDense({ query, tenants, range, cache, seriesMax: 9, exemplarsMax: 3 }))
      .series) {
      expect(exemplars).toHaveLength(3);
      expect(exemplars.filter(({ startNs }) => startNs <= timeSteps(range).first - minuteNs)).toEqual([]);
    }
  }
});

it('takes no memory for every step of every series if there are many of both', async () => {
  const spans = Array.from({ length: 3200 }, (_, i) =>
    plainSpan(i + 1, { startNs: epochNs + (BigInt(i) * minuteNs) / 20n, attributes: { number: BigInt(i) } }),
  );
  const groups = storeTraces([{ traceId: 'a'.repeat(32), spans }], { groups: 1, random });
  const range = { startNs: epochNs, endNs: epochNs + 2n * minuteNs, stepNs: minuteNs };
  const query = parseMetricsQuery('{} | rate() by(span.number)');
  const { Float64Array: original } = globalThis;
  let longest = 0;
  globalThis.Float64Array = new Proxy(original, {
    construct(target, args, newTarget) {
      const array = Reflect.construct(target, args, newTarget);
      longest = Math.max(longest, array.length);
      return array;
    },
  });
  try {
    const one = { groups };
    const { series } = await evaluateDense({ query, tenants: [one], range, seriesMax: 5000, exemplarsMax: 0 });
    expect(series.length).toBeGreaterThan(40);
  } finally {
    globalThis.Float64Array = original;
  }
  expect(longest).toBeGreaterThan(0);
  expect(longest).toBeLessThan(16 * spans.length);
});
