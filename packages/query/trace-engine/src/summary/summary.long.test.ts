import { readFileSync } from 'node:fs';
import { beforeAll, expect, it } from '@jest/globals';
import { openRowGroups } from '@signaldb/columns';
import { bytesReader, createEncoder } from '@signaldb/parquet';
import { Cache } from '@signaldb/runtime/cache';
import {
  bucketNumberOf,
  keyOfLabels,
  type Metrics,
  type MetricsRange,
  parseMetricsQuery,
  parseSearch,
  planOf,
} from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import { Bool, type DataType, Field, Int32, Int64, List, Struct, Table, Utf8, vectorFromArray } from 'apache-arrow';
import { roundToBucket } from '../metrics/quantiles.ts';
import type { SpanFile } from '../run/span-file.ts';
import { spanGroup } from '../run/span-group.ts';
import { fieldValues } from '../tags.ts';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { fileOf, summarize, summaryIn } from '../testing/summarize.ts';
import { ruleOut } from './rule-out.ts';
import { bucketOfDuration, durationInBucket } from './sketch.ts';

const second = 1_000_000_000n;
/** A multiple of all steps. */
const startNs = 1_700_017_200n * second;
const random = seededRandom(29);
const pick = <T>(...values: T[]) => values[random(values.length)]!;

const attribute = (key: string, value: string) => ({ key, value: JSON.stringify({ stringValue: value }) });
const retry = { name: 'retry', attributes: null };
const thrown = (...types: string[]) => ({
  name: 'exception',
  attributes: [
    attribute('exception.message', `${random(1e6)}`),
    ...types.map((one) => attribute('exception.type', one)),
  ],
});

// File 0 is dense. File 1 has half an hour, and file 2 overlaps it, with ids in its names and negative durations.
const [rowsPerFile, secondsOfFiles] = [
  4000,
  [
    [0, 30],
    [840, 1680],
    [1620, 120],
  ],
] as const;
const spans = Array.from({ length: 3 * rowsPerFile }, (_, i) => {
  const file = Math.floor(i / rowsPerFile);
  const [from, seconds] = secondsOfFiles[file]!;
  const code = pick(200n, 500n);
  const [name, parent, isCanary] = [pick('GET', 'POST'), pick(null, 'aa', 'bb'), pick(true, false)];
  return {
    id: i.toString(16).padStart(16, '0'),
    parent,
    service: pick('cart', 'shöp', null),
    name: file === 2 ? `GET /${i}` : name,
    status: pick(0, 0, 2),
    start: startNs + BigInt(from + random(seconds)) * second + pick(1n, second, second - 1n, 12_345n),
    duration: pick(0n, 1024n, 1025n, file === 2 ? -300n : 7n, BigInt(random(1e4)), BigInt(random(1e9))),
    route: name === 'GET' ? '/cart' : null,
    code,
    user: `user ${random(3000)}`,
    isCanary,
    events:
      file === 0 || name === 'POST' || parent !== null || isCanary || code === 200n
        ? null
        : pick([retry], [thrown('A')], [thrown('B'), retry, thrown('A')], [thrown()], []),
    overflow: i === 5 ? [{ key: 'http.route', value: '{"stringValue":"/odd"}' }] : null,
  };
});

const files: SpanFile[] = [];
const scanned = new Set<number>();
beforeAll(async () => {
  const cache = new Cache({ bytesMax: 1 << 26 });
  for (const file of [0, 1, 2]) {
    const own = spans.slice(file * rowsPerFile, (file + 1) * rowsPerFile);
    const column = (key: keyof (typeof spans)[0], type: DataType) =>
      vectorFromArray(own.map((span) => span[key]) as unknown[], type);
    const pair = new Struct([new Field('key', new Utf8()), new Field('value', new Utf8())]);
    const listOf = (type: DataType) => new List(new Field('element', type, true));
    const event = new Struct([new Field('name', new Utf8()), new Field('attributes', listOf(pair), true)]);
    const { batches } = new Table({
      trace_id: column('id', new Utf8()),
      span_id: column('id', new Utf8()),
      parent_span_id: column('parent', new Utf8()),
      service_name: column('service', new Utf8()),
      name: column('name', new Utf8()),
      status_code: column('status', new Int32()),
      start_time: column('start', new Int64()),
      duration_ns: column('duration', new Int64()),
      'span.http.route': column('route', new Utf8()),
      'span.http.status_code': column('code', new Int64()),
      'span.user': column('user', new Utf8()),
      'resource.canary': column('isCanary', new Bool()),
      span_overflow: column('overflow', listOf(pair)),
      events: column('events', listOf(event)),
    });
    const { bytes } = (await createEncoder({ workers: 0 }).encode(batches, { rowGroupRowsMax: 2500 }))[0]!;
    const summary = await summarize(bytes);
    const groups = await openRowGroups(bytesReader(bytes), { cache, key: `${file}` });
    const options = { summary: async () => summary, onRead: () => scanned.add(file) };
    files.push(fileOf(groups.map((rows, ordinal) => spanGroup(`${file} ${ordinal}`, rows, { ...options, ordinal }))));
  }
});

