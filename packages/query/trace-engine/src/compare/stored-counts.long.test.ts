import { readFileSync } from 'node:fs';
import { beforeAll, expect, it } from '@jest/globals';
import { openRowGroups, type RowGroup } from '@signaldb/columns';
import { bytesReader, createEncoder } from '@signaldb/parquet';
import { Cache } from '@signaldb/runtime/cache';
import { traceFingerprint } from '@signaldb/side-files/trace-index';
import { keyOfLabels, parseMetricsQuery } from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import {
  Bool,
  type DataType,
  Field,
  Float64,
  Int32,
  Int64,
  List,
  Struct,
  Table,
  Utf8,
  vectorFromArray,
} from 'apache-arrow';
import { type SpanGroup, spanGroup } from '../run/span-group.ts';
import { TracePlaces } from '../run/trace-places.ts';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { summarize } from '../testing/summarize.ts';
import { buildValueCounts } from './build-values.ts';
import {
  mergeValueCounts,
  numbersText,
  openValueCounts,
  readNumbers,
  unpackCounts,
  valueOfStored,
} from './values-format.ts';

const second = 1_000_000_000n;
const startNs = 1_700_000_040n * second;
const rowsPerGroup = 28_003;
const random = seededRandom(29);
const pick = <T>(...values: T[]) => values[random(values.length)]!;

// Each row group has ten seconds. Traces have ten spans, so the borders cut some. The last group has late spans of others.
const spans = Array.from({ length: 4 * rowsPerGroup }, (_, i) => {
  const group = Math.floor(i / rowsPerGroup);
  const isLate = group === 3 && i % 5000 === 0;
  return {
    trace: (isLate ? i % 7 : Math.floor(i / 10)).toString(16).padStart(32, '0'),
    id: i.toString(16).padStart(16, '0'),
    parent: i % 10 === 0 && i % 170 !== 0 ? null : 'aa',
    service: pick('cart', 'shop', null),
    name: pick('GET', 'POST', ''),
    status: random(50) === 0 ? 2 : pick(0, 1, null),
    start: startNs + BigInt(10 * group + random(10)) * second + pick(1n, second, 12_345n),
    unique: `session ${i}`,
    mixed: random(3) === 0 ? pick('/', '/cart') : `/item/${random(1e5)}`,
    // It is frequent in all spans, but rare in the first group.
    late: random(group === 0 ? 5000 : 20) === 0 ? 7n : BigInt(10 + random(1e5)),
    ratio: pick(-0, Number.NaN, null),
    flag: pick(true, false, null),
    list: i % 50 === 0 ? pick(['a'], ['a', 'b']) : null,
    overflow: i % 100 === 0 ? [{ key: 'odd key', value: pick('{"intValue":"1"}', '{"stringValue":"1"}') }] : null,
  };
});

let file: Uint8Array;
let groups: SpanGroup[];
/** The columns that a query has read whole, each with the number of its group. */
const read = new Set<string>();

beforeAll(async () => {
  const column = (key: keyof (typeof spans)[0], type: DataType) =>
    vectorFromArray(spans.map((span) => span[key]) as unknown[], type);
  const pair = new Struct([new Field('key', new Utf8()), new Field('value', new Utf8())]);
  const { batches } = new Table({
    trace_id: column('trace', new Utf8()),
    span_id: column('id', new Utf8()),
    parent_span_id: column('parent', new Utf8()),
    service_name: column('service', new Utf8()),
    name: column('name', new Utf8()),
    status_code: column('status', new Int32()),
    start_time: column('start', new Int64()),
    duration_ns: column('late', new Int64()),
    'span.unique': column('unique', new Utf8()),
    'span.mixed': column('mixed', new Utf8()),
    'span.late': column('late', new Int64()),
    'span.ratio': column('ratio', new Float64()),
    'resource.flag': column('flag', new Bool()),
    'span.list': column('list', new List(new Field('element', new Utf8(), true))),
    span_overflow: column('overflow', new List(new Field('element', pair, true))),
  });
  file = (await createEncoder({ workers: 0 }).encode(batches, { rowGroupRowsMax: rowsPerGroup }))[0]!.bytes;
  const cache = new Cache({ bytesMax: 1 << 28 });
  const summary = await summarize(file);
  const counts = openValueCounts(await buildValueCounts(bytesReader(file)));
  const fingerprints = spans.map(({ trace }) => traceFingerprint(Buffer.from(trace), 0, 32));
  const all = await openRowGroups(bytesReader(file), { cache, key: 'file' });
  groups = all.map((rows, i) => {
    const first = all.slice(0, i).reduce((sum, own) => sum + own.rows, 0);
    const own = fingerprints.slice(first, first + rows.rows);
    return spanGroup(`${i}`, watched(rows, i), {
      ordinal: i,
      summary: async () => summary,
      valueCounts: async () => counts.get(i),
      fingerprints: async () => Uint32Array.from(new Set(own)),
      rowsOfTraces: async (wanted) => own.flatMap((one, from) => (wanted.includes(one) ? { from, to: from + 1 } : [])),
    });
  });
}, 60_000);

function watched(rows: RowGroup, ordinal: number): RowGroup {
  return {
    rows: rows.rows,
    leaves: rows.leaves,
    range: (path) => rows.range(path),
    readRows: (...args) => rows.readRows(...args),
    derived: (key, make) => rows.derived(key, make),
    known: (key) => rows.known(key),
    read(paths) {
      for (const path of paths) read.add(`${path} ${ordinal}`);
      return rows.read(paths);
    },
  };
}

