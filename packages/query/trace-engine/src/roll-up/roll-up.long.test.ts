import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { openRowGroups } from '@signaldb/columns';
import { bytesReader, createEncoder } from '@signaldb/parquet';
import { policyOf } from '@signaldb/query-kit/policy';
import { Cache } from '@signaldb/runtime/cache';
import { writeSummary } from '@signaldb/side-files/summary';
import { keyOfLabels, type Metrics, parseMetricsQuery, planOf } from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import { type DataType, Field, Int32, Int64, List, Struct, Table, Utf8, vectorFromArray } from 'apache-arrow';
import type { SpanFile } from '../run/span-file.ts';
import { spanGroup } from '../run/span-group.ts';
import type { SpanRollUp } from '../run/span-roll-up.ts';
import type { SpanSummary } from '../run/summary-format.ts';
import type { SpansOfTenant } from '../run/tenant-spans.ts';
import { joinSummaries } from '../summary/build-summary.ts';
import { attributeNames, fieldValues } from '../tags.ts';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { fileOf, summarize, summaryIn } from '../testing/summarize.ts';
import { buildRollUp, spanRollUpBuilder } from './build-roll-up.ts';
import { hourNs } from './intervals.ts';

const baseHour = 480_000;
const nsAt = (minutes: number): bigint => BigInt(60 * baseHour + minutes) * 60_000_000_000n;
const random = seededRandom(7);
const pick = <T>(...values: T[]) => values[random(values.length)]!;

// Hour 1 has 200 services with 9,600 routes, and one with ids in its names. Hours 2 and 3 share a file.
const periods = [
  { hours: [0], rows: 4000 },
  { hours: [1], rows: 90_000 },
  { hours: [2, 3], rows: 12_000 },
];
const spans = periods.flatMap(({ hours, rows }, period) =>
  Array.from({ length: rows }, (_, i) => {
    const service = period !== 1 ? `s${random(2)}` : i < 4000 ? 'ids' : `s${random(200)}`;
    const route = `/${service}/${service === 'ids' ? i : random(period === 1 ? 48 : 2)}`;
    return {
      period,
      id: `${period}${i}`.padStart(16, '0'),
      service,
      name: route,
      namespace: service === 's1' ? 'shop' : 'other',
      pod: `${service}-${period}`,
      status: service === 's0' ? pick(0, 2) : 0,
      start: nsAt(60 * pick(...hours) + random(60)) + pick(0n, 1n, 59_999_999_999n),
      duration:
        i % 500 === 0
          ? pick(-7n, 2n ** 53n - 1n, -nsAt(0))
          : pick(0n, 1024n, 1025n, BigInt(random(1e4)), BigInt(random(1e9))),
      address: service === 's0' && period === 0 ? `10.0.${random(500)}` : 'db',
      secret: period === 1 && service === 's0' ? 'yes' : null,
      events: service === 's1' && period === 2 ? pick(null, [{ name: 'retry' }]) : null,
    };
  }),
);

async function parquetOf(own: typeof spans): Promise<Uint8Array> {
  const column = (key: keyof (typeof spans)[0], type: DataType = new Utf8()) =>
    vectorFromArray(own.map((span) => span[key]) as unknown[], type);
  const ids = column('id');
  const { batches } = new Table({
    trace_id: ids,
    span_id: ids,
    service_name: column('service'),
    name: column('name'),
    status_code: column('status', new Int32()),
    start_time: column('start', new Int64()),
    duration_ns: column('duration', new Int64()),
    'resource.k8s.namespace.name': column('namespace'),
    'resource.k8s.pod.name': column('pod'),
    'span.server.address': column('address'),
    'span.secret': column('secret'),
    events: column('events', new List(new Field('element', new Struct([new Field('name', new Utf8())]), true))),
  });
  return (await createEncoder({ workers: 0 }).encode(batches, { rowGroupRowsMax: 50_000 }))[0]!.bytes;
}

let path: string;
const files: SpanFile[] = [];
const stored: Record<string, Partial<SpansOfTenant>> = {};
/** What the last query has read or reported. */
const events = new Set<string>();
const onLeftOut: SpanSummary['onLeftOut'] = (column, service) => events.add(`${service} lacks ${column}`);

async function build(hours: number[], parquets: Uint8Array[], rows: number, blockRowsMax = 50_000) {
  const own = parquets.map((bytes) => ({
    uri: '',
    rows,
    minMs: 0,
    maxMs: 0,
    data: bytesReader(bytes),
    sideFile: undefined,
  }));
  const input = { baseHour: baseHour + hours[0]!, hours: hours.map((hour) => baseHour + hour) };
  expect(
    await buildRollUp({ ...input, table: 'traces', files: own, neighbours: [], path }, { blockRowsMax, blocksMax: 2 }),
  ).toBe('built');
  return { ...input, file: bytesReader(await readFile(path)) };
}

