import { expect, it } from '@jest/globals';
import { noBuckets } from '../histogram/histogram.ts';
import { MemorySource } from '../testing/memory-source.ts';
import { instantQuery, type QueryResult, rangeQuery } from './query.ts';
import type { SeriesSource } from './source.ts';

const [minuteMs, hourMs] = [60_000, 3_600_000];
const range = { startMs: 0, endMs: 4 * hourMs, stepMs: 2 * minuteMs };

/** 30 pods run all the time, with resets and gaps. Each `job` lives for ten minutes. */
const stored = new MemorySource();
for (let minute = 0; minute <= 240; minute += 2) {
  for (let pod = 0; pod < 30; pod++) {
    if ((minute + 7 * pod) % 60 < 8) continue;
    const labels = ['__name__', 'load', 'ns', `n${pod % 3}`, 'pod', `p${pod}`];
    stored.add(labels, minute * minuteMs, ((minute * (pod + 1)) % 97) + pod / 64);
  }
  stored.add(['__name__', 'job', 'id', `${Math.floor(minute / 10)}`], minute * minuteMs, minute);
  for (let pod = 0; pod < 2; pod++) {
    const histogram = {
      hint: 'gauge',
      schema: 0,
      zeroThreshold: 0,
      zeroCount: minute,
      count: minute,
      sum: pod,
    } as const;
    const buckets = { positive: noBuckets, negative: noBuckets, bounds: undefined };
    stored.add(['__name__', 'sizes', 'pod', `p${pod}`], minute * minuteMs, { ...histogram, ...buckets });
  }
}

/** Like an index, it leaves out the series without samples in the range. */
const source: SeriesSource = {
  async *select(selection) {
    for await (const batch of stored.select(selection)) yield batch.filter(({ values }) => values.length > 0);
  },
};

const rounded = (result: QueryResult) => ({
  ...result,
  series: ('series' in result ? result.series : [])
    .map((one) => ({ ...one, values: Array.from(one.values, (value) => value.toPrecision(11)) }))
    .sort((a, b) => String(a.labels).localeCompare(String(b.labels))),
});

const ask = (query: string, isInstant: boolean, options = {}) =>
  isInstant
    ? instantQuery(query, range.endMs, { source, ...options })
    : rangeQuery(query, range, { source, ...options });

const [samples, series] = [{ samplesMax: 1200 }, { seriesMax: 12 }];

it.each<[string, boolean, object]>([
  ['sum by (ns) (max by (ns, pod) (load{pod=~"p1.*"} or load))', false, samples],
  ['topk(2, load)', false, { samplesMax: 2000 }],
  ['sum(load * time()) / scalar(count(load @ end()))', false, samples],
  ['scalar(sum(load + 1))', false, samples],
  ['histogram_count(sum(sizes * 2))', false, { samplesMax: 4000 }],
  ['sum(label_replace(load, "a", "$1$1", "pod", "(.*)"))', false, samples],
  ['sum(job + 1)', false, series],
  ['sum(job + 1) + start()', false, series],
  ['quantile_over_time(0.5, sum by (ns) (load + 1)[4h:2m])', true, samples],
  ['max_over_time(sum(job + 1)[4h:2m])', true, series],
  ['sum(rate(load[4h:30s] @ end()))', false, { samplesMax: 5000 }],
  ...['avg_over_time', 'rate', 'irate', 'last_over_time', 'count_over_time'].flatMap(
    (name): [string, boolean, object][] => [
      [`${name}(load[4h:2m] offset 3m)`, true, samples],
      [`sum(${name}((load + 1)[20m:1m]))`, false, { samplesMax: 3000 }],
    ],
  ),
])('%s (instant: %p) has the same result in parts, with %j', async (query, isInstant, limits) => {
  await expect(ask(query, isInstant, { limits })).rejects.toMatchObject({ limit: Object.keys(limits)[0] });
  const whole = rounded(await ask(query, isInstant));
  expect(whole.series).not.toEqual([]);
  expect(rounded(await ask(query, isInstant, { limits, dividesSteps: true }))).toEqual(whole);
});

it.each<[string, boolean, object]>([
  ['load', false, samples],
  ['sum(load + 1)', false, { samplesMax: 20 }],
  ['job', false, series],
  ['sum(load + 1)', false, series],
  ['quantile_over_time(0.5, load[4h:2m])', true, samples],
  ['sum_over_time(sizes[4h:2m])', true, samples],
  ['count_over_time(sum(nothing)[100y:1ms])', false, samples],
])('%s (instant: %p) fails, because its result or one step exceeds %j', async (query, isInstant, limits) => {
  await expect(ask(query, isInstant, { limits, dividesSteps: true })).rejects.toMatchObject({
    limit: Object.keys(limits)[0],
  });
});

it.each([
  [false, 10_000, [36]],
  [true, 10_000, [6, 10, 10, 10]],
  [true, 10, [6, 30]],
])('with isLarge %p and %d series, evaluates parts of %p hours', async (isLarge, length, expected) => {
  const [stepMs, hours, none] = [hourMs / 2, [] as number[], new Float64Array(0)];
  const empty = { labels: [], timesMs: none, values: none, histograms: undefined, stale: undefined };
  async function* select({ startMs, endMs }: { startMs: number; endMs: number }) {
    hours.push(Math.round((endMs - startMs + stepMs) / hourMs));
    yield new Array(length).fill(empty);
  }
  await rangeQuery('up', { startMs: 0, endMs: 36 * hourMs - stepMs, stepMs }, { source: { select }, isLarge });
  expect(hours).toEqual(expected);
});

it.each([
  'sum by (ns) (max by (ns, pod) (increase(load[6h])))',
  'avg(count by (id) (changes(job[6h])))',
  'min by (pod) (avg by (ns, pod) (last_over_time(load{ns="n1"}[7h])))',
  'histogram_count(sum(sum by (pod) (last_over_time(sizes[6h]))))',
])('keeps only the outer groups of %s', async (query) => {
  const separate = query.replace(/\)$/, ' * 1)');
  for (const isInstant of [true, false]) {
    const { series: expected } = rounded(await ask(separate, isInstant));
    expect(expected).not.toEqual([]);
    expect(rounded(await ask(query, isInstant, { limits: series })).series).toEqual(expected);
  }
});
