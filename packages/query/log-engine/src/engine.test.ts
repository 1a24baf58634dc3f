// What queries read, and their limits. `random-queries.long.test.ts` checks their answers.
import { availableParallelism } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import { beforeAll, expect, jest, test } from '@jest/globals';
import type { RowGroup } from '@signaldb/columns';
import { type MetricQuery, parseLogQuery, parseQuery } from '@signaldb/logql';
import { PageReader } from '@signaldb/parquet/scan';
import { countLogs } from './explore/index.ts';
import { evaluateMetric, type MetricOptions } from './metric/evaluate-metric.ts';
import { type SearchOptions, searchLogs } from './search/search-logs.ts';
import { type LogGroup, Stats } from './select/log-group.ts';
import { storeLines } from './testing/store-lines.ts';

const epochNs = 1_767_225_600_000_000_000n;
const ms = 1_000_000n;
const range = { startNs: epochNs, endNs: epochNs + 60_000n * ms };
const instant = { startNs: range.endNs, endNs: range.endNs, stepNs: 0n };
let [older, newer] = [] as LogGroup[];

const linesOf = (app: string, from: number, count: number) => ({
  labels: { app },
  entries: Array.from(
    { length: count },
    (_, i) => [epochNs + BigInt(from + i) * ms, `level=info n=${from + i}`] as const,
  ),
});

beforeAll(async () => {
  // Three pages: the first and the start of the second have the app "a".
  [older] = await storeLines([linesOf('a', 1, 4200), linesOf('b', 4201, 4200)], 'file');
  [newer] = await storeLines([linesOf('a', 10_000, 10)]);
});

/** Notes the rows whose lines are read. */
function watched(group: LogGroup, reads: string[]): LogGroup {
  const { rows } = group;
  const note = (paths: readonly string[], from: number, to: number) =>
    paths.includes('body') && !reads.includes(`${from}-${to}`) && reads.push(`${from}-${to}`);
  const own: RowGroup = {
    rows: rows.rows,
    leaves: rows.leaves,
    range: (path) => rows.range(path),
    known: () => undefined,
    derived: (_, make) => make().value,
    read(paths) {
      note(paths, 0, rows.rows);
      return rows.read(paths);
    },
    readRows(paths, from, to) {
      note(paths, from, to);
      return rows.readRows(paths, from, to);
    },
  };
  return { ...group, rows: own };
}

async function search(query: string, options: Partial<SearchOptions> = {}): Promise<number[]> {
  const entries = await searchLogs(parseLogQuery(query), {
    groups: [older!, newer!],
    ...range,
    limit: 3,
    direction: 'backward',
    ...options,
  });
  return entries.map(({ timeNs }) => Number((timeNs - epochNs) / ms));
}

const metric = (query: string, options: Partial<MetricOptions> = {}) =>
  evaluateMetric(parseQuery(query) as MetricQuery, { groups: [older!, newer!], ...instant, ...options });

test.each(['batch', 'file', 'summarized'] as const)(
  'a trace id in a line is found, and adds no series: %s',
  async (form) => {
    const [id, other] = ['ab'.repeat(16), 'cd'.repeat(16)];
    const entries = [
      [epochNs + 1n * ms, `{"trace_id":"${id}"}`],
      [epochNs + 2n * ms, `{"trace_id":"${other}"}`],
      [epochNs + 3n * ms, `{"trace_id":"${other}"}`, { trace_id: id }],
      [epochNs + 4n * ms, '{}'],
    ] as const;
    const groups = await storeLines([{ labels: { app: 'a' }, entries }], form);
    expect(await search(`{app="a"} | trace_id="${id}"`, { groups })).toEqual([3, 1]);
    expect(await search(`{app="a"} | trace_id!="${id}"`, { groups })).toEqual([4, 2]);
    expect(await search('{app="a"} | trace_id=~"cd.*"', { groups })).toEqual([2]);
    expect(await search('{app="a"} | json | trace_id_extracted!=""', { groups })).toEqual([3]);
    expect(await metric('count_over_time({app="a"}[1m])', { groups })).toHaveProperty('series.length', 2);
  },
);

test('a search stops at its limit, without opening older groups', async () => {
  const stats = new Stats();
  expect(await search('{app="a"}', { stats })).toEqual([10_009, 10_008, 10_007]);
  expect(stats.groupsRead).toBe(1);
});

test('a search without a filter reads the lines of the found rows alone', async () => {
  const reads: string[] = [];
  expect(await search('{app=~".+"} | logfmt', { groups: [watched(older!, reads)] })).toEqual([8400, 8399, 8398]);
  expect(reads).toEqual(['8397-8400']);
});

test('a filter reads the pages of the selected rows alone', async () => {
  const reads: string[] = [];
  expect(
    await search('{app="b"} |= "n=42" | logfmt | n > 4250', { groups: [watched(older!, reads)], direction: 'forward' }),
  ).toEqual([4251, 4252, 4253]);
  expect(reads[0]).toBe('4200-8400');
});