/** The segment that was written last, in place of some periods. */
async function rollUpOf(...kept: number[]): Promise<SpanRollUp> {
  const summary = { ...(await summaryIn(await readFile(path))), onLeftOut } as unknown as SpanRollUp['summary'];
  return {
    ...{ key: '', baseHour, bytes: 0, rows: spans.length, summary },
    times: { min: nsAt(0), max: nsAt(0) + 4n * hourNs - 1n },
    hours: kept.flatMap((period) => periods[period]!.hours),
    async files() {
      events.add('files');
      return kept.map((period) => files[period]!);
    },
  };
}

beforeAll(async () => {
  path = join(await mkdtemp(join(tmpdir(), 'roll-up-')), 'segment');
  const cache = new Cache({ bytesMax: 1 << 26 });
  const inputs = [];
  for (const [period, { hours, rows }] of periods.entries()) {
    const bytes = await parquetOf(spans.filter((span) => span.period === period));
    const summary = { ...(await summarize(bytes)), onLeftOut };
    const options = { summary: async () => summary, onRead: () => events.add('rows') };
    const groups = await openRowGroups(bytesReader(bytes), { cache, key: `${period}` });
    files.push(fileOf(groups.map((own, ordinal) => spanGroup(`${period} ${ordinal}`, own, { ...options, ordinal }))));
    inputs.push(await build(hours, [bytes], rows));
  }
  await spanRollUpBuilder.merge({ table: 'traces', inputs, baseHour, path });
  stored.summaries = { files };
  stored.merged = { rollUps: [await rollUpOf(0, 1, 2)] };
  stored.outdated = { rollUps: [await rollUpOf(0, 2)], files: [files[1]!] };
  const input = { file: bytesReader(await readFile(path)), baseHour, hours: [baseHour, baseHour + 2, baseHour + 3] };
  await spanRollUpBuilder.merge({ table: 'traces', inputs: [input], baseHour, path });
  stored.trimmed = { rollUps: [await rollUpOf(0, 2)], files: [files[1]!] };
}, 120_000);
afterAll(() => rm(join(path, '..'), { recursive: true }));

const raw = (own = files) => ({ files: own.map((file) => ({ ...file, summary: async () => undefined })) });
const changed = (change: Partial<SpanRollUp['summary']>) => ({
  rollUps: stored.merged!.rollUps!.map((one) => ({ ...one, summary: { ...one.summary, ...change } })),
});

async function measure(text: string, own: Partial<SpansOfTenant>, step?: number, seriesMax = 1e5) {
  events.clear();
  const range = { startNs: nsAt(step ?? 0), endNs: nsAt(240), ...(step && { stepNs: nsAt(step) - nsAt(0) }) };
  const query = parseMetricsQuery(text);
  return (await evaluateDense({ query, tenants: [{ groups: [], ...own }], range, seriesMax, exemplarsMax: 3 })).series;
}

const samplesOf = async (...query: Parameters<typeof measure>) =>
  (await measure(...query)).map(({ labels, samples }) => `${keyOfLabels(labels)} ${samples}`);

it.each<[string, number | undefined]>([
  ['{} | rate() by (resource.service.name, status)', 60],
  ['{} | rate() by (status)', 1],
  ['{} | count_over_time() by (status)', undefined],
  ['{} | count_over_time() by (resource.k8s.pod.name)', 15],
  ['{ resource.service.name =~ "s1|s99" } | rate() by (name, event:name)', 5],
  ['{ resource.service.name =~ "s0|s99" } | quantile_over_time(duration, .5, .99) by (name)', 60],
  ['{ span.secret = nil } | quantile_over_time(duration, .9) by (status)', 120],
  ['{} | quantile_over_time(duration, .7, 1) by (resource.service.name)', undefined],
  ['{} | histogram_over_time(duration) by (status)', 10],
  ['{} | histogram_over_time(duration)', undefined],
  ['{} | avg_over_time(duration) by (status)', 120],
  ['{} | max_over_time(duration) by (resource.service.name)', 60],
])('gives %s by %s minutes the samples of a scan, without one', async (text, step) => {
  const expected = await samplesOf(text, raw(), step);
  expect(expected.length).toBeGreaterThan(0);
  for (const [state, own] of Object.entries(stored))
    expect([state, await samplesOf(text, own, step), [...events]]).toEqual([state, expected, []]);
});

it('counts as many spans in one step as in all hourly ones', async () => {
  const total = async (step?: number) =>
    (await measure('{} | count_over_time()', stored.merged!, step))[0]!.samples.reduce((a, b) => a! + b!);
  expect(await total()).toBe(await total(60));
});

