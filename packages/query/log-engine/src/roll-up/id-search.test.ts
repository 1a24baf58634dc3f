import { hash } from 'node:crypto';
import { beforeAll, expect, test } from '@jest/globals';
import { openRowGroups } from '@signaldb/columns';
import { parseLogQuery } from '@signaldb/logql';
import { hourMs, type RollUpFile } from '@signaldb/side-files/day-index';
import { searchLogs } from '../search/search-logs.ts';
import { logGroup } from '../select/log-group.ts';
import { planOf } from '../select/plan.ts';
import { buildDay, mergeSegments, type TestSegment } from '../testing/segments.ts';
import { rollUpFileOf } from '../testing/store-lines.ts';
import { logIdsBuilder } from './build-ids.ts';
import { findIds, idSearchOf } from './id-search.ts';
import { readIdDirectory } from './id-segment.ts';

const firstHour = 490_896;
const hex = (seed: unknown, length: number): string => hash('sha256', String(seed)).slice(0, length);
const [request, trace, long, uuid] = [hex(1, 16), hex(2, 32), hex(3, 64), '123e4567-e89b-42d3-a456-426614174000'];

/** Each file has an hour of its own. */
const contents: (readonly [line: string, metadata?: Record<string, string>])[][] = [
  [[`request_id=${request} done`], [`x${long}`]],
  [['done', { request_id: request, trace_id: trace }]],
  [[`{"order":"${uuid.toUpperCase()}","trace_id":"${trace}"}`]],
  [[`{"order":"${uuid.replaceAll('-', '\\u002d')}"}`], ['0123456\u212a89012345']],
];
const fileOf = (lines: (typeof contents)[number], hour: number) => {
  const timeNs = BigInt((firstHour + hour) * hourMs) * 1_000_000n;
  return rollUpFileOf([
    { labels: { app: 'a' }, entries: lines.map(([line, metadata = {}]) => [timeNs, line, metadata]) },
  ]);
};
let files: RollUpFile[];
let day: TestSegment;

beforeAll(async () => {
  files = await Promise.all(contents.map(fileOf));
  day = await buildDay(logIdsBuilder, files);
});

async function find(pipeline: string, { bytes, baseHour } = day): Promise<number[] | undefined> {
  const { matchers, stages } = parseLogQuery(`{app="a"} ${pipeline}`);
  const search = idSearchOf(planOf(matchers, stages));
  const read = async (start: number, end: number) => bytes.subarray(start, end);
  const found = search && (await findIds(read, await readIdDirectory(read), search));
  return found?.map((ms) => baseHour - firstHour + ms / hourMs).sort();
}

test.each<[string, number[]]>([
  [`|= "${request}"`, [0, 1]],
  [`|= "${hex('absent', 16)}"`, []],
  [`|= "${request}" |= "${long}"`, [0]],
  [`|~ "${long}|${trace}"`, [0, 1, 2]],
  [`| request_id="${request}"`, [0, 1]],
  [`| trace_id="${trace}"`, [1, 2]],
  [`| json | order="${uuid}"`, [2, 3]],
  [`| search "${uuid}"`, [2, 3]],
  [`| search "${trace.slice(5, 21)}"`, [1, 2]],
  [`| search "request_id:${request}"`, [0, 1]],
  ['|~ "(?i)0123456k89012345"', [3]],
])('%s leaves the files %j, and no other has a line', async (pipeline, expected) => {
  expect(await find(pipeline)).toEqual(expected);
  const others = files.filter((_, i) => !expected.includes(i));
  const groups = await Promise.all(others.map(async ({ uri, data }) => logGroup(uri, (await openRowGroups(data))[0]!)));
  const options = { groups, startNs: 0n, endNs: 2n ** 62n, limit: 1, direction: 'forward' } as const;
  expect(await searchLogs(parseLogQuery(`{app="a"} ${pipeline}`), options)).toEqual([]);
});

test.each([
  `!= "${request}"`,
  `|= "${request}" or "done"`,
  `|= "${request.slice(1)}"`,
  '|= "SocketTimeoutException"',
  `| request_id!="${request}"`,
  `| search "-${request}"`,
  `| search "f${request}:x"`,
  `| line_format "${request}" |= "${request}"`,
  `| logfmt | label_format a="${request}" | a="${request}"`,
  '| observed_timestamp="1767225600000000000"',
])('%s needs no id', async (pipeline) => expect(await find(pipeline)).toBeUndefined());

test('finds each part of an id', async () => {
  for (const length of [16, 17, 31, 32, 40])
    for (let at = 0; at + length <= long.length; at++)
      expect(await find(`|= "${long.slice(at, at + length)}"`)).toEqual([0]);
});

test('a file with too many ids is ruled out only for long ones', async () => {
  const lines = Array.from({ length: 400 }, (_, i) => [`${hex(`a${i}`, 32)} ${hex(`b${i}`, 32)}`] as const);
  const segment = await buildDay(logIdsBuilder, [await fileOf(lines, 0)]);
  const found = [hex('b7', 32), trace, request].map((id) => find(`|= "${id}"`, segment));
  expect(await Promise.all(found)).toEqual([[0], [], [0]]);
});

test('a merge drops the ids of other hours', async () => {
  const kept = await mergeSegments(logIdsBuilder, [{ ...day, hours: [firstHour + 2, firstHour + 3] }]);
  expect(await find(`|= "${trace}" or "${request}"`, kept)).toEqual([2]);
});