const rangeOf = (step?: number, from = 7, to = 2400): MetricsRange => ({
  startNs: startNs + BigInt(from * 1e9),
  endNs: startNs + BigInt(to * 1e9),
  ...(step && { stepNs: BigInt(step * 1e9) }),
});

async function measure(text: string, own: readonly SpanFile[], range: MetricsRange) {
  scanned.clear();
  const tenants = [{ groups: [], files: own }];
  const query = parseMetricsQuery(text);
  return (await evaluateDense({ query, tenants, range, seriesMax: 1e5, exemplarsMax: 5 })).series;
}

async function samplesOf(text: string, own: readonly SpanFile[], range: MetricsRange) {
  return (await measure(text, own, range)).map(({ labels, samples }) => `${keyOfLabels(labels)} ${samples}`);
}

const withoutSummaries = () => files.map((file) => ({ ...file, summary: async () => undefined }));
const p99 = '{ resource.service.name = "cart" } | quantile_over_time(duration, 0, .5, .99, 1) by (status)';

it.each<[string, string, Parameters<typeof rangeOf>]>([
  ['{} | rate()', '', [120]],
  ['{} | rate()', '', [3600]],
  ['{} | rate() by (resource.service.name)', '1', [15]],
  ['{} | rate() by (resource.service.name)', '12', [1, 3, 1700]],
  ['{ status = unset } | rate()', '012', [1.5]],
  ['{} | count_over_time() by (status)', '1', [undefined, -0.5, 2000.25]],
  ['{ nestedSetParent < 0 && status = error } | count_over_time() by (kind, .service.name)', '', [840]],
  ['{ resource.canary } | count_over_time() by (resource.canary, span.missing)', '', [60, 900, 1000]],
  ['{ span.http.status_code >= 500 } | rate() by (span.http.route)', '0', [840]],
  ['{ name =~ "P.*" || status = error } | histogram_over_time(duration) by (status)', '2', [120]],
  ['{} | histogram_over_time(duration)', '', [840]],
  [p99, '', [840, 7, 1700]],
  [p99, '', [undefined, -9, 9000]],
  [p99, '1', [120]],
  [p99, '1', [600]],
  ['{} | max_over_time(duration) by (status)', '', [60]],
  ['{ status = error } | avg_over_time(duration)', '', [60]],
  ['{ event:name = "exception" } | rate() by (resource.service.name, event.exception.type)', '', [120]],
  ['{ event.exception.type = "A" && event:name != "retry" } | rate() by (event:name)', '', [120]],
  ['{ event.exception.type = nil } | count_over_time() by (event:name)', '', [120]],
  ['{ event.exception.message != nil } | rate()', '012', [120]],
  ['{} | histogram_over_time(duration) by (status)', '12', [undefined, -0.5, 1700.25]],
  [p99, '01', [undefined, 7.5, 2000.25]],
  ['{} | min_over_time(duration)', '012', [60]],
  ['{ span.user = "user 1" || status = error } | rate()', '012', [60]],
  ['{ duration > 800ns } | rate()', '012', [60]],
  ['{ span:parentID = "aa" } | rate()', '012', [60]],
  ['{} | count() > 0 | rate()', '012', [60]],
])('gives %s the samples of a scan, and scans only the files "%s" for %j', async (text, read, range) => {
  const found = await samplesOf(text, files, rangeOf(...range));
  expect([...scanned].sort().join('')).toBe(read);
  expect(found.length).toBeGreaterThan(0);
  expect(found).toEqual(await samplesOf(text, withoutSummaries(), rangeOf(...range)));
});

it.each([
  p99,
  '{ status = error } | avg_over_time(duration)',
  '{ resource.canary } | rate() by (resource.service.name)',
  '{ span.http.status_code >= 500 } | rate() by (span.http.route)',
  '{ event:name = "exception" } | rate() by (event.exception.type)',
])('gives %s the samples of a scan from a summary that version 0.3 has stored', async (text) => {
  const stored = await summaryIn(readFileSync(new URL('../testing/version-1.summaries', import.meta.url)));
  const found = await samplesOf(text, [{ ...files[1]!, summary: async () => stored }], rangeOf(840, 900, 1600));
  expect([...scanned]).toEqual([]);
  expect(found.length).toBeGreaterThan(0);
  expect(found).toEqual(await samplesOf(text, [withoutSummaries()[1]!], rangeOf(840, 900, 1600)));
});