test('the level is looked for only in the lines that the selector has selected', async () => {
  const [group] = await storeLines([linesOf('a', 1, 9000), linesOf('b', 9001, 10)], 'file');
  const reads: string[] = [];
  const { rows } = watched(group!, reads);
  const leaves = new Map([...rows.leaves].filter(([path]) => path !== 'severity_number'));
  const without = <T extends Map<string, unknown> | ReadonlyMap<string, unknown>>(columns: T) =>
    new Map([...columns].filter(([path]) => leaves.has(path))) as unknown as T;
  const readRows: typeof rows.readRows = async (...request) => without(await rows.readRows(...request));
  const groups = [{ ...group!, rows: { ...rows, leaves, readRows } }];
  const { series } = await metric('sum(count_over_time({app="b"} | detected_level="info" [1m]))', { groups });
  expect([series[0]!.values[0], reads]).toEqual([10, ['9000-9010']]);
});

test('a scan of lines reads their pages, and no column', async () => {
  const [group] = await storeLines([linesOf('a', 1, 4200), linesOf('b', 4201, 9000)], 'file');
  const reads: string[] = [];
  const { rows } = group!;
  const own = { ...watched(group!, reads).rows, readPages: rows.readPages!.bind(rows) };
  const groups = [{ ...group!, rows: { ...own, known: rows.known.bind(rows), derived: rows.derived.bind(rows) } }];
  const query = 'sum(sum_over_time({app="b"} |= "00" | logfmt | unwrap n [1m]))';
  const numbers = Array.from({ length: 9000 }, (_, i) => 4201 + i).filter((n) => String(n).includes('00'));
  expect((await metric(query, { groups })).series[0]!.values[0]).toBe(numbers.reduce((a, b) => a + b));
  expect(reads).toEqual([]);
  expect(await search('{app=~".+"} | logfmt | n < 4098', { groups })).toEqual([4097, 4096, 4095]);
});

test('scans at the same time keep their own lines while another core decompresses pages', async () => {
  // A clock that stands makes no wait too long, and is past any pause of an earlier test.
  using _ = jest.spyOn(performance, 'now').mockReturnValue(1e9);
  const starts = [10_000, 30_000];
  const files = await Promise.all(starts.map((from) => storeLines([linesOf('a', from, 16_000)], 'file')));
  const sum = async (groups: LogGroup[]) =>
    (await metric('sum(sum_over_time({app="a"} | logfmt | unwrap n [1m]))', { groups })).series[0]!.values[0];
  using ahead = jest.spyOn(PageReader.prototype, 'decompressAhead');
  expect(await Promise.all([...files.map(sum), search('{app="a"} |= "n=1000"', { groups: files[0]! })])).toEqual([
    ...starts.map((from) => 16_000 * from + (16_000 * 15_999) / 2),
    [10_009, 10_008, 10_007],
  ]);
  expect(ahead.mock.results.some(({ value }) => value !== undefined)).toBe(availableParallelism() > 1);
});

test('pages of lines end with their service, unless they would be short', async () => {
  const streams = [linesOf('a', 1, 3000), linesOf('b', 1, 100), linesOf('c', 1, 1500), linesOf('d', 1, 700)];
  const [{ rows }] = (await storeLines(streams, 'file')) as [LogGroup];
  const pages = await rows.readPages!('body', 0, [...Array(rows.rows).keys()]);
  expect(pages!.map(({ to }) => to)).toEqual([2048, 3000, 4096, 4600, 5300]);
  const groups = [{ ...older!, rows }];
  const { series } = await metric('sum by (app) (sum_over_time({app=~"a|d"} | logfmt | unwrap n [1m]))', { groups });
  expect(series.map(({ values }) => values[0])).toEqual([(3000 * 3001) / 2, (700 * 701) / 2]);
});

test('the lines of a result come from each of their pages', async () => {
  const [group] = await storeLines([linesOf('a', 1000, 9000)], 'file');
  const stats = new Stats();
  const options = { groups: [group!], ...range, limit: 8500, direction: 'backward', stats } as const;
  const entries = await searchLogs(parseLogQuery('{app="a"}'), options);
  expect(entries.map(({ line }) => line)).toEqual(Array.from({ length: 8500 }, (_, i) => `level=info n=${9999 - i}`));
  expect(stats.bytes).toBe(8500 * 'level=info n=1000'.length);
});

test('statistics count the bytes of all pages', async () => {
  const [group] = await storeLines([linesOf('a', 1000, 9000)], 'file');
  const totals = await countLogs(parseLogQuery('{app="a"}'), { groups: [group!], ...range });
  expect(totals).toMatchObject({ entries: 9000, bytes: 9000 * 'level=info n=1000'.length });
});

