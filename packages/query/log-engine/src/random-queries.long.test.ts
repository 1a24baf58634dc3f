// Compares the engine with the reference interpreter, and its results over several layouts of the same pushes.
// `SEED=7 ROUNDS=5000 LINES=30000` runs other and more queries.

import { beforeAll, expect, test } from '@jest/globals';
import {
  formatQuery,
  type MetricQuery,
  type MetricResult,
  type Needs,
  parseLogQuery,
  parseQuery,
  type StoredEntry,
} from '@signaldb/logql';
import {
  randomLine,
  randomLogQuery,
  randomMetricQuery,
  referenceMetric,
  referenceSearch,
  seededRandom,
  traceIdOf,
} from '@signaldb/logql/reference';
import type { Stream } from '@signaldb/loki-streams/testing/push-request';
import { QueryError } from '@signaldb/query-kit/errors';
import { evaluateMetric } from './metric/evaluate-metric.ts';
import { scanLogs, searchLogs } from './search/search-logs.ts';
import type { LogGroup } from './select/log-group.ts';
import { entriesOf, storeLines, storeRequests } from './testing/store-lines.ts';

const [seed, rounds, lineCount] = [
  Number(process.env.SEED ?? 1),
  Number(process.env.ROUNDS ?? 200),
  Number(process.env.LINES ?? 540),
];
const epochNs = 1_767_225_600_000_000_000n;
const second = 1_000_000_000n;
const random = seededRandom(seed);
let groups: LogGroup[];
let entries: StoredEntry[];

function has(entry: StoredEntry, needs: Needs): boolean {
  if (needs.type === 'trace') return traceIdOf(entry) === needs.id;
  if (needs.type === 'text')
    return new RegExp(needs.text.replace(/[\\.+*?()|[\]{}^$]/g, '\\$&'), needs.ignoreCase ? 'iu' : 'u').test(
      entry.line,
    );
  return needs.of[needs.type === 'and' ? 'every' : 'some']((part) => has(entry, part));
}

/** Gives a group the most selective side file possible, so that any wrong need loses a line. */
async function withExactIndex(group: LogGroup): Promise<LogGroup> {
  const own = await entriesOf([group]);
  return {
    ...group,
    rowsWith: async (needs) => own.flatMap((entry, row) => (has(entry, needs) ? [{ from: row, to: row + 1 }] : [])),
  };
}

beforeAll(async () => {
  // All times differ. Many are on a whole second or next to it, where windows end.
  const timeOf = (i: number) =>
    epochNs + BigInt(Math.floor(i / 3) % 60) * second + BigInt((i % 3) - 1) + BigInt(Math.floor(i / 180)) * 1_000_003n;
  const streams = Array.from({ length: lineCount }, (_, i) => {
    const { labels, line, metadata } = randomLine(random);
    return { labels, entries: [[timeOf(i), line, metadata] as const] };
  });
  const parts = Map.groupBy(streams, (_, i) => (i % 180 < 20 ? 3 : random(3)));
  const stored = await Promise.all(
    (['batch', 'file', 'deleted', 'file'] as const).map((form, i) => storeLines(parts.get(i)!, form)),
  );
  groups = [...stored.slice(0, 3).flat(), ...(await Promise.all(stored[3]!.map(withExactIndex)))];
  entries = await entriesOf(groups);
});

test('log queries', async () => {
  let answered = 0;
  for (let round = 0; round < rounds; round++) {
    const text = randomLogQuery(random);
    const query = parseLogQuery(text);
    const range = {
      startNs: epochNs + BigInt(random(3) ** 4) * second,
      endNs: epochNs + BigInt(61 - random(3) ** 5) * second,
    };
    const search = {
      ...range,
      limit: [1, 7, 1000][random(3)]!,
      direction: random(2) === 0 ? 'backward' : 'forward',
    } as const;
    const all = referenceSearch(query, entries, { ...search, limit: Infinity });
    const found = await searchLogs(parseLogQuery(formatQuery(query)), { ...search, groups });
    let scanned = 0;
    for await (const { rows } of scanLogs(query, { ...range, groups })) scanned += rows.length;
    const show = (list: readonly StoredEntry[]) =>
      list.map((entry) =>
        JSON.stringify(Object.entries(entry).sort(), (_, value) =>
          value instanceof Map ? [...value] : typeof value === 'bigint' ? String(value) : value,
        ),
      );
    expect({ text, found: show(found), scanned }).toEqual({
      text,
      found: show(all.slice(0, search.limit)),
      scanned: all.length,
    });
    if (found.length > 0) answered++;
  }
  expect(answered).toBeGreaterThan(rounds / 3);
}, 3_600_000);

