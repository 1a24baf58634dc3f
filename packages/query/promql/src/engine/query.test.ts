import { describe, expect, it } from '@jest/globals';
import type { SampledSeries } from '../functions/range.ts';
import { parseQuery } from '../parse/parse.ts';
import { dependsOnRange } from '../parse/walk.ts';
import { MemorySource } from '../testing/memory-source.ts';
import { instantQuery, rangeQuery } from './query.ts';

/** Twenty series `load{pod}`, with a sample every 10 seconds for 100 seconds. */
function createSource(): MemorySource {
  const source = new MemorySource();
  for (let pod = 19; pod >= 0; pod--)
    for (let i = 0; i <= 10; i++) source.add(['__name__', 'load', 'pod', `${pod}`], i * 10_000, pod * i);
  return source;
}

const range = { startMs: 0, endMs: 100_000, stepMs: 10_000 };

describe('a query', () => {
  it.each([
    ['load', -299_999, 100_000],
    ['rate(load[1m] offset 10s)', -69_999, 90_000],
    ['rate(load[1m] @ 50)', -9_999, 50_000],
    ['max_over_time(rate(load[1m])[1m:45s])', -104_999, 90_000],
  ])('reads once, and only the times that %s needs', async (query, startMs, endMs) => {
    const source = createSource();
    await rangeQuery(query, range, { source });
    expect(source.selections).toMatchObject([{ startMs, endMs }]);
  });

  it('sorts a matrix by labels', async () => {
    const result = await rangeQuery('load{pod=~"1|2|10"}', range, { source: createSource() });
    expect(result).toMatchObject({
      series: ['1', '10', '2'].map((pod) => ({ labels: ['__name__', 'load', 'pod', pod] })),
    });
  });

  it.each([
    [
      'are equally long',
      [
        [0, 99],
        [0, 99],
      ],
    ],
    [
      'lie within the first',
      [
        [0, 99],
        [10, 60],
      ],
    ],
    [
      'begin earlier or end later',
      [
        [20, 59],
        [19, 59],
        [20, 80],
        [0, 99],
      ],
    ],
    [
      'fill a gap',
      [
        [0, 39],
        [60, 99],
        [30, 70],
        [0, 99],
      ],
    ],
  ])('adds up long series that %s', async (_, spans) => {
    const source = new MemorySource();
    const sums = new Array<number>(100).fill(0);
    // The cells of the two jobs alternate in memory.
    for (const [pod, [first, last]] of spans.entries())
      for (let step = first!; step <= last!; step++) {
        for (const job of ['a', 'b'])
          source.add(['__name__', 'load', 'job', job, 'pod', `${pod}`], 1000 * step, step + pod);
        sums[step]! += step + pod;
      }
    const steps = { startMs: 0, endMs: 99_000, stepMs: 1000 };
    const result = await rangeQuery('sum by (job) (load)', steps, { source, lookbackMs: 1000 });
    const values = Float64Array.from(sums);
    expect(result).toMatchObject({ series: [{ values }, { values }] });
  });

  it('reports an annotation once, with its position', async () => {
    const { infos } = await rangeQuery('sum(\n rate(load[1m]))', range, { source: createSource() });
    expect(infos).toEqual([expect.stringMatching(/might not be a counter.*"load" \(2:7\)$/)]);
  });

  it('reports at most ten warnings', async () => {
    const query = 'histogram_quantile(0.5, label_replace(load, "le", "x$1", "pod", "(.*)"))';
    const { warnings } = await instantQuery(query, 0, { source: createSource() });
    expect(warnings.slice(10)).toEqual(['more warning annotations omitted']);
  });

  it('evaluates a long chain of operators', async () => {
    const result = await instantQuery(`0${'+1'.repeat(1000)}`, 0, { source: new MemorySource() });
    expect(result).toMatchObject({ type: 'scalar', value: 1000 });
  });

  it.each([
    ['1', { endMs: -1 }, 'must not be before its start'],
    ['1', { stepMs: 0 }, 'the step must be positive'],
    ['1', { startMs: NaN }, 'the start must be a whole number'],
    ['1', { stepMs: 9 }, 'more than 11000 steps'],
    ['load[1m]', {}, 'a scalar or an instant vector'],
  ])('rejects %s with %j before it reads', async (query, change, reason) => {
    const source = createSource();
    const result = rangeQuery(query, { ...range, ...change }, { source });
    await expect(result).rejects.toMatchObject({ code: 'BAD_QUERY', message: expect.stringContaining(reason) });
    expect(source.selections).toEqual([]);
  });
});

it.each([
  ['rate(load[5m] @ 100)', false],
  ['load{path="/start(1)"} # range()', false],
  ['sum by (end) (rate(load[step()]))', false],
  ['time() - start()', true],
  ['topk(3, load @ end())', true],
  ['1 + -max_over_time(load[1h:] @ START ( ))', true],
  ['increase(load[range() / 2])', true],
  ['load offset (range # all of it\n())', true],
])('whether %j depends on the range is %p', (query, expected) => {
  expect(dependsOnRange(parseQuery(query, { stepMs: 1000, rangeMs: 60_000 }))).toBe(expected);
});

