// From the results of queries to the numbers that each type of panel draws.
import { expect, test } from '@jest/globals';
import type { Json } from '@signaldb/dashboards';
import { bundled, dataFor, override, series } from './testing/panel-data.ts';

const _ = undefined;
type Named = Record<string, (number | undefined)[]>;

/** The series are named by their keys. */
const dataOf = (type: string, json: Json, named: Named): Json =>
  dataFor(
    { type, targets: [{ expr: 'x', legendFormat: '{{n}}' }], ...json },
    Object.entries(named).map(([n, values]) => series({ n }, ...values)),
  );

/** Defaults for all series, and overrides for `b`. */
const config = (defaults: Json, ofB: Json = {}) => ({
  fieldConfig: { defaults, overrides: [override('byName', 'b', ofB)] },
});
const stacking = { mode: 'normal', group: 'A' };
const stacked = (ofB: Json = {}, custom: Json = {}) => config({ custom: { stacking, ...custom } }, ofB);
const three = { a: [1], b: [10], c: [100] };
const gapped = { a: [2, _, _, _, 6], b: [1, 1, 1, 1, 1] };

test.each<[string, Json, Named, string]>([
  ['a stack', stacked(), three, '1 | 11 | 111'],
  ['the group false', stacked({ 'custom.stacking': { ...stacking, group: false } }), three, '1 | 10 | 101'],
  ['another group', stacked({ 'custom.stacking': { ...stacking, group: 'B' } }), three, '1 | 10 | 101'],
  ['a series below the axis', stacked({ 'custom.transform': 'negative-Y' }), three, '1 | -10 | 101'],
  ['a constant beside a stack', stacked({ 'custom.transform': 'constant' }), three, '1 | 10 | 101'],
  ['bars beside lines', stacked({ 'custom.drawStyle': 'bars' }), three, '1 null | 10 null | 101 null'],
  ['a long gap', {}, gapped, '2 null null null 6 | 1 1 1 1 1'],
  ['a long gap in a stack', stacked(), gapped, '2 null null null 6 | 3 1 1 1 7'],
  ['a bridged gap in a stack', stacked({}, { spanNulls: true }), gapped, '2 3 4 5 6 | 3 4 5 6 7'],
  ['a gap that is too long to bridge', stacked({}, { spanNulls: 120_000 }), gapped, '2 null null null 6 | 3 1 1 1 7'],
  ['a series that comes and goes', stacked(), { a: [_, 5], b: [1, 1, 1] }, 'null 5 null | 1 6 1'],
  ['0 for no value', config({ noValue: '0' }), { a: [_, 5], b: [1, 1, 1] }, '0 5 0 | 1 1 1'],
  [
    "an old graph's zeros",
    { type: 'graph', stack: true, nullPointMode: 'null as zero' },
    gapped,
    '2 0 0 0 6 | 3 1 1 1 7',
  ],
  [
    "an old graph's exception",
    { type: 'graph', stack: true, seriesOverrides: [{ alias: 'b', stack: false }] },
    three,
    '1 | 10 | 101',
  ],
])('a chart draws %s', (_name, json, named, expected) => {
  const { lines } = bundled.linesOf(dataOf('timeseries', json, named).frames, () => '');
  expect(lines.map(({ tops }: Json) => tops.map(String).join(' ')).join(' | ')).toBe(expected);
});

test("the right axis of an old graph doesn't have the limits of the left one", () => {
  const json = {
    yaxes: [{ format: 'percentunit', max: 1 }, { format: 'bytes' }],
    seriesOverrides: [{ alias: 'b', yaxis: 2 }],
  };
  const configs = dataOf('graph', json, { a: [1], b: [5000] }).frames.map(({ fields }: Json) => fields[1].config);
  expect(configs.map(({ unit, max }: Json) => `${unit} ${max}`)).toEqual(['percentunit 1', 'bytes undefined']);
});

const reducing = (calc: string) => ({ options: { reduceOptions: { calcs: [calc] } } });
const joined = { transformations: [{ id: 'joinByLabels', options: { value: 'n' } }] };

test.each<[string, Json, string]>([
  ['the last values', {}, 'a=6 b=4'],
  ['means', reducing('mean'), 'a=3 b=4'],
  ['sums after a join by labels', { ...reducing('sum'), ...joined }, 'a=9 b=4'],
  ['the last values after that join', joined, 'a=6 b=4'],
  ['chosen fields', { options: { reduceOptions: { fields: '/^b$/' } } }, 'b=4'],
  ['units', config({ unit: 'percentunit' }, { unit: 's' }), 'a=600% b=4 s'],
  ["an old panel's total", { type: 'singlestat', valueName: 'total' }, 'a=9 b=4'],
])('a stat shows %s', (_name, json, expected) => {
  const values = bundled.reducedValues(dataOf('stat', json, { a: [1, 2, _, 6], b: [4] }));
  expect(values.map(({ title, text }: Json) => `${title}=${text}`).join(' ')).toBe(expected);
});

