import { beforeAll, expect, it } from '@jest/globals';
import { ColumnCache, openRowGroups, type RowGroup } from '@signaldb/columns';
import { bytesReader, createEncoder } from '@signaldb/parquet';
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
  const file = (await createEncoder({ workers: 0 }).encode(batches, { rowGroupRowsMax: rowsPerGroup }))[0]!.bytes;
  const cache = new ColumnCache({ bytesMax: 1 << 28 });
  const fingerprints = spans.map(({ trace }) => traceFingerprint(Buffer.from(trace), 0, 32));
  const all = await openRowGroups(bytesReader(file), { cache, key: 'file' });
  groups = all.map((rows, i) => {
    const first = all.slice(0, i).reduce((sum, own) => sum + own.rows, 0);
    const own = fingerprints.slice(first, first + rows.rows);
    return spanGroup(`${i}`, watched(rows, i), {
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
const errors = '{} | compare({ status = error }, 2)';

it('lists the frequent values, and leaves out those that hardly occur among many', async () => {
  const found = await compare(errors, groups);
  const listed = (side: string, name: string) =>
    found.filter((line) => line.includes(`"${side}"`) && line.includes(name));
  expect(['span.unique', 'span.late', 'span.mixed'].map((name) => listed('baseline', name).length)).toEqual([0, 1, 2]);
  expect([listed('baseline_total', 'span.unique').length, listed('selection', 'span.unique').length]).toEqual([1, 2]);
  for (const name of ['odd key', 'span.list', 'span.ratio', 'resource.flag', 'rootName', 'rootServiceName'])
    expect(listed('baseline', name)).toHaveLength(2);
});

it('reads only the rows of shared traces from groups outside the range', async () => {
  const ask = (own: readonly SpanGroup[]) => compare(errors, own, second, 32n);
  const expected = await ask(groups.map((group) => ({ ...group, rowsOfTraces: undefined })));
  expect(scanned('name')).toEqual([0, 2, 3]);
  expect(await ask(groups)).toEqual(expected);
  expect(scanned('name')).toEqual([3]);
});
