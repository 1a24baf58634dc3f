import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { boundedMatches, compilePattern, SlowPatternError } from '@signaldb/query-kit/patterns';
import { parseMetricsQuery } from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { epochNs, plainSpan } from '../testing/plain-span.ts';
import { storeTraces } from '../testing/store-traces.ts';

/** An expression that takes some time for each character, by a clock of its own. */
function slowPattern(msPerCharacter: number) {
  const lengths: number[] = [];
  let nowMs = 0;
  const matches = (value: string): boolean => {
    lengths.push(value.length);
    nowMs += value.length * msPerCharacter;
    return value.endsWith('x');
  };
  return { lengths, matches: boundedMatches(matches, { nowMs: () => nowMs, cpuMs: () => nowMs }) };
}

describe('a regular expression', () => {
  it('matches long and short values', () => {
    const { matches } = compilePattern('(a|b)+x');
    expect(['abx', `${'ab'.repeat(10_000)}x`, 'ab', 'x'].map(matches)).toEqual([true, true, false, false]);
  });

  it('may take long for many values', () => {
    const { matches, lengths } = slowPattern(0.001);
    for (let i = 0; i < 10_000; i++) matches('a'.repeat(999));
    expect(lengths).toHaveLength(10_000);
  });

  it('is ended if it takes long for few values', () => {
    const { matches, lengths } = slowPattern(0.2);
    expect(() => {
      for (let i = 0; i < 10_000; i++) matches('a'.repeat(100));
    }).toThrow(SlowPatternError);
    expect(lengths.length).toBeLessThan(200);
  });

  it('may take long if its thread waits for a processor', () => {
    let nowMs = 0;
    const matches = boundedMatches(() => true, { nowMs: () => (nowMs += 2000), cpuMs: () => nowMs / 1e6 });
    expect(Array.from({ length: 10 }, () => matches('GET'))).not.toContain(false);
  });

  it('isn’t applied to a whole long value if it takes long for a part', () => {
    const { matches, lengths } = slowPattern(0.2);
    expect(() => matches('a'.repeat(1_000_000))).toThrow(SlowPatternError);
    expect(lengths).toEqual([1000, 4000, 16_000, 16_000]);
  });
});

describe('the limit of time', () => {
  afterEach(() => {
    jest.restoreAllMocks();
  });

  it.each(['{ name =~ "(wor|k)+" } | rate()', '{ (name =~ "(wor|k)+") = true } | rate()'])(
    'applies to all row groups of %s together',
    async (q) => {
      const traces = Array.from({ length: 10 }, (_, i) => ({ traceId: `${i}`.repeat(32), spans: [plainSpan(i + 1)] }));
      const groups = traces.flatMap((trace) => storeTraces([trace], { groups: 1, random: seededRandom(1) }));
      let nowMs = 0;
      jest.spyOn(performance, 'now').mockImplementation(() => (nowMs += 300));
      jest.spyOn(process, 'threadCpuUsage').mockImplementation(() => ({ user: performance.now() * 1000, system: 0 }));
      const answer = evaluateDense({
        query: parseMetricsQuery(q),
        tenants: [{ groups }],
        range: { startNs: epochNs, endNs: epochNs + 1000n },
        seriesMax: 10,
        exemplarsMax: 0,
      });
      await expect(answer).rejects.toThrow(SlowPatternError);
    },
  );
});

describe.each([
  '{ name =~ "(ab)+[0-4]" } | count_over_time()',
  '{ rootName =~ "(ab)+[0-4]" } | count_over_time()',
  '{ (name =~ "(ab)+[0-4]") = true } | count_over_time()',
  '{} | compare({ name =~ "(ab)+[0-4]" })',
])('a slow expression in %s', (q) => {
  afterEach(() => {
    jest.restoreAllMocks();
  });

  function evaluate(signal?: AbortSignal) {
    const traces = Array.from({ length: 60 }, (_, i) => ({
      traceId: `${i + 10}`.repeat(16),
      spans: [plainSpan(i + 1, { name: `${'ab'.repeat(i + 1)}${i % 10}` })],
    }));
    const tenants = [{ groups: storeTraces(traces, { groups: 1, random: seededRandom(1) }) }];
    const range = { startNs: epochNs, endNs: epochNs + 1000n };
    return evaluateDense({ query: parseMetricsQuery(q), tenants, range, seriesMax: 10, exemplarsMax: 0, signal });
  }

  /** The date is read after each match, which then seems to have taken 30 ms. */
  function slowDown(onMatch = () => {}) {
    let nowMs = performance.now();
    jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
    return jest.spyOn(Date, 'now').mockImplementation(() => {
      onMatch();
      nowMs += 30;
      return nowMs;
    });
  }

  it('has the same result with pauses', async () => {
    const { series } = await evaluate();
    const clock = slowDown();
    expect((await evaluate()).series).toEqual(series);
    expect(clock.mock.calls.length).toBeGreaterThan(60);
  });

  it('can be cancelled within a row group', async () => {
    const cancel = new AbortController();
    const answer = evaluate(cancel.signal);
    const clock = slowDown(() => {
      setImmediate(() => cancel.abort(new Error('cancelled')));
      // The scheduler has the real clock, and runs several short slices before the event loop turns.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
    });
    await expect(answer).rejects.toThrow('cancelled');
    expect(clock.mock.calls.length).toBeLessThan(20);
  });
});
