import { beforeAll, expect, it } from '@jest/globals';
import { ColumnCache, openRowGroups } from '@signaldb/columns';
import { bytesReader, createEncoder } from '@signaldb/parquet';
import { keyOfLabels, parseMetricsQuery } from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import { Int32, Int64, Table, Utf8, vectorFromArray } from 'apache-arrow';
import { type SpanGroup, spanGroup } from '../run/span-group.ts';
import { TracePlaces } from '../run/trace-places.ts';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { buildSummary } from './build-summary.ts';
import { numbersText, readNumbers } from './format.ts';
import { openSummary, summaryKind } from './read-summary.ts';

const second = 1_000_000_000n;
const startNs = 1_700_000_040n * second;
const rowsPerGroup = 8000;
const random = seededRandom(29);
const pick = <T>(...values: T[]) => values[random(values.length)]!;

// The spans of the second row group have ids in their names, and those of the third come from too many services.
const spans = Array.from({ length: 3 * rowsPerGroup }, (_, i) => ({
  id: i.toString(16).padStart(16, '0'),
  parent: pick(null, 'aa', 'bb'),
  service: i >= 2 * rowsPerGroup ? `service ${random(900)}` : pick('cart', 'shop', null),
  name: i >= rowsPerGroup ? `GET /${i}` : pick('GET', 'POST'),
  kind: pick(2, 3),
  status: pick(0, 0, 2, null),
  start: startNs + BigInt(random(200)) * second + pick(0n, 1n, second - 1n, 12_345n),
  duration: pick(0n, 1024n, 1025n, 2048n, 700n),
}));

let summary: Uint8Array;
let groups: SpanGroup[];
const scanned = new Set<number>();
beforeAll(async () => {
  const column = (key: keyof (typeof spans)[0], type: Utf8 | Int32 | Int64) =>
    vectorFromArray(
      spans.map((span) => span[key]),
      type,
    );
  const { batches } = new Table({
    trace_id: column('id', new Utf8()),
    span_id: column('id', new Utf8()),
    parent_span_id: column('parent', new Utf8()),
    service_name: column('service', new Utf8()),
    name: column('name', new Utf8()),
    kind: column('kind', new Int32()),
    status_code: column('status', new Int32()),
    start_time: column('start', new Int64()),
    duration_ns: column('duration', new Int64()),
  });
  const [file] = await createEncoder({ workers: 0 }).encode(batches, { rowGroupRowsMax: rowsPerGroup });
  const cache = new ColumnCache({ bytesMax: 1 << 26 });
  summary = await buildSummary(bytesReader(file!.bytes));
  const summaries = await openSummary(summaryKind.open(summary), { cache, key: 'summary' });
  groups = (await openRowGroups(bytesReader(file!.bytes), { cache, key: 'file' })).map((rows, i) =>
    spanGroup(`${i}`, rows, { summaries: async () => summaries.get(i), onRead: () => scanned.add(i) }),
  );
});

async function measure(text: string, own: readonly SpanGroup[], stepNs: bigint) {
  // Both ends cut the row groups.
  const range = { startNs: startNs + 30n * second, endNs: startNs + 150n * second, stepNs };
  const tenants = [{ groups: own, places: new TracePlaces() }];
  const query = parseMetricsQuery(text);
  return (await evaluateDense({ query, tenants, range, seriesMax: 1e5, exemplarsMax: 5 })).series;
}

it.each<[string, number[], bigint?]>([
  ['{} | rate()', [2]],
  ['{} | rate() by (resource.service.name)', [2], second],
  ['{ nestedSetParent < 0 && status = error } | count_over_time() by (kind, status)', [2], 7n * second],
  ['{ nestedSetParent < 0 && true } | histogram_over_time(duration)', [2]],
  ['{ resource.service.name =~ "c.*" || kind = client } | histogram_over_time(duration) by (status)', [2]],
  ['{ name != "GET" && kind = server && status = error } | rate()', [1, 2]],
  ['{ name != "POST" } | histogram_over_time(duration)', [0, 1, 2]],
  ['{ status = unset } | rate()', [0, 1, 2], 1_500_000_000n],
  ['{ duration > 800ns } | rate()', [0, 1, 2]],
  ['{ span:parentID = "aa" || kind = server } | rate()', [0, 1, 2]],
  ['{ .service.name = "cart" || kind = server } | rate()', [0, 1, 2]],
  ['{} | max_over_time(duration)', [0, 1, 2]],
  ['{} | count() > 0 | rate()', [0, 1, 2]],
])('gives %s the samples of a scan, and scans only the row groups %j', async (text, read, stepNs = 15n * second) => {
  scanned.clear();
  const found = await measure(text, groups, stepNs);
  expect([...scanned].sort()).toEqual(read);
  const withoutSummary = groups.map((group) => ({ ...group, summaries: undefined }));
  const samplesOf = (all: typeof found) => Object.fromEntries(all.map((s) => [keyOfLabels(s.labels), s.samples]));
  expect(found.length).toBeGreaterThan(0);
  expect(samplesOf(found)).toEqual(samplesOf(await measure(text, withoutSummary, stepNs)));
});

it('has exemplars that are spans of their series', async () => {
  const series = await measure('{ status = error } | rate() by (resource.service.name)', groups.slice(0, 1), second);
  expect(series).toHaveLength(3);
  for (const { labels, exemplars } of series) {
    expect(exemplars.length).toBeGreaterThan(0);
    for (const { spanId, startNs: start } of exemplars)
      expect(spans[Number.parseInt(spanId, 16)]).toMatchObject({ status: 2, service: labels[0]![1] ?? null, start });
  }
});

it('rejects a summary with a changed bit, or a part of one', () => {
  for (const at of [0, 4, 9, summary.length >> 1])
    expect(() => summaryKind.open(summary.with(at, summary[at]! ^ 1))).toThrow('damaged');
  expect(() => summaryKind.open(summary.subarray(0, 6))).toThrow('damaged');
});

it('writes numbers as the format says', () => {
  expect(numbersText([0, 31, 32, 1000])).toBe(' ?@!H?');
  const numbers = new Float64Array(5);
  expect(readNumbers(Buffer.from(' ?@!H?'), numbers, 1)).toBe(5);
  expect([...numbers]).toEqual([0, 0, 31, 32, 1000]);
});