describe('limits', () => {
  const nestedJoins = `${'label_join('.repeat(9)}load${', "pod", "", "pod", "pod", "pod", "pod")'.repeat(9)}`;

  it.each([
    ['load + load', { seriesMax: 39 }, 'more than 39 series'],
    ['load', { samplesMax: 200 }, 'more than 200 samples'],
    ['count_over_time(sum(nothing)[100y:1ms])', {}, 'more than 50000000 samples'],
    [nestedJoins, {}, 'a computed label is longer'],
  ])('stop %s', async (query, limits, reason) => {
    const result = rangeQuery(query, range, { source: createSource(), limits });
    await expect(result).rejects.toMatchObject({ code: 'LIMIT', message: expect.stringContaining(reason) });
  });

  it('do not count operands that are no longer needed', async () => {
    const options = { source: createSource(), limits: { samplesMax: 300 } };
    const result = await rangeQuery('sum(load) + sum(load) + sum(load)', range, options);
    expect(result).toMatchObject({ series: [{ values: Float64Array.from({ length: 11 }, (_, i) => 570 * i) }] });
  });
});

describe('a long computation on one series', () => {
  const query = 'min_over_time(vector(time())[2000s:1s])';
  const seconds = { startMs: 0, endMs: 999_000, stepMs: 1000 };

  it('pauses, and gives every step', async () => {
    let pauses = 0;
    const pause = async () => {
      pauses++;
    };
    const result = await rangeQuery(query, seconds, { source: new MemorySource(), pause });
    expect(pauses).toBeGreaterThan(1);
    expect(result).toMatchObject({ series: [{ values: Float64Array.from({ length: 1000 }, (_, i) => i - 1999) }] });
  });

  it('stops when its signal is aborted', async () => {
    const controller = new AbortController();
    const pause = async () => controller.abort(new Error('too slow'));
    const options = { source: new MemorySource(), pause, signal: controller.signal };
    await expect(rangeQuery(query, seconds, options)).rejects.toThrow('too slow');
  });
});

describe('an aggregation', () => {
  it.each(['sum', 'avg', 'min', 'max', 'count', 'group'])(
    '%s holds only its groups, not its series',
    async (operator) => {
      const source = createSource();
      const limits = { samplesMax: 150 };
      // The multiplication makes the evaluator compute all series first.
      const whole = `${operator} by (__name__) (rate(load[1m]) * 1)`;
      await expect(rangeQuery(whole, range, { source, limits })).rejects.toMatchObject({ limit: 'samplesMax' });
      const { series } = (await rangeQuery(whole, range, { source })) as { series: readonly SampledSeries[] };
      const folded = await rangeQuery(`${operator} by (__name__) (rate(load[1m]))`, range, { source, limits });
      expect(folded).toMatchObject({ series: [{ labels: [], values: series[0]!.values }] });
    },
  );

  it.each(['quantile(0.5, load)', 'topk(1, load)', 'stddev(load)'])('%s pauses between its steps', async (query) => {
    let pauses = 0;
    const pause = async () => void pauses++;
    await rangeQuery(query, { ...range, stepMs: 10 }, { source: createSource(), pause });
    // Reading the series alone is too little work for a pause.
    expect(pauses).toBeGreaterThan(0);
  });
});

describe('short-lived and sparse series', () => {
  const minuteMs = 60_000;
  const week = { startMs: 0, endMs: 10_080 * minuteMs, stepMs: minuteMs };
  // A hundred pods that live for three minutes, once on the first day and once on the last. All steps of all would be a
  // million samples.
  const source = new MemorySource();
  for (let pod = 0; pod < 100; pod++) {
    for (const minute of [0, 1, 2, 9000, 9001, 9002].map((first) => first + 10 * pod)) {
      source.add(['__name__', 'jobs_total', 'pod', `${pod}`], minute * minuteMs, minute);
      source.add(['__name__', 'wait_bucket', 'le', '+Inf', 'pod', `${pod}`], minute * minuteMs, minute + 1);
    }
  }

  it.each([
    ['jobs_total', 100, 1400],
    ['count(jobs_total >= 0)', 1, 1400],
    ['avg by (pod) (jobs_total)', 100, 1400],
    ['sum by (pod) (rate(jobs_total[2m]))', 100, 400],
    ['stddev by (pod) (-jobs_total)', 100, 1400],
    ['quantile by (pod) (0.5, abs(jobs_total))', 100, 1400],
    ['topk(1, jobs_total)', 100, 1400],
    ['count_values("minute", jobs_total)', 600, 1400],
    ['jobs_total / on (pod) wait_bucket', 100, 1400],
    ['jobs_total * on () group_left (le) wait_bucket', 100, 1400],
    ['jobs_total or wait_bucket unless jobs_total', 200, 2800],
    ['label_replace(jobs_total, "pod", "", "", "")', 1, 1400],
    ['histogram_fraction(0, 1, wait_bucket)', 100, 1400],
    ['max_over_time(jobs_total[2m:1m])', 100, 1600],
  ])('take memory for their samples in %s', async (query, seriesCount, sampleCount) => {
    const result = await rangeQuery(query, week, { source, limits: { samplesMax: 60_000 } });
    const { series } = result as { series: readonly SampledSeries[] };
    const samples = series.reduce((sum, { values }) => sum + values.length, 0);
    expect([series.length, samples]).toEqual([seriesCount, sampleCount]);
  });
});