async function compare(text: string, own: readonly SpanGroup[], stepNs = 5n * second, fromSecond = 0n) {
  read.clear();
  const range = { startNs: startNs + fromSecond * second, endNs: startNs + 40n * second, stepNs };
  const tenants = [{ groups: own, places: new TracePlaces() }];
  const query = parseMetricsQuery(text);
  const { series } = await evaluateDense({ query, tenants, range, seriesMax: 1e5, exemplarsMax: 0 });
  return series.map(({ labels, samples }) => `${keyOfLabels(labels)} ${samples}`);
}

const scanned = (path: string): number[] => [0, 1, 2, 3].filter((i) => read.has(`${path} ${i}`));
const withoutCounts = (group: SpanGroup): SpanGroup => ({ ...group, valueCounts: undefined });
const errors = '{} | compare({ status = error }, 2)';

it('scans only the attribute whose frequent value some counts lack, and leaves out values that hardly occur', async () => {
  const found = await compare(errors, groups);
  expect(['span.late', 'span.mixed', 'span.unique', 'name'].map(scanned)).toEqual([[0, 1, 2, 3], [], [], []]);
  expect(found).toEqual(await compare(errors, groups.map(withoutCounts)));
  const listed = (side: string, name: string) =>
    found.filter((line) => line.includes(`"${side}"`) && line.includes(name));
  expect(['span.unique', 'span.late', 'span.mixed'].map((name) => listed('baseline', name).length)).toEqual([0, 1, 2]);
  expect([listed('baseline_total', 'span.unique').length, listed('selection', 'span.unique').length]).toEqual([1, 2]);
  for (const name of ['odd key', 'span.list', 'span.ratio', 'resource.flag', 'rootName', 'rootServiceName'])
    expect(listed('baseline', name)).toHaveLength(2);
});

it.each<[string, number[], bigint?, bigint?]>([
  ['{ nestedSetParent < 0 && true } | compare({ status = error })', []],
  ['{ name != "none" } | compare({ status != error })', [], second, 17n],
  ['{ status = error } | compare({ span:parentID = nil })', [], 40n * second],
  [errors, [2], 12_500_000_000n],
  ['{ name = "GET" } | compare({ status = error })', [0, 1, 2, 3]],
  ['{} | compare({ status = ok })', [0, 1, 2, 3]],
  ['{} | compare({ duration > 500ns })', [0, 1, 2, 3]],
  [`{} | compare({ status = error }, 10, ${startNs}, ${startNs + 7n * second})`, [0, 1, 2, 3]],
])(
  'answers %s as a scan does, and scans the row groups %j',
  async (text, expected, stepNs = 5n * second, fromSecond = 0n) => {
    const found = await compare(text, groups, stepNs, fromSecond);
    expect(scanned('span.ratio')).toEqual(expected);
    expect(found.length).toBeGreaterThan(20);
    expect(found).toEqual(await compare(text, groups.map(withoutCounts), stepNs, fromSecond));
  },
);

it.each<[string, (group: SpanGroup) => SpanGroup]>([
  ['has no counts', withoutCounts],
  ["doesn't know the rows of traces", (group) => ({ ...group, rowsOfTraces: undefined })],
])('gives traces their roots if a group %s', async (_, change) => {
  const expected = await compare(errors, groups.map(withoutCounts));
  for (const i of [0, 3]) expect(await compare(errors, groups.with(i, change(groups[i]!)))).toEqual(expected);
});

it('reads only the rows of shared traces from groups outside the range', async () => {
  const ask = (own: readonly SpanGroup[]) => compare(errors, own.map(withoutCounts), second, 32n);
  const expected = await ask(groups.map((group) => ({ ...group, rowsOfTraces: undefined })));
  expect(scanned('name')).toEqual([0, 2, 3]);
  expect(await ask(groups)).toEqual(expected);
  expect(scanned('name')).toEqual([3]);
});

it('scans a group whose columns have changed since it was counted', async () => {
  const { rows } = groups[2]!;
  const leaves = new Map([...rows.leaves].filter(([path]) => path !== 'span.list'));
  for (const change of [{ leaves }, { fieldIds: new Map([['span.list', 7]]) }]) {
    await compare(errors, groups.with(2, { ...groups[2]!, rows: { ...rows, ...change } }));
    expect(scanned('span.ratio')).toEqual([2]);
  }
});

it('reads nothing if no span matches', async () => {
  const unplaced = groups.map((group) => ({ ...group, fingerprints: () => Promise.reject(new Error('not needed')) }));
  expect(await compare('{ name = "none" } | compare({ status = error })', unplaced)).toEqual([]);
  expect(read.size).toBe(0);
});

it('reads version 1, joins it, and rejects it with a changed bit', () => {
  const bytes = readFileSync(new URL('../testing/version-1.values', import.meta.url));
  const joined = openValueCounts(mergeValueCounts([0, 3].map((firstRowGroup) => ({ bytes, firstRowGroup }))));
  expect([...joined.keys()]).toEqual([0, 3]);
  const { attributes, slices } = unpackCounts(joined.get(3)!);
  expect(slices).toEqual([['1700000040000000001', '1700000040000002000']]);
  const { values, counts } = attributes.find(({ label }) => label === 'span.n')!;
  expect([values.map(valueOfStored), counts]).toEqual([[0n, 1n], ' !"H?!"H?']);
  for (const at of [0, 4, 9, bytes.length >> 1])
    expect(() => openValueCounts(bytes.with(at, bytes[at]! ^ 1))).toThrow('damaged');
});

it('writes numbers as the format says', () => {
  expect(numbersText([0, 31, 32, 1000])).toBe(' ?@!H?');
  const numbers = new Float64Array(5);
  expect(readNumbers(Buffer.from(' ?@!H?'), numbers, 1)).toBe(5);
  expect([...numbers]).toEqual([0, 0, 31, 32, 1000]);
});
