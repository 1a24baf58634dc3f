// Scans of more spans than a query keeps values of, checked against plain counts.
import { beforeAll, expect, it } from '@jest/globals';
import { openRowGroups, type RowGroup } from '@signaldb/columns';
import { bytesReader, createEncoder } from '@signaldb/parquet';
import { Cache } from '@signaldb/runtime/cache';
import { traceFingerprint } from '@signaldb/side-files/trace-index';
import {
  compareText,
  keyOf,
  keyOfLabels,
  listedCountMin,
  type Metrics,
  parseMetricsQuery,
  type Value,
} from '@signaldb/traceql';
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
import { fieldValues } from '../tags.ts';
import { evaluateDense } from '../testing/dense-metrics.ts';

const second = 1_000_000_000n;
const startNs = 1_700_000_040n * second;
const rowsPerGroup = 40_003;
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
    // It becomes frequent only after rare values are no longer kept.
    late: (group === 3 ? random(20) === 0 : i === 5) ? 7n : BigInt(10 + random(1e5)),
    ratio: pick(-0, Number.NaN, null),
    flag: pick(true, false, null),
    list: i % 50 === 0 ? pick(['a'], ['a', 'b']) : null,
    overflow: i % 100 === 0 ? [{ key: 'odd key', value: pick('{"intValue":"1"}', '{"stringValue":"1"}') }] : null,
  };
});

let file: Uint8Array;
let groups: SpanGroup[];
/** The columns that a query has read whole, each with the number of its group. */
const read: string[] = [];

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
    readRows(...args) {
      read.push(`pages ${ordinal}`);
      return rows.readRows(...args);
    },
    derived: (key, make) => rows.derived(key, make),
    known: (key) => rows.known(key),
    read(paths) {
      for (const path of new Set(paths)) read.push(`${path} ${ordinal}`);
      return rows.read(paths);
    },
  };
}

async function compare(text: string, own: readonly SpanGroup[], stepNs = 5n * second, fromSecond = 0n) {
  read.length = 0;
  const range = { startNs: startNs + fromSecond * second, endNs: startNs + 40n * second, stepNs };
  const tenants = [{ groups: own }];
  const query = parseMetricsQuery(text);
  const { series } = await evaluateDense({ query, tenants, range, seriesMax: 1e5, exemplarsMax: 0 });
  return series.map(({ labels, samples }) => `${keyOfLabels(labels)} ${samples}`);
}

const timesRead = (path: string, group: number): number => read.filter((one) => one === `${path} ${group}`).length;
const errors = '{} | compare({ status = error }, 2)';
const times = { min: startNs, max: startNs + 50n * second };
type Span = (typeof spans)[0];

/** The series of one attribute, for steps of five seconds. */
function expectedSeries(label: string, read: (span: Span) => Value | null): string[] {
  const line = (type: string, value: Value, own: readonly Span[]) => {
    const samples = new Array<number>(9).fill(0);
    for (const { start } of own) samples[Number((start - startNs + 5n * second - 1n) / (5n * second))]!++;
    return `${keyOfLabels([
      ['__meta_type', type],
      [label, value],
    ])} ${samples}`;
  };
  return ['baseline', 'selection'].flatMap((type) => {
    const own = spans.filter((span) => (span.status === 2) === (type === 'selection') && read(span) !== null);
    const listed = [...Map.groupBy(own, (span) => keyOf(read(span)!))]
      .filter(([, same]) => same.length >= listedCountMin(own.length))
      .sort(([a, x], [b, y]) => y.length - x.length || compareText(a, b))
      .slice(0, 2);
    return [
      ...listed.map(([, same]) => line(type, read(same[0]!)!, same)).sort(),
      line(`${type}_total`, undefined, own),
    ];
  });
}

it('lists the most frequent values with exact counts, and counts again only an attribute with a late one', async () => {
  const found = await compare(errors, groups);
  const once = timesRead('span.unique', 0);
  expect(['span.late', 'span.mixed', 'span.ratio'].map((path) => timesRead(path, 0) / once)).toEqual([2, 1, 1]);
  const of = (label: string) => found.filter((line) => line.includes(`"${label}"`));
  for (const name of ['unique', 'mixed', 'late', 'ratio', 'list'] as const)
    expect(of(`span.${name}`)).toEqual(expectedSeries(`span.${name}`, (span) => span[name]));
  expect(of('resource.flag')).toEqual(expectedSeries('resource.flag', ({ flag }) => flag));
  expect(of('name')).toEqual(expectedSeries('name', ({ name }) => name));
  expect([of('span.unique').length, of('span.late').length]).toEqual([4, 5]);
});

