// Queries over files that are sorted by stream have the results of a scan, and read few rows.
import { beforeAll, expect, jest, test } from '@jest/globals';
import { type MetricQuery, parseLogQuery, parseQuery } from '@signaldb/logql';
import type { Stream } from '@signaldb/loki-streams/testing/push-request';
import { countLogs, listLabelValues, listStreams } from '../../explore/index.ts';
import { evaluateMetric } from '../../metric/evaluate-metric.ts';
import { searchLogs } from '../../search/search-logs.ts';
import { storeLines, storeRequests } from '../../testing/store-lines.ts';
import type { LogGroup } from '../log-group.ts';
import { planOf } from '../plan.ts';
import { Run } from '../run.ts';
import { matchingParts } from '../select-rows.ts';

const at = (seconds: number) => 1_767_225_600_000_000_000n + BigInt(Math.round(seconds * 1000)) * 1_000_000n;

const levelAt = (seconds: number) => ['info', 'warn', 'error'][Math.floor(seconds + 0.001) % 3]!;

function stream(labels: Record<string, string>, from: number, to: number, step: number, user = 'u'): Stream {
  const length = Math.round((to - from) / step);
  return {
    labels,
    entries: Array.from(
      { length },
      (_, i) => [at(from + i * step), 'line', { user, level: levelAt(from + i * step) }] as const,
    ),
  };
}

const loud = { app: 'loud', pod: 'loud-1' };
/** The two streams of `web` are interleaved. The second file repeats 25 lines of the first. The third is sorted by stream. */
const files = [
  [
    stream(loud, 0, 360, 0.04),
    stream({ app: 'web', pod: 'web' }, 0, 360, 4),
    stream({ app: 'web', pod: 'web-2', zone: 'a' }, 1, 361, 4),
    stream({ app: 'cron', pod: 'cron', user: 'root' }, 100, 300, 100),
  ],
  [stream(loud, 359, 460, 1 / 25), stream({ app: 'web', pod: 'web' }, 356, 460, 4, 'other')],
  [
    stream({ app: 'big', pod: 'big' }, 0, 360, 0.04),
    stream({ app: 'cron', pod: 'c' }, 7, 407, 10),
    stream({ app: 'db', pod: 'web-3' }, 0, 400, 0.1),
  ],
];
const groups: LogGroup[] = [];

beforeAll(async () => {
  for (const streams of files) groups.push(...(await storeLines(streams, 'summarized')));
});

const selectors = [
  '{pod="web"}',
  '{app="web"}',
  '{app=~"loud|cron", pod!="cron"}',
  '{pod=~"(?i)WEB.*", zone=""}',
  '{app=~".+", zone!~"a|b", absent=~"x|"}',
  '{app="web", absent="x"}',
  '{app=~".+"} | zone="a" or pod="cron" and app="cron"',
  '{app=~".+"} | user=~"root|other"',
];

test.each(selectors)('%s', async (selector) => {
  const query = parseLogQuery(selector);
  const metric = parseQuery(`sum by (pod, zone) (count_over_time(${selector} [2m]))`) as MetricQuery;
  const byLevel = parseQuery(`sum by (level) (count_over_time(${selector} | level!="warn" [7s]))`) as MetricQuery;
  for (const [from, to] of [
    [0, 480],
    [120, 180.001],
    [101, 199],
    [359.5, 360],
  ] as const) {
    const ask = (groups: LogGroup[], options = { groups, startNs: at(from), endNs: at(to) }) =>
      Promise.all([
        searchLogs(query, { ...options, limit: 5, direction: 'backward' }),
        searchLogs(query, { ...options, limit: 5, direction: 'forward' }),
        countLogs(query, options),
        listStreams([query], options),
        listLabelValues(query, 'pod', options),
        evaluateMetric(byLevel, { ...options, stepNs: 15_000_000_000n }),
        evaluateMetric(metric, { ...options, stepNs: 60_000_000_000n }),
      ]);
    expect(await ask(groups)).toEqual(await ask(groups.map((group) => ({ ...group, summary: undefined }))));
  }
});

test('lines that differ only in their metadata both count, and repeated ones count once', async () => {
  const count = async (selector: string) =>
    (await countLogs(parseLogQuery(selector), { groups, startNs: at(0), endNs: at(480) })).entries;
  expect([await count('{pod="web"}'), await count('{app="loud"}')]).toEqual([90 + 26, 460 * 25]);
});

test.each([
  ['other', 300, false],
  ['u', 299, true],
])('two row groups of a file are compared only if they repeat a line (user %s)', async (user, lines, isRead) => {
  const both = await storeRequests(
    [[stream(loud, 0, 299, 1)], [stream(loud, 149, 150, 1, user)]],
    'summarized',
    [1, 2],
    150,
  );
  const reads = both.flatMap(({ rows }) => [jest.spyOn(rows, 'read'), jest.spyOn(rows, 'readRows')]);
  const options = { groups: both, startNs: at(0), endNs: at(480) };
  expect((await countLogs(parseLogQuery('{app="loud"}'), options)).entries).toBe(lines);
  expect(reads.some(({ mock }) => mock.calls.length > 0)).toBe(isRead);
});

test('steps within minutes read only the times of a sorted group', async () => {
  const rows = groups[2]!.rows;
  const reads = [jest.spyOn(rows, 'read'), jest.spyOn(rows, 'readRows')];
  const query = parseQuery('sum by (pod, detected_level) (count_over_time({app!="cron", pod=~".+"} [1s]))');
  const range = { startNs: at(62), endNs: at(62), stepNs: 0n };
  const { series } = await evaluateMetric(query as MetricQuery, { groups: [groups[2]!], ...range });
  expect(series.map(({ labels, values }) => `${labels[1]} ${labels[3]} ${values}`).sort()).toEqual([
    'error big 1',
    'error web-3 1',
    'warn big 24',
    'warn web-3 9',
  ]);
  expect(new Set(reads.flatMap(({ mock }) => mock.calls.flatMap(([paths]) => paths)))).toEqual(new Set(['time']));
});

test('finds the rows of streams, and the minutes of a loud one, without a column', async () => {
  const [group] = groups as [LogGroup];
  const fail = () => Promise.reject(new Error('a column is read'));
  const rows = Object.create(group.rows, { read: { value: fail }, readRows: { value: fail } });
  const count = async (selector: string, range = group.times) => {
    const plan = planOf(parseLogQuery(selector).matchers, []);
    const parts = await matchingParts({ ...group, rows }, plan, new Run({ groups }), range);
    return parts!.reduce((sum, part) => sum + part.rows.length, 0);
  };
  expect(await count('{app="web"}')).toBe(180);
  expect(await count('{app="loud"}', { min: at(70), max: at(130) })).toBe(120 * 25);
  expect(await count('{app="cron"}', { min: at(201), max: at(300) })).toBe(0);
});
