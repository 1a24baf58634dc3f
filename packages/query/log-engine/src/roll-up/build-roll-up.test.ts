// Each query has the result of a scan, and reads only the cheapest cells that can serve it.
import { beforeAll, expect, test } from '@jest/globals';
import { openRowGroups } from '@signaldb/columns';
import { type MetricQuery, parseLogQuery, parseQuery } from '@signaldb/logql';
import type { Stream } from '@signaldb/loki-streams/testing/push-request';
import { policyOf } from '@signaldb/query-kit/policy';
import { Cache } from '@signaldb/runtime/cache';
import type { RollUpFile } from '@signaldb/side-files/day-index';
import { openSummary } from '@signaldb/side-files/summary';
import { countLogs, listLabels, listLabelValues, listStreams, measureVolume } from '../explore/index.ts';
import { withTenantLabel } from '../labels/index.ts';
import { evaluateMetric } from '../metric/evaluate-metric.ts';
import { type LogGroup, type LogWindows, logGroup, type RunOptions } from '../select/log-group.ts';
import type { LogRollUp, RollUpInfo } from '../select/log-roll-up.ts';
import { planOf } from '../select/plan.ts';
import { hoursWithoutLines } from '../summary/add-roll-ups.ts';
import { buildDay, mergeSegments, type TestSegment } from '../testing/segments.ts';
import { rollUpFileOf } from '../testing/store-lines.ts';
import { logCountsBuilder } from './build-roll-up.ts';
import { LineCounts } from './line-counts.ts';

const [firstHour, minute] = [490_896, 60_000_000_000n];
const at = (minutes: number): bigint => BigInt(60 * firstHour + minutes) * minute;

/** A line every ten seconds, so that some are exactly at the start of a cell. */
const stream = (pod: string, from: number, lines: number, metadata = {}): Stream => ({
  labels: { app: pod[0]!, team: pod < 'b' ? 'red' : 'blue', pod },
  entries: Array.from({ length: lines }, (_, i) => [
    at(from) + (BigInt(i) * minute) / 6n,
    'x'.repeat(1 + (i % 5)),
    { level: i % 7 === 3 ? 'ERROR' : 'info', ...metadata },
  ]),
});

const items = Object.fromEntries(Array.from({ length: 110 }, (_, i) => [`cart_item_${i}`, '1']));
let files: RollUpFile[];
let day: TestSegment;

beforeAll(async () => {
  files = [
    await rollUpFileOf([stream('a1', 0, 360), stream('b1', 20, 60, { user: 'u1' })]),
    await rollUpFileOf([stream('a1', 60, 200), stream('a2', 70, 100)], { hasSummary: true }),
    // It repeats 100 lines.
    await rollUpFileOf([stream('a2', 70, 150)], { hasSummary: true }),
    await rollUpFileOf([{ ...stream('e1', 130, 2, { team: 'red', env: 'test', ...items }), labels: { app: 'e' } }]),
    await rollUpFileOf(Array.from({ length: 1100 }, (_, i) => stream(`${'bc'[i % 2]}${i}`, 120 + (i % 60), 1))),
  ];
  day = await buildDay(logCountsBuilder, files);
});

async function open(segment: TestSegment): Promise<LogRollUp> {
  const place = { cache: new Cache({ bytesMax: 1 << 24 }), key: '' };
  return {
    ...segment,
    key: '',
    summary: await openSummary<RollUpInfo>(async (from, to) => segment.bytes.subarray(from, to), place),
  };
}

type Query = (rows: RunOptions) => Promise<unknown>;
type View = Pick<LogRollUp, 'policy' | 'tenant'>;
const cache = new Cache({ bytesMax: 1 << 26 });

/** Returns the last part that the query has read, and the hours that it has taken from the segment. */
async function compare(query: Query, view: View = {}, segment = day): Promise<string> {
  const groups: LogGroup[] = [];
  for (const { uri, data } of files)
    for (const rows of await openRowGroups(data, { cache, key: `${uri} ${view.policy?.key}` }))
      groups.push(logGroup(uri, view.tenant ? withTenantLabel(rows, view.tenant) : rows, view));
  const rollUp = await open(segment);
  let [part, used] = ['', 'none'];
  const read: LogRollUp['summary']['read'] = (name, blocks) => {
    if (blocks[0]) part = `${blocks[0].info.set}, ${name}`;
    return rollUp.summary.read(name, blocks);
  };
  const windows: LogWindows = async function* ({ times, rollUps }) {
    const hours = segment.hours.filter((hour) => rollUps?.isWanted(hour));
    const add = await rollUps?.open({ ...rollUp, ...view, hours, summary: { ...rollUp.summary, read } });
    const taken = (await add?.()) ? hours : [];
    if (taken.length > 0) used = `${part}: ${taken.map((hour) => hour - firstHour).join(' ')}`;
    yield { times, groups: groups.filter((group) => !taken.includes(Number(group.times.min / 60n / minute))) };
  };
  expect(await query({ windows })).toEqual(await query({ groups }));
  return used;
}

const metric =
  (text: string, step: number, start = 0): Query =>
  (rows) =>
    evaluateMetric(parseQuery(text) as MetricQuery, {
      ...rows,
      startNs: at(start),
      endNs: at(step ? 180 : start),
      stepNs: BigInt(step) * minute,
    });