test.each([
  [{}, 0, 40],
  [{ unit: 'percent' }, 0, 100],
  [{ min: 10, max: 30 }, 10, 30],
])('a gauge with %j reaches from %d to %d', (defaults, min, max) =>
  expect(bundled.endsOf(bundled.reducedValues(dataOf('gauge', config(defaults), { a: [20], b: [40] }))[0])).toEqual({
    min,
    max,
  }),
);

const buckets = { '+Inf': [1], '0.5': [2], '10.0': [3] };
const samples = { a: [_, 1, 2, 12, 150] };
const calculated = (yBuckets: Json, more: Json = {}) => ({
  options: { calculate: true, calculation: { yBuckets, xBuckets: { value: '2m' } }, ...more },
});

test.each<[string, Json, Named, string, number]>([
  ['sorted buckets', {}, buckets, '0.5:2 10:3 Infinity:1', 1],
  ['buckets without a legend', {}, { '{le="10"}': [1], '{le="2"}': [2] }, '2:2 10:1', 1],
  ['lower bounds', { options: { rowsFrame: { layout: 'ge' } } }, buckets, '0.5:2 10:3 Infinity:1', 0],
  ['buckets within limits', { options: { yAxis: { min: '1', max: 10 } } }, buckets, '10:3', 1],
  ['names', {}, { b: [1], a: [2] }, 'NaN:1 NaN:2', 0.5],
  ['cells of a given size', calculated({ value: '100' }), samples, '100:2,1 200:1', 1],
  ['powers of ten', calculated({ scale: { type: 'log', log: 10 } }), samples, '10:2 100:1 1000:1', 1],
  ['samples within limits', calculated({ value: 10 }, { yAxis: { max: 15 } }), samples, '10:2 20:1', 1],
  ["an old panel's cells", { dataFormat: 'timeseries', yBucketSize: 100, xBucketNumber: 2 }, samples, '100:3 200:1', 1],
])('a heatmap has %s', (_name, json, named, ...expected) => {
  const { rows, labelAt } = bundled.heatmapRows(dataOf('heatmap', json, named));
  expect([rows.map(({ bound, counts }: Json) => `${bound}:${[...counts.values()]}`).join(' '), labelAt]).toEqual(
    expected,
  );
});

test.each<[Json, string, number, number]>([
  [{}, '30,10', 0, 40],
  [{ options: { stacking: 'normal' } }, '30,10', 0, 50],
  [{ options: { stacking: 'percent' } }, '0.75,0.25', 0, 1],
  [config({ min: 5, max: 25 }), '30,10', 5, 25],
  [config({ custom: { axisSoftMax: 95 } }), '30,10', 0, 100],
])('bars with %j are %s, on an axis from %d to %d', (json, ...expected) => {
  const bars = bundled.shownBars(
    bundled.barsOf(dataOf('barchart', json, { a: [30], b: [10], hidden: [500] })),
    new Set(['hidden']),
  );
  const { min, max } = bundled.barAxis(bars, () => 10);
  expect([bars.series.map(({ values }: Json) => values).join(), min, max]).toEqual(expected);
});

test.each([
  [{ bucketSize: 10 }, [1, 6, 12], '0:2 10:1'],
  [{ bucketSize: 10, bucketOffset: 5 }, [1, 6, 12], '-5:1 5:2'],
  [{ bucketSize: 0.1 }, [0.2, 0.3], '0.2:1 0.3:1'],
])('a histogram with %j counts %j as %s', (options, a, expected) => {
  const { categories, series } = bundled.barsOf(dataOf('histogram', { options }, { a }));
  expect(categories.map((name: string, i: number) => `${Number(name)}:${series[0].values[i]}`).join(' ')).toBe(
    expected,
  );
});

test.each([
  [{}, '0-2 < 80, 3-4 < 80, 4-5 80+'],
  [{ spanNulls: 120_000 }, '0-4 < 80, 4-5 80+'],
  [{ spanNulls: true }, '0-4 < 80, 4-10 80+'],
])('a timeline with %j has the periods %s', (custom, expected) => {
  const [{ periods }] = bundled.timelineRows(dataOf('state-timeline', config({ custom }), { a: [1, 2, _, 1, 90] }));
  expect(
    periods.map(({ fromMs, toMs, state }: Json) => `${fromMs / 60_000}-${toMs / 60_000} ${state}`).join(', '),
  ).toBe(expected);
});