test('the side file limits the rows that are read', async () => {
  const [reads, stats] = [[] as string[], new Stats()];
  const groups = [
    { ...watched(older!, reads), rowsWith: async () => [{ from: 8192, to: 8400 }] },
    { ...newer!, rowsWith: async () => [] },
  ];
  expect(await search('{app=~".+"} | json |~ "(?i)N=8300"', { groups, stats })).toEqual([8300]);
  expect([reads, stats.groupsSkipped]).toEqual([['8192-8400'], 1]);
});

test('the side file is not asked for a trace id that an attribute has', async () => {
  const [group] = await storeLines(
    [{ labels: { app: 'a' }, entries: [[epochNs, 'line', { trace_id: 'abc' }]] }],
    'file',
  );
  expect(await search('{app="a"} | trace_id="abc"', { groups: [{ ...group!, rowsWith: async () => [] }] })).toEqual([
    0,
  ]);
});

test('the side file excludes a group only if none of its labels passes a line filter', async () => {
  const id = 'ab'.repeat(16);
  const [traced] = await storeLines([{ labels: { app: 'c' }, entries: [[epochNs, 'line', { trace_id: id }]] }], 'file');
  const groups = [older!, newer!, traced!].map((group) => ({ ...group, rowsWith: async () => [] }));
  const stats = new Stats();
  expect(await search('{app=~".+"} |= "absent" or label("app", "b")', { groups, stats, limit: 5000 })).toHaveLength(
    4200,
  );
  expect(stats.groupsSkipped).toBe(2);
  const indexed: LogGroup = {
    ...traced!,
    rowsWith: async (needs) => (needs.type === 'trace' && needs.id === id ? [{ from: 0, to: 1 }] : []),
  };
  expect(await search(`{app=~".+"} |~ "${id}" or label("trace_id", "(?i)${id}")`, { groups: [indexed] })).toEqual([0]);
});

test('counts by level read no lines', async () => {
  const reads: string[] = [];
  const options = {
    groups: [watched(older!, reads)],
    startNs: epochNs,
    endNs: epochNs + 9000n * ms,
    stepNs: 3000n * ms,
  };
  const { series } = await metric(
    'sum by (level, detected_level) (count_over_time({app=~".+"} | drop __error__ [3s]))',
    options,
  );
  expect(series.map(({ labels, values }) => [labels, [...values]])).toEqual([
    [
      ['detected_level', 'info'],
      [3000, 3000, 2400],
    ],
  ]);
  expect(reads).toEqual([]);
});

test('an interval leaves out lines', async () => {
  expect(await search('{app=~".+"}', { intervalNs: 6000n * ms, direction: 'forward' })).toEqual([1, 6001]);
});

test('too many series are an error, or a partial result with a warning', async () => {
  const query = 'count_over_time({app="a"} | logfmt [55s])';
  await expect(metric(query, { seriesMax: 4 })).rejects.toThrow('maximum number of series (4)');
  const { series, warnings } = await metric(query, { seriesMax: 4, partial: true });
  expect([series.length, warnings.length]).toEqual([4, 1]);
});

test('series, samples and lines count against the memory', async () => {
  const options = { memoryBytesMax: 50_000 };
  await expect(metric('topk(1, count_over_time({app="a"} | logfmt [1m]))', options)).rejects.toThrow(
    'more than 50000 bytes',
  );
  await expect(metric('quantile_over_time(0.5, {app="a"} | logfmt | unwrap n [1m]) by ()', options)).rejects.toThrow(
    'more than 50000 bytes',
  );
  await expect(search('{app="a"}', { ...options, limit: 1000 })).rejects.toThrow('ask for fewer lines');
});

test('the labels of a stream count against the memory for each line', async () => {
  const groups = await storeLines([linesOf('a'.repeat(5000), 1, 20)]);
  const options = { groups, memoryBytesMax: 50_000 };
  expect(await search('{app=~".+"}', options)).toEqual([20, 19, 18]);
  await expect(search('{app=~".+"}', { ...options, limit: 20 })).rejects.toThrow('ask for fewer lines');
});

test('a cancelled query ends', async () => {
  await expect(search('{app="a"}', { signal: AbortSignal.abort(new Error('cancelled')) })).rejects.toThrow('cancelled');
});

test.each([
  ['ends in the first', 'level', 1],
  ['finds nothing', 'absent', 33],
])('a search of remote groups that %s opens at once: "%s", %i', async (_, word, count) => {
  let [open, openMax] = [0, 0];
  const groups: LogGroup[] = [];
  async function rowsWith(): Promise<undefined> {
    openMax = Math.max(openMax, ++open);
    await setImmediate();
    open--;
  }
  for (let i = 0; i < 34; i++)
    groups.push({ ...(await storeLines([linesOf('a', 10 * i, 5)]))[0]!, isRemote: true, rowsWith });
  await search(`{app="a"} |= "${word}"`, { groups });
  expect(openMax).toBe(count);
});