const count = (by: string, step: number, logs = '{app=~".+"}') =>
  metric(`sum by (${by}) (count_over_time(${logs} [${step}m]))`, step);
const all = parseLogQuery('{app=~".+"}');
const between = (from: number, to: number) => ({ startNs: at(from), endNs: at(to) });
const volume = { ...between(0, 180), aggregateBy: 'series', limit: 10, stepNs: 60n * minute } as const;

test.each<[string, string, Query, View?]>([
  ['levels', 'workloads, hours: 0 1 2', count('level, detected_level', 60, '{app=~".+"} | drop __error__')],
  ['a label that is also metadata', 'workloads, five minutes: 0 1 2', count('team', 20)],
  ['a filter on that label', 'workloads, hours: 0 1 2', count('app', 60, '{app=~".+"} | team="red"')],
  ['pods of two blocks', 'streams, five minutes: 0 1 2', count('pod', 30, '{pod=~"a.|c9."}')],
  ['a search', 'workloads, hours: 0 1 2', count('app', 60, '{app=~".+"} | search "app:a level:error"')],
  ['an instant', 'workloads, hours bytes: 1 2', metric('sum(bytes_over_time({app=~".+"} [3h]))', 0, 187)],
  ['windows with gaps', 'workloads, five minutes: 0 1 2', metric('sum(rate({app="a"} [5m] offset 10m))', 60)],
  ['steps longer than their windows', 'workloads, hours: 0 1 2', metric('sum(count_over_time({app="a"} [1h]))', 120)],
  ['empty filters', 'workloads, hours: 0 1 2', count('app', 60, '{app="a"} |= `` |~ "(?i)" |~ ".*"')],
  ['a negated empty filter', 'none', count('app', 60, '{app="a"} != ``')],
  ["the console's filter", 'workloads, hours: 0 1 2', count('app', 60, '{app=~".+"} | env="test" or app="a"')],
  ['one of many names', 'none', count('cart_item_99', 60)],
  ['steps within cells', 'none', count('app', 7)],
  ['other metadata', 'none', count('user', 60)],
  ['a line filter', 'none', count('app', 60, '{app="a"} |= "xx"')],
  ['volume', 'workloads, hours bytes: 0 1 2', (rows) => measureVolume(all, { ...rows, ...volume })],
  [
    'stats',
    'streams, five minutes bytes: 0 1 2',
    async (rows) => ({ ...(await countLogs(all, { ...rows, ...between(35, 125) })), chunks: 0 }),
  ],
  ['streams', 'streams, groups: 1', (rows) => listStreams([all], { ...rows, ...between(35, 121) })],
  ['labels', 'streams, groups: 0 1', (rows) => listLabels(all, { ...rows, ...between(0, 120), countsValues: true })],
  ['values', 'workloads, groups: 1', (rows) => listLabelValues(all, 'app', { ...rows, ...between(60, 120) })],
  ['a policy', 'streams, hours: 0 1 2', count('app', 60), { policy: policyOf(['{pod=~".2"}']) }],
  [
    'a policy on a label that is also metadata',
    'workloads, hours: 0 1 2',
    count('app', 60),
    { policy: policyOf(['{team="red"}']) },
  ],
  ['tenants', 'workloads, hours: 0 1 2', count('__tenant_id__', 60, '{__tenant_id__="t"}'), { tenant: 't' }],
])('%s', async (_, expected, query, view = {}) => {
  expect(await compare(query, view)).toBe(expected);
});

test('a damaged part adds no line, and fails a merge', async () => {
  const damaged = { ...day, bytes: day.bytes.subarray(0, -1) };
  expect(await compare(metric('sum(bytes_rate({pod=~".+"} [5m]))', 5), {}, damaged)).toBe('none');
  await expect(mergeSegments(logCountsBuilder, [damaged])).rejects.toThrow('damaged');
});

test('a merge keeps nothing of other hours', async () => {
  const kept = await mergeSegments(logCountsBuilder, [{ ...day, hours: [firstHour + 1] }]);
  expect(await compare(count('pod, user', 5, '{app="a"}'), {}, kept)).toBe('streams, five minutes: 1');
  const { blocks, read } = (await open(kept)).summary;
  expect((await read('groups', blocks.slice(1)))!.flatMap((part) => part.strings('label pod'))).toEqual([
    '',
    'a1',
    'a2',
  ]);
  expect(JSON.stringify(blocks)).not.toContain('user');
});

test.each([
  ['{pod="a2"}', [0, 2]],
  ['{app="b"} | detected_level="error"', [1, 2]],
  ['{app="b"} | user="u1"', [1]],
  ['{team="red"}', []],
])('finds the hours without %s', async (text, expected) => {
  const { matchers, stages } = parseLogQuery(text);
  expect(await hoursWithoutLines(await open(day), planOf(matchers, stages))).toEqual(
    expected.map((i) => firstHour + i),
  );
});

test('counts more entries than a chunk has, and more than 4 GiB in a cell', () => {
  const counts = new LineCounts();
  const group = counts.groupOf(counts.streamOf('[]'), '[]');
  for (let i = 0; i < 40_000; i++) counts.add(group, i % 2, 1, 3e9);
  counts.add(group, 1, 1, 1e10);
  const [lines, bytes] = [new Float64Array(2), new Float64Array(2)];
  counts.sumInto(group, lines, bytes);
  expect([...lines, ...bytes]).toEqual([20_000, 20_001, 6e13, 6e13 + 1e10]);
});