test.each([
  [{}, '1 try 2, 1 try 1'],
  [{ sortOrder: 'Ascending', dedupStrategy: 'numbers' }, '2 try 1'],
  [{ displayedFields: ['pod'] }, '1 try 2, 1 pod=a'],
])('logs with %j are %s', (options, expected) => {
  const { fieldOf, frameOf, logRows } = bundled;
  const frame = frameOf([
    fieldOf('labels', 'other', [{ pod: 'a' }, {}]),
    fieldOf('Time', 'time', [1, 2]),
    fieldOf('Line', 'string', ['try 1', 'try 2']),
  ]);
  expect(
    logRows({ panel: { options }, frames: [frame] })
      .map(({ count, text }: Json) => `${count} ${text}`)
      .join(', '),
  ).toBe(expected);
});

test.each([
  ['UTC', '1970-01-02 00:00:00'],
  ['Asia/Kolkata', '1970-01-02 05:30:00'],
])('a table in the zone %s shows %s', (zone, text) =>
  expect(bundled.textOf(dataFor({}, [series({}, 1)], zone).frames[0].fields[0], 86_400_000)).toBe(text),
);

test('a table of spans has a typed column for each attribute', () => {
  const spans = [
    { size: { intValue: '5' } },
    { tier: { stringValue: 'gold' }, id: { intValue: '9007199254740993' } },
  ].map((values) => ({
    startTimeUnixNano: '0',
    attributes: Object.entries(values).map(([key, value]) => ({ key, value })),
  }));
  const { fields } = bundled.spansFrame([{ traceID: 'a', spanSets: [{ spans }] }]);
  expect(Object.fromEntries(fields.map(({ name, values }: Json) => [name, values]))).toMatchObject({
    size: [5, null],
    tier: [null, 'gold'],
    id: [null, '9007199254740993'],
  });
});

test.each([
  ['x', { namespace: 'prod' }, true],
  ['sum by (pod) (x{namespace=~"prod"})', {}, true],
  ['sum by (pod) (x{namespace!="prod"})', {}, false],
])("a pod's logs and traces follow the namespace of %s with %j", (expr, labels, isNarrowed) => {
  const {
    frames: [frame],
    requests,
  } = dataFor({ targets: [{ expr }] }, [series({ pod: 'db-0', cluster: 'pg-main', ...labels }, 1)]);
  const [{ logql, traceql }] = bundled.causeQueries({ frame, field: frame.fields[1] }, requests);
  expect(logql + traceql).not.toContain('pg-main');
  expect([logql.includes('| namespace=~"prod|"'), traceql.includes('namespace.name = "prod"')]).toEqual([
    isNarrowed,
    isNarrowed,
  ]);
});

test('a heatmap keeps the buckets of a native histogram, even if it is to calculate them', () => {
  const panel = { type: 'heatmap', targets: [{ expr: 'x' }], options: { calculate: true } };
  const { rows } = bundled.heatmapRows(dataFor(panel, [series({ __bucket: '0.5' }, 70), series({ __bucket: '2' }, 9)]));
  expect(rows.map(({ bound }: Json) => bound)).toEqual([0.5, 2]);
});

test.each<[Json, string]>([
  [{}, '200 /cart,200 /pay,502 /pay'],
  [{ xField: 'route' }, '/cart,/pay,/pay'],
])('a bar chart of several labels with %j has the names %s', (options, expected) => {
  const found = [
    ['200', '/cart'],
    ['200', '/pay'],
    ['502', '/pay'],
  ].map(([code, route], i) => series({ app: 'shop', code, route }, i));
  const targets = ['x', 'y'].slice(0, options.xField ? 1 : 2).map((expr) => ({ expr, format: 'table' }));
  const bars = bundled.barsOf(dataFor({ type: 'barchart', options, targets }, found));
  expect([String(bars.categories), bars.series[0].values]).toEqual([expected, [0, 1, 2]]);
});

test.each([
  [50, 'up{instance="worker-1:9100", job="node"}'],
  [20, 'worker-1:9100'],
  [9, 'work…9100'],
])('a timeline with room for %d characters names a row %s', (room, expected) => {
  const found = [1, 2].map((n) => series({ __name__: 'up', instance: `worker-${n}:9100`, job: 'node' }, 1));
  const fields = bundled.timelineRows(dataFor({ type: 'state-timeline' }, found)).map(({ field }: Json) => field);
  expect(bundled.rowNames(fields, (text: string) => text.length <= room)[0]).toBe(expected);
});
