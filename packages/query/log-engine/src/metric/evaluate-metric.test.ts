import { expect, test } from '@jest/globals';
import { type MetricQuery, parseQuery } from '@signaldb/logql';
import { storeLines } from '../testing/store-lines.ts';
import { evaluateMetric } from './evaluate-metric.ts';

const second = 1_000_000_000n;
const epochNs = 1_767_225_600n * second;

/** `12:5` is the value 5 at second 12. In the result, `_` is a step without a sample. */
async function evaluate(samples: string, query: string, stepSeconds: number, steps: number): Promise<string> {
  const entries = samples.split(' ').map((sample, i) => {
    const [time, v] = sample.split(':') as [string, string];
    return [epochNs + BigInt(time) * second, `line ${i}`, { v }] as const;
  });
  const groups = await storeLines([{ labels: { app: 'a' }, entries }]);
  const stepNs = BigInt(stepSeconds) * second;
  const times = { startNs: epochNs, endNs: epochNs + BigInt(steps - 1) * stepNs, stepNs };
  const text = query.replace('…', '{app="a"} | unwrap v');
  const { series } = await evaluateMetric(parseQuery(text) as MetricQuery, { groups, ...times });
  const shown = Array<string | number>(steps).fill('_');
  for (const { timesMs, values } of series)
    for (const [i, ms] of timesMs.entries())
      shown[(ms - Number(epochNs / 1_000_000n)) / 1000 / stepSeconds] = values[i]!;
  return shown.join(' ');
}

test.each([
  ['a window has its end, and not its start', '0:1 10:2 20:4', 'sum_over_time(… [10s])', 10, '1 2 4 _'],
  ['windows overlap', '1:1 11:2 21:4 31:8', 'sum_over_time(… [25s])', 10, '_ 1 3 6 12 8 _'],
  ['samples between windows are in none', '3:1 9:2 13:4', 'sum_over_time(… [2s])', 10, '_ 2 _'],
  ['a series ends and returns', '1:1 61:2', 'max_over_time(… [20s])', 10, '_ 1 1 _ _ _ _ 2 2 _'],
  ['rows are in any order', '31:8 1:1 21:4 11:2 2:16', 'min_over_time(… [20s])', 10, '_ 1 1 2 4 8'],
  ['an offset moves the windows', '1:1 11:2', 'sum_over_time(… [10s] offset 20s)', 10, '_ _ _ 1 2'],
  ['an infinite sample leaves the window', '1:Inf 11:2 21:3', 'sum_over_time(… [20s])', 10, '_ Infinity Infinity 5'],
  ['NaN loses against a number', '1:NaN 11:2', 'max_over_time(… [20s])', 10, '_ NaN 2'],
  ['a variance keeps its precision', '1:1000000001 11:1000000003', 'stdvar_over_time(… [20s])', 10, '_ 0 1 0'],
  ['equal times are in the order of arrival', '5:3 5:1 5:2', 'first_over_time(… [10s])', 10, '_ 3'],
  ['the last of equal times arrived last', '5:3 5:1 5:2 1:9', 'last_over_time(… [10s])', 10, '_ 2'],
  ['a quantile follows its window', '1:1 2:9 11:5 21:7', 'quantile_over_time(0.5, … [20s])', 10, '_ 5 5 6 7 _'],
  ['a counter is reset', '20:10 10:30 15:50', 'rate_counter(… [15s])', 20, '_ 3'],
])('%s', async (_, samples, query, stepSeconds, expected) => {
  expect(await evaluate(samples, query, stepSeconds, expected.split(' ').length)).toBe(expected);
});

test.each([
  'max by (path) (max_over_time({app="a"} | logfmt | unwrap ms [10s]))',
  'max by (path) (quantile_over_time(0.5, {app="a"} | logfmt | unwrap ms [10s]))',
  'count by (path) (sum by (id, path) (count_over_time({app="a"} | logfmt [10s])))',
])('%s needs no memory for the steps without samples', async (query) => {
  const entries = Array.from(
    { length: 1000 },
    (_, i) => [epochNs + BigInt(10 * i) * second, `id=${i} path=p${i % 4} ms=1`] as const,
  );
  const groups = await storeLines([{ labels: { app: 'a' }, entries }]);
  // One byte for each series and step would exceed the limit.
  const options = {
    groups,
    startNs: epochNs,
    endNs: epochNs + 9999n * second,
    stepNs: second,
    memoryBytesMax: 4 << 20,
  };
  const { series } = await evaluateMetric(parseQuery(query) as MetricQuery, options);
  expect(series.map(({ values }) => values.length)).toEqual([2500, 2500, 2500, 2500]);
});

test.each([
  ['max by (path) (max_over_time(… | __error__="" [1m]))', 'path,a=7 path,b=2'],
  ['min by (path, ms) (min_over_time(… | __error__="" [1m]))', 'path,a=1 path,b=2'],
  ['max(max_over_time(… | __error__="" [1m]))', '=7'],
  ['max(min_over_time(… | __error__="" [1m]) by (path))', '=2'],
  ['topk(2, sum by (id) (sum_over_time(… | __error__="" [1m])))', 'id,2=7 id,3=2'],
  ['bottomk(2, sum by (id) (sum_over_time(… | __error__="" [1m])))', 'id,1=1 id,3=2'],
  // The last line is broken after the fields that the query uses.
  ['max(max_over_time(… [1m]))', 'JSONParserErr'],
])('%s gives %s', async (query, expected) => {
  const lines = ['1,"path":"a","ms":1}', '2,"path":"a","ms":7}', '4,"path":"b","ms":2}', '3,"path":"b","ms":2}'];
  const entries = [...lines, '5,"ms":9,'].map((rest, i) => [epochNs + BigInt(i), `{"id":${rest}`] as const);
  const groups = await storeLines([{ labels: { app: 'a' }, entries }]);
  const parsed = parseQuery(query.replace('…', '{app="a"} | json | unwrap ms')) as MetricQuery;
  const found = await evaluateMetric(parsed, {
    groups,
    startNs: epochNs + second,
    endNs: epochNs + second,
    stepNs: 0n,
  }).then(
    ({ series }) =>
      series
        .map(({ labels, values }) => `${labels}=${values}`)
        .sort()
        .join(' '),
    (error) => /JSONParserErr/.exec(error.message)?.[0],
  );
  expect(found).toBe(expected);
});

test.each(['topk(3', 'bottomk(2', 'topk(300'])('%s, …) is the same if it drops samples early', async (call) => {
  const entries = Array.from(
    { length: 600 },
    (_, i) => [epochNs + BigInt(i), `id=${(7 * i) % 200} v=${i % 50 > 0 ? i % 23 : 'NaN'}`] as const,
  );
  const options = {
    groups: await storeLines([{ labels: { app: 'a' }, entries }]),
    startNs: epochNs,
    endNs: epochNs + 600n,
    stepNs: 150n,
  };
  const sums = 'sum by (id) (sum_over_time({app="a"} | logfmt | unwrap v [1s]))';
  const [early, late] = await Promise.all(
    [sums, `${sums} * 1`].map((operand) => evaluateMetric(parseQuery(`${call}, ${operand})`) as MetricQuery, options)),
  );
  expect(early!.series.length).toBeGreaterThan(2);
  expect(early).toEqual(late);
});
