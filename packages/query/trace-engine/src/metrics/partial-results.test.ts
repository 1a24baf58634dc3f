import { expect, it, jest } from '@jest/globals';
import { type MetricsRange, parseMetricsQuery } from '@signaldb/traceql';
import { evaluateMetrics as referenceMetrics, seededRandom } from '@signaldb/traceql/reference';
import type { SpanGroup } from '../run/span-group.ts';
import { TracePlaces } from '../run/trace-places.ts';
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
const tenants = [{ groups: storeTraces(traces, { groups: 1, random }), places: new TracePlaces() }];
const [{ rows }] = tenants[0]!.groups as [SpanGroup];
const [derived, known] = [jest.spyOn(rows, 'derived'), jest.spyOn(rows, 'known')];

/** The partial results that were made or used since the last call. */
function partialResults(): unknown[] {
  const isPartial = (key: string | undefined) => key?.startsWith('partial result of');
  const made = derived.mock.results.filter((_, i) => isPartial(derived.mock.calls[i]![0])).map(({ value }) => value);
  const kept = known.mock.results
    .filter((_, i) => isPartial(known.mock.calls[i]![0]))
    .flatMap(({ value }) => value ?? []);
  for (const spy of [derived, known]) spy.mockClear();
  return [...made, ...(kept as { readonly value: unknown }[]).map(({ value }) => value)];
}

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
])('%s uses the partial results of row groups again for other times', async (q) => {
  const query = parseMetricsQuery(q);
  const ask = async (from: bigint, to: bigint) => {
    const range = { startNs: epochNs + from * minuteNs, endNs: epochNs + to * minuteNs, stepNs: minuteNs };
    const { series } = await evaluateDense({ query, tenants, range, seriesMax: 1000, exemplarsMax: 0 });
    const expected = referenceMetrics(query, traces, range);
    expect(series.map(({ labels }) => labels)).toEqual(expected.map(({ labels }) => labels));
    for (const [i, { samples }] of expected.entries())
      for (const [step, sample] of samples.entries())
        if (sample === undefined) expect(series[i]!.samples[step]).toBeUndefined();
        else expect(series[i]!.samples[step]).toBeCloseTo(sample, 9);
  };
  await ask(-1n, 6n);
  const made = partialResults();
  expect(made.length).toBeGreaterThan(0);
  expect(made).not.toContain(undefined);
  await ask(3n, 12n);
  const used = partialResults();
  expect(used.length).toBe(made.length);
  expect(used.every((partial, i) => partial === made[i])).toBe(true);
});

it('does not use the partial results for a single sample, which can begin between their steps', async () => {
  const query = parseMetricsQuery('{} | count_over_time()');
  const ask = async (range: MetricsRange) => {
    const { series } = await evaluateDense({ query, tenants, range, seriesMax: 1000, exemplarsMax: 0 });
    expect(series.map(({ samples }) => samples)).toEqual(referenceMetrics(query, traces, range).map((s) => s.samples));
  };
  await ask({ startNs: epochNs, endNs: epochNs + 5n * minuteNs, stepNs: minuteNs });
  for (const startNs of [epochNs, epochNs + minuteNs / 2n]) await ask({ startNs, endNs: startNs + minuteNs });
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
    const one = { groups, places: new TracePlaces() };
    const { series } = await evaluateDense({ query, tenants: [one], range, seriesMax: 5000, exemplarsMax: 0 });
    expect(series.length).toBeGreaterThan(40);
  } finally {
    globalThis.Float64Array = original;
  }
  expect(longest).toBeGreaterThan(0);
  expect(longest).toBeLessThan(16 * spans.length);
});
