// Compares scans with filters over a plain array. There are more rows than a page or a batch of a search has, and more
// row groups than are read ahead. `SEED=7 ROUNDS=300` runs other and more queries.
import { beforeAll, expect, test } from '@jest/globals';
import { type MetricQuery, parseLogQuery, parseQuery } from '@signaldb/logql';
import { seededRandom } from '@signaldb/logql/reference';
import { PartialResults } from '@signaldb/query-kit/partial-results';
import { type BoundedRange, earliest, intersection, latest, overlaps } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import { countLogs, listLabelValues } from './explore/index.ts';
import { evaluateMetric } from './metric/evaluate-metric.ts';
import { searchLogs } from './search/search-logs.ts';
import type { LogGroup, RunOptions } from './select/log-group.ts';
import { storeRequests } from './testing/store-lines.ts';

const [seed, rounds] = [Number(process.env.SEED ?? 1), Number(process.env.ROUNDS ?? 12)];
const random = seededRandom(seed);
const pick = <T>(...choices: T[]): T => choices[random(choices.length)]!;
const count = 21_000;
/** Line `n` has the time `timeOf(n)`. A minute has 3,000 lines. */
const timeOf = (n: number): bigint => 1_767_225_600_000_000_000n + BigInt(n) * 20_000_000n;
const lines = Array.from({ length: count }, (_, n) => {
  const app = random(10) > 0 ? 'big' : `small${Math.floor(n / 700)}`;
  return { n, app, text: `n=${n} ${random(300) === 0 ? 'rare' : 'usual'}` };
});
type Line = (typeof lines)[number];
const groups: LogGroup[] = [];

beforeAll(async () => {
  async function store(some: readonly Line[], form: 'batch' | 'file' | 'summarized', groupRows?: number) {
    const streams = [...Map.groupBy(some, ({ app }) => app)].map(([app, own]) => ({
      labels: { app },
      entries: own.map(({ n, text }) => [timeOf(n), text] as const),
    }));
    const stored = await storeRequests([streams], form, [groups.length], groupRows);
    groups.push(...stored.map((group) => ({ ...group, isRemote: form !== 'batch' && random(4) > 0 })));
  }
  const isLate = ({ n }: Line) => n % 501 === 0;
  const punctual = (from: number, to: number) => lines.slice(from, to).filter((line) => !isLate(line));
  await store(punctual(0, 12_000), 'summarized', 9000);
  await store(punctual(12_000, 14_000), 'summarized', 7);
  await store(punctual(13_950, 20_000), 'file');
  await store(
    lines.filter((line) => line.n >= 19_900 || isLate(line) || line.n % 777 === 0),
    'batch',
  );
});

/** Divides the groups at random times, or not at all. */
function randomSource(): RunOptions {
  const cuts = Array.from({ length: pick(0, 1, 4) }, () => random(count)).sort((a, b) => a - b);
  const starts = [earliest, ...cuts.map(timeOf), latest];
  const all = starts.slice(1).map((end, i) => ({ min: starts[i]!, max: end - 1n }));
  return {
    async *windows({ times: range, direction }) {
      for (const own of direction === 'backward' ? all.toReversed() : all) {
        const times = intersection(own, range) as BoundedRange;
        if (times.min <= times.max) yield { times, groups: groups.filter((group) => overlaps(group.times, times)) };
      }
    },
  };
}

const queries: readonly (readonly [string, (line: Line) => boolean])[] = [
  ['{app=~".+"}', () => true],
  ['{app="big"}', ({ app }) => app === 'big'],
  ['{app=~"small1.*"}', ({ app }) => app.startsWith('small1')],
  ['{app=~".+"} |= "rare"', ({ text }) => text.includes('rare')],
  ['{app="big"} != "7"', ({ app, text }) => app === 'big' && !text.includes('7')],
  ['{app=~".+"} | logfmt | n > 8000', ({ n }) => n > 8000],
];

function* cases() {
  for (let round = 0; round < rounds; round++) {
    const [text, matches] = queries[round % queries.length]!;
    const [from, to] = [pick(0, random(9000)), count - pick(0, random(9000))];
    const options = { ...randomSource(), startNs: timeOf(from), endNs: timeOf(to) };
    yield { text, matches, from, options, expected: lines.slice(from, to).filter(matches) };
  }
}

test(`searches, with the seed ${seed}`, async () => {
  for (const { text, options, expected } of cases())
    for (const gap of [0, 7]) {
      const search = {
        limit: pick(1, 50, gap ? 1500 : 4500),
        direction: pick<'backward' | 'forward'>('backward', 'forward'),
      };
      const spaced: Line[] = [];
      for (const line of search.direction === 'backward' ? expected.toReversed() : expected)
        if (spaced.length < search.limit && Math.abs(line.n - (spaced.at(-1)?.n ?? Infinity)) >= gap) spaced.push(line);
      const found = await searchLogs(parseLogQuery(text), {
        ...options,
        ...search,
        intervalNs: timeOf(gap) - timeOf(0),
      });
      expect(`${text} ${found.map(({ line }) => line)}`).toBe(`${text} ${spaced.map((line) => line.text)}`);
    }
});

test(`counts by step, with the seed ${seed}`, async () => {
  const results = new PartialResults(new Cache({ bytesMax: 64 << 20 }));
  for (const { text, matches, from, options } of cases()) {
    const query = parseQuery(`sum(count_over_time(${text} [1m]))`) as MetricQuery;
    const expected: number[] = [];
    for (let n = from; timeOf(n) <= options.endNs; n += 3000)
      expected.push(lines.slice(Math.max(0, n - 2999), n + 1).filter(matches).length);
    // The second run finds the results of row groups, and has other windows.
    for (const source of [options, randomSource()]) {
      const { series } = await evaluateMetric(query, { ...options, ...source, results, stepNs: 60_000_000_000n });
      expect([text, ...(series[0]?.values ?? [])]).toEqual([text, ...expected.filter(Boolean)]);
    }
  }
});

test(`totals and label values, with the seed ${seed}`, async () => {
  for (const { text, options, expected } of cases()) {
    const apps = [...new Set(expected.map(({ app }) => app))].sort();
    const bytes = expected.reduce((sum, line) => sum + line.text.length, 0);
    expect(await countLogs(parseLogQuery(text), options)).toMatchObject({
      streams: apps.length,
      entries: expected.length,
      bytes,
    });
    expect(await listLabelValues(parseLogQuery(text), 'app', options)).toEqual(apps);
  }
});