it.each([
  ['is damaged', { read: async () => undefined }],
  ['has columns of another meaning', { isUnchanged: (path: string) => path !== 'service_name' }],
])('scans a file whose summary %s', async (_, change) => {
  const changed = { ...files[1]!, summary: async () => ({ ...(await files[1]!.summary())!, ...change }) };
  const found = await samplesOf(p99, files.with(1, changed), rangeOf(600));
  expect([...scanned]).toEqual([1]);
  expect(found).toEqual(await samplesOf(p99, withoutSummaries(), rangeOf(600)));
});

it('scans only the row groups in which a range ends', async () => {
  const read = new Set<string>();
  const groups = (await files[1]!.groups()).map((group, i) => ({
    ...group,
    // The test's spans aren't ordered by time, so this narrows the bounds of a row group.
    times: i === 0 ? { ...group.times, max: startNs + 1500n * second } : group.times,
    onRead: () => read.add(group.key),
  }));
  await measure('{} | count_over_time()', [fileOf(groups)], rangeOf(undefined, 0, 2000.25));
  expect([...read]).toEqual(['1 1']);
});

it('has exact quantiles in a step with few spans, and rounded ones in the others', async () => {
  const [{ samples }] = (await measure('{} | quantile_over_time(duration, 1)', files, rangeOf(120, 120, 960))) as [
    never,
  ];
  const longest = (from: bigint) => {
    const own = spans.filter(
      ({ start }) => start > startNs + from * second && start <= startNs + (from + 120n) * second,
    );
    return Math.max(...own.map(({ duration }) => Number(duration)));
  };
  expect([samples[0], samples[7]]).toEqual([roundToBucket(longest(0n)) / 1e9, longest(840n) / 1e9]);
});

it.each(['summaries', 'a scan'])('has exemplars from %s that are spans of their series and range', async (source) => {
  const own = source === 'summaries' ? files : withoutSummaries();
  const series = await measure('{ status = error } | rate() by (resource.service.name)', own, rangeOf(60, 900, 2000));
  expect(series).toHaveLength(3);
  for (const { labels, exemplars } of series) {
    expect(exemplars.length).toBeGreaterThan(0);
    for (const { spanId, startNs: start } of exemplars) {
      expect(spans[Number.parseInt(spanId, 16)]).toMatchObject({ status: 2, service: labels[0]![1] ?? null, start });
      expect(start > startNs + 840n * second && start <= startNs + 2040n * second).toBe(true);
    }
  }
});

it.each([
  ['{ status = error && span.http.route = nil } | rate() by (name)', '2'],
  ['{} | rate() by (resource.service.name)', ''],
  ['{} | rate() by (span.user)', '12'],
])('finds the tag values for %s as a scan does, and scans only the files "%s"', async (text, read) => {
  const { pipeline, by } = parseMetricsQuery(text).series as Metrics;
  const times = { min: startNs + 100n * second };
  const options = { condition: planOf(pipeline).found, times, limit: 50, groups: [] };
  const { values: expected } = await fieldValues(by[0]!, { ...options, files: withoutSummaries() });
  scanned.clear();
  expect((await fieldValues(by[0]!, { ...options, files })).values).toEqual(expected);
  expect([expected.length > 0, [...scanned].sort().join('')]).toEqual([true, read]);
});

it.each([
  ['{ name = "POST" && span.http.route = "/cart" && duration > 1ns }', '1'],
  ['{ span.http.status_code = 404 }', '012'],
  ['{ span.http.route = "/odd" }', '12'],
  ['{ span.user = "nobody" }', ''],
  ['{ event.exception.type = "B" }', '0'],
])('lets a search for %s skip the files "%s"', async (text, expected) => {
  const groups = (await Promise.all(files.map((file) => file.groups()))).flat();
  const skipped = await ruleOut(groups, planOf(parseSearch(text).pipeline).found!, undefined);
  expect([...new Set(skipped.map(({ key }) => key[0]))].sort().join('')).toBe(expected);
});

it('keeps the rounded value and the power of two of any duration', () => {
  const powers = Array.from({ length: 64 }, (_, exponent) => 2 ** exponent);
  const durations = powers.flatMap((power) => [
    power - 1,
    power,
    power + 1,
    Math.floor(power * 1.3),
    -power,
    1 - power,
  ]);
  const kept = (ns: number) => [roundToBucket(ns), bucketNumberOf(ns)];
  const stored = (ns: number) => kept(durationInBucket(bucketOfDuration(ns)));
  expect(durations.map(stored)).toEqual(durations.map(kept));
});
