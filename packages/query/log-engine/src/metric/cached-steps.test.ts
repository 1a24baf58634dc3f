// A range moves while files come and go. Each result must equal that of a query without the cache.

import { beforeAll, expect, test } from '@jest/globals';
import { type MetricQuery, parseQuery, type Steps } from '@signaldb/logql';
import { PartialResults } from '@signaldb/query-kit/partial-results';
import { Cache } from '@signaldb/runtime/cache';
import { type LogGroup, Stats } from '../select/log-group.ts';
import { storeLines } from '../testing/store-lines.ts';
import { cachedSteps } from './cached-steps.ts';
import { evaluateMetric } from './evaluate-metric.ts';

const second = 1_000_000_000n;
const at = (seconds: number) => (1_767_225_600n + BigInt(seconds)) * second;
let groups: Record<string, LogGroup>;

beforeAll(async () => {
  const store = async (from: number, to: number, pod = `p${from % 3}`) => {
    const entries = Array.from({ length: to - from }, (_, i) => [at(from + i), `n=${(from + i) % 7}`] as const);
    return (await storeLines([{ labels: { app: 'shop', pod }, entries }]))[0]!;
  };
  groups = {
    ...{ a: await store(0, 25), b: await store(25, 50), c: await store(50, 75), d: await store(75, 100) },
    ...{ late: await store(30, 33, 'q'), resent: await store(45, 55, 'p1') },
  };
});

async function run(text: string, names: string, steps: Steps, results?: PartialResults, seriesMax = 100) {
  const query = parseQuery(text) as MetricQuery;
  const own = names.split(' ').map((name) => groups[name]!);
  const stats = new Stats();
  const evaluate = (some: Steps) =>
    evaluateMetric(query, { ...some, groups: own, results, stats, seriesMax, partial: true });
  const options = results && { ...steps, results, tenants: ['t'], sources: own, seriesMax };
  return { result: await (options ? cachedSteps(query, options, evaluate) : evaluate(steps)), lines: stats.lines };
}

const stepsFrom = (start: number, step = 10): Steps => ({
  startNs: at(start),
  endNs: at(start + 7 * step),
  stepNs: BigInt(step) * second,
});
const count = 'sum by (pod) (count_over_time({app="shop"} [10s]))';

test.each([
  [count, 100],
  [count, 3],
  ['topk(1, sum without (n) (bytes_rate({app="shop"} | logfmt | n > 2 [25s] offset 5s)))', 100],
  ['max_over_time({app="shop"} | logfmt | unwrap n [3s]) by (pod) or vector(0)', 100],
  ['quantile_over_time(0.5, {app="shop"} | logfmt | unwrap n [20s]) by ()', 100],
  ['absent_over_time({pod="q"} [10s])', 100],
])('%s with at most %i series', async (query, seriesMax) => {
  const results = new PartialResults(new Cache({ bytesMax: 1 << 24 }));
  const listings = ['a b c', 'a b c', 'a b c d', 'a b c d late', 'a b c d resent', 'a c d resent', 'b c d'];
  for (const [i, names] of listings.entries())
    for (const steps of [stepsFrom(10 * (i >> 1)), stepsFrom(3), stepsFrom(60 + 5 * i, 0)])
      expect((await run(query, names, steps, results, seriesMax)).result).toEqual(
        (await run(query, names, steps, undefined, seriesMax)).result,
      );
});

test.each([
  ['a new step', count, 10, 10],
  ['the groups at the ends of an instant query', 'sum(count_over_time({app="shop"} [70s]))', 0, 20],
  [
    'everything if a template reads the clock',
    'sum(count_over_time({app="shop"} | label_format t="{{now}}" [10s]))',
    10,
    80,
  ],
])('a refresh reads %s', async (_, query, step, lines) => {
  const results = new PartialResults(new Cache({ bytesMax: 1 << 24 }));
  const start = step === 0 ? 80 : 10;
  await run(query, 'a b c d', stepsFrom(start, step), results);
  expect((await run(query, 'a b c d', stepsFrom(start + 10, step), results)).lines).toBe(lines);
});

test('a longer window reuses the groups that both have whole, whatever its function divides by', async () => {
  const results = new PartialResults(new Cache({ bytesMax: 1 << 24 }));
  const rate = (seconds: number) => `sum(rate({app="shop"} [${seconds}s]))`;
  await run(rate(70), 'a b c d', stepsFrom(80, 0), results);
  const { result, lines } = await run(rate(75), 'a b c d', stepsFrom(80, 0), results);
  expect([result.series[0]!.values[0], lines]).toEqual([1, 19]);
});