/** Sums in another order differ in their last digits. */
const outcomeOf = (result: Promise<MetricResult>) =>
  result.then(
    ({ series }) =>
      series.map(
        ({ labels, timesMs, values }) =>
          `${labels} at ${timesMs}: ${values.map((value) => Math.fround(value + 1.0000001))}`,
      ),
    (error) => (error instanceof QueryError ? error.code : Promise.reject(error)),
  );

test('metric queries', async () => {
  let answered = 0;
  for (let round = 0; round < rounds; round++) {
    const text = randomMetricQuery(random);
    const query = parseQuery(text) as MetricQuery;
    const stepNs = [0n, 5n, 10n, 17n][random(4)]! * second;
    const startNs = epochNs + BigInt(random(40)) * second;
    const steps = { startNs, endNs: startNs + 4n * stepNs, stepNs };
    const found = await outcomeOf(evaluateMetric(parseQuery(formatQuery(query)) as MetricQuery, { ...steps, groups }));
    expect({ text, found }).toEqual({ text, found: await outcomeOf(referenceMetric(query, entries, steps)) });
    if (Array.isArray(found) && found.length > 0) answered++;
  }
  expect(answered).toBeGreaterThan(rounds / 5);
}, 3_600_000);

/** Pushes whose lines have whole seconds. Some of them repeat lines of earlier ones. Every fifth line occurs twice. */
function randomPushes(): Stream[][] {
  const sent: Stream[] = [];
  const nextLine = (): Stream => {
    if (sent.length > 0 && random(4) === 0) return sent[random(sent.length)]!;
    const { labels, line, metadata } = randomLine(random);
    sent.push({ labels, entries: [[epochNs + BigInt(random(60)) * second, line, metadata]] });
    return sent.at(-1)!;
  };
  const nextPush = () => [...new Set(Array.from({ length: Math.ceil(lineCount / 12) }, nextLine))];
  return Array.from({ length: 12 }, () => nextPush().flatMap((one) => (sent.indexOf(one) % 5 ? [one] : [one, one])));
}

test('no result depends on whether rows are in memory, committed or compacted, or were sent again', async () => {
  const pushes = randomPushes();
  const store = (form: 'batch' | 'file', ...lsns: number[]) =>
    storeRequests(
      lsns.map((lsn) => pushes[lsn]!),
      form,
      lsns,
    );
  const sentOnce = await storeRequests(
    pushes.map((streams, i) => streams.filter((one) => !pushes.slice(0, i).some((earlier) => earlier.includes(one)))),
    'batch',
  );
  // Compaction joins files in any order, and a listing has them in any order.
  const layouts = [
    await store('batch', ...pushes.keys()),
    (
      await Promise.all([
        store('batch', 10, 11),
        store('file', 3, 4, 5),
        store('file', 7, 0, 2),
        store('file', 1),
        store('batch', 6, 8, 9),
      ])
    ).flat(),
    await store('file', ...[...pushes.keys()].reverse()),
  ];
  const range = { startNs: epochNs, endNs: epochNs + 60n * second };
  for (let round = 0; round < rounds; round++) {
    const [logs, metric] = [randomLogQuery(random), randomMetricQuery(random)];
    const search = {
      ...range,
      limit: [1, 7, 1000][random(3)]!,
      direction: random(2) === 0 ? 'backward' : 'forward',
    } as const;
    const resultsOf = async (groups: LogGroup[]) => ({
      queries: [logs, metric],
      lines: await searchLogs(parseLogQuery(logs), { ...search, groups }),
      series: await outcomeOf(
        evaluateMetric(parseQuery(metric) as MetricQuery, { ...range, stepNs: 20n * second, groups }),
      ),
    });
    expect(await resultsOf(layouts[round % layouts.length]!)).toEqual(await resultsOf(sentOnce));
  }
}, 3_600_000);