it.each<[string, number, string[], number?]>([
  ['{ name =~ ".*/7" } | rate()', 60, ['ids lacks name', 'files', 'rows']],
  ['{} | rate() by (span.server.address)', 60, ['s0 lacks span.server.address', 'files', 'rows']],
  ['{} | histogram_over_time(duration)', 2, ['files']],
  ['{} | rate() by (resource.service.name)', 60, ['files', 'rows'], 5],
])('reads files for %s by %s minutes', async (text, step, read, seriesMax = 1e5) => {
  const expected = await samplesOf(text, raw(), step, seriesMax);
  expect([await samplesOf(text, stored.merged!, step, seriesMax), [...events]]).toEqual([expected, read]);
});

it.each(['operations', 'operations 300 counts 1'])('reads files if the part %s is damaged', async (damaged) => {
  const { read } = stored.merged!.rollUps![0]!.summary;
  const own = changed({ read: async (name, blocks) => (name === damaged ? undefined : read(name, blocks)) });
  const expected = await samplesOf('{} | rate() by (span.secret)', raw(), 5);
  expect([await samplesOf('{} | rate() by (span.secret)', own, 5), [...events]]).toEqual([expected, ['files']]);
});

it('applies selectors', async () => {
  const expected = await samplesOf('{ resource.k8s.namespace.name = "shop" } | rate() by (name)', raw(), 60);
  const own = changed({ policy: policyOf(['{namespace="shop"}']) });
  expect([await samplesOf('{} | rate() by (name)', own, 60), [...events]]).toEqual([expected, []]);
});

it('has exemplars that are spans of their series', async () => {
  const series = await measure('{} | rate() by (status)', { rollUps: stored.outdated!.rollUps }, 60);
  expect(series).toHaveLength(2);
  for (const [i, { exemplars }] of series.entries()) {
    const found = exemplars.map(({ spanId }) => spans.find(({ id }) => id === spanId)!);
    expect(found).toMatchObject(exemplars.map(({ startNs }) => ({ start: startNs, status: 2 * i })));
    expect(new Set(found.map(({ period }) => period))).toEqual(new Set([0, 2]));
  }
});

it.each([
  '{ resource.service.name = "s0" } | rate() by (name)',
  '{ resource.service.name = "s1" } | rate() by (event:name)',
  '{} | rate() by (resource.k8s.pod.name)',
])('lists the tags and values of %s, from the hours that count', async (text) => {
  const { pipeline, by } = parseMetricsQuery(text).series as Metrics;
  const list = async (own: Partial<SpansOfTenant>) => {
    events.clear();
    const options = { condition: planOf(pipeline).found, times: {}, limit: 500, groups: [], ...own };
    return [(await fieldValues(by[0]!, options)).values, (await attributeNames(['span', 'resource'], options)).names];
  };
  const [all, some] = [await list(raw()), await list(raw(files.toSpliced(1, 1)))];
  for (const own of [stored.summaries!, stored.merged!]) expect([await list(own), events.size]).toEqual([all, 0]);
  for (const { rollUps } of [stored.outdated!, stored.trimmed!])
    expect([await list({ rollUps }), events.size]).toEqual([some, 0]);
});

it.each([
  ['merged', true],
  ['trimmed', false],
])('has strings of hour 1 when it is %s: %s', async (state, expected) => {
  const { blocks, read } = stored[state]!.rollUps![0]!.summary;
  const parts = await Promise.all(Object.keys(blocks[0]!.parts).map(async (name) => (await read(name, blocks))![0]!));
  const strings = parts.flatMap((part) => part.names.map((name) => [name, part.column(name) && part.strings(name)]));
  expect(/secret|s199|s0-1/.test(JSON.stringify([blocks, strings]))).toBe(expected);
});

it.each([
  [0, true],
  [1, false],
])('joins three summaries like that of hour %s: %s', async (period, isJoined) => {
  const { blocks } = (await files[period]!.summary())!;
  const bytes = writeSummary(blocks.map((block) => ({ ...block, parts: {} })));
  const joined = await joinSummaries([0, 2, 4].map((firstRowGroup) => ({ bytes, firstRowGroup })));
  expect(joined !== undefined).toBe(isJoined);
});

it.each([
  ['resource.k8s.namespace.name', []],
  ['resource.k8s.pod.name', ['rows']],
])('reads the end of a range only for new values of %s', async (tag, read) => {
  const [field] = (parseMetricsQuery(`{} | rate() by (${tag})`).series as Metrics).by;
  const options = { condition: undefined, times: { max: nsAt(60) }, limit: 500, groups: [] };
  const { values: expected } = await fieldValues(field!, { ...options, ...raw() });
  const rollUps = [{ ...stored.merged!.rollUps![0]!, hours: [0] }];
  events.clear();
  const { values } = await fieldValues(field!, { ...options, rollUps, files: [files[1]!] });
  expect([values, [...events]]).toEqual([expected, read]);
});

it('rolls up more blocks than it merges at a time', async () => {
  await build([0], new Array(5).fill(await parquetOf([{ ...spans[0]!, start: nsAt(1) }])), 1, 1);
  const [total] = await measure('{} | count_over_time()', { rollUps: [await rollUpOf(0)] });
  expect(total!.samples).toEqual([5]);
});