it('counts the attributes of few spans among many', async () => {
  const found = await compare('{ status = error } | compare({ status = error }, 2)', groups);
  expect(found).toEqual((await compare(errors, groups)).filter((line) => line.includes('selection')));
});

it('takes the exemplars of counts from one page for all series', async () => {
  read.length = 0;
  const query = parseMetricsQuery('{} | count_over_time() by (name, resource.flag)');
  const range = { startNs: startNs + 5n * second, endNs: startNs + 40n * second, stepNs: 5n * second };
  const { series } = await evaluateDense({ query, tenants: [{ groups }], range, seriesMax: 99, exemplarsMax: 8 });
  expect(series).toHaveLength(9);
  for (const { labels, samples, exemplars } of series) {
    const own = spans.filter(({ name, flag }) => name === labels[0]![1] && flag === (labels[1]?.[1] ?? null));
    const byStep = Map.groupBy(own, ({ start }) => Number((start - startNs - 1n) / range.stepNs));
    const steps = Array.from({ length: 8 }, (_, step) => byStep.get(step)!);
    expect(samples).toEqual(steps.map(({ length }) => length));
    expect(exemplars).toEqual(
      steps.map((all) => ({ traceId: all[0]!.trace, spanId: all[0]!.id, startNs: all[0]!.start, value: all.length })),
    );
  }
  expect(['pages', 'span_id', 'duration_ns'].map((path) => timesRead(path, 1))).toEqual([1, 0, 0]);
});

it('reads no start times of groups that lie within one step', async () => {
  const [series] = await compare('{} | count_over_time()', groups, 30n * second);
  expect(series!.split(' ').at(-1)).toBe(`0,${3 * rowsPerGroup},${rowsPerGroup}`);
  expect(read).toEqual([]);
});

it('reads only the rows of shared traces from other groups', async () => {
  const ask = (own: readonly SpanGroup[]) => compare(errors, own, second, 32n);
  const scanned = () => [0, 1, 2, 3].filter((group) => timesRead('name', group) > 0);
  const expected = await ask(groups.map((group) => ({ ...group, rowsOfTraces: undefined })));
  expect(scanned()).toEqual([0, 2, 3]);
  expect(await ask(groups)).toEqual(expected);
  expect(scanned()).toEqual([3]);
});

it.each(['unique', 'mixed', 'late'] as const)(
  'finds the first values of %s, and the first groups by it',
  async (name) => {
    const tenant = { groups };
    const query = parseMetricsQuery(`{} | count_over_time() by (span.${name})`);
    const [field] = (query.series as Metrics).by;
    const { values } = await fieldValues(field!, { ...tenant, condition: undefined, times, limit: 30 });
    const texts = [...new Set(spans.map((span) => String(span[name])))].sort();
    expect(values.map(({ text }) => text)).toEqual(texts.slice(0, 30));

    const range = { startNs: times.min, endNs: times.max };
    const { series, isCut } = await evaluateDense({ query, tenants: [tenant], range, seriesMax: 30, exemplarsMax: 0 });
    const byKey = [...Map.groupBy(spans, (span) => keyOf(span[name]))].sort(([a], [b]) => compareText(a, b));
    expect(series.map(({ labels, samples }) => [keyOf(labels[0]![1]), ...samples])).toEqual(
      byKey.slice(0, 30).map(([key, own]) => [key, own.length]),
    );
    expect(isCut).toBe(true);
  },
);

it.each<[string, number[]]>([
  ['duration < 10ns', [0, 3]],
  ['duration < 7ns || duration > 1s', []],
  ['duration < 8ns && name != "none"', [0, 3]],
  ['resource.late = 7', []],
])('reads only the groups whose statistics allow %s', async (condition, expected) => {
  const [series] = await compare(`{ ${condition} } | count_over_time()`, groups);
  expect([0, 1, 2, 3].filter((group) => timesRead('start_time', group) > 0)).toEqual(expected);
  expect(/[1-9]/.test(series!)).toBe(expected.length > 0);
});
