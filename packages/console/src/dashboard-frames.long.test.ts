import { setTimeout } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { type Json, transformationIds } from '@signaldb/dashboards';
import { bundled, dataFor, override, series } from './testing/panel-data.ts';

const pods = [series({ pod: 'a' }, 1536), series({ pod: 'b' }, 3)];
const framesFor = (json: Json, found: readonly Json[] = pods): Json[] => dataFor(json, found).frames;

/** Each column other than times, as its name and its values. */
const columnsFor = (json: Json, found?: readonly Json[]): string[] =>
  framesFor(json, found)
    .flatMap(({ fields }) => fields)
    .filter(({ type }) => type !== 'time')
    .map(
      (field) =>
        `${bundled.nameOf(field)}: ${field.values.map((value: Json) => bundled.textOf(field, value?.value ?? value))}`,
    );

const table = { expr: 'x', format: 'table' };
const steps = (...all: [string, Json?][]) => ({ transformations: all.map(([id, options]) => ({ id, options })) });
test.each<[string, Json, string[]]>([
  ['names without a legend', {}, ['{pod="a"}: 1536', '{pod="b"}: 3']],
  ['automatic names', { targets: [{ expr: 'x', legendFormat: '__auto' }] }, ['a: 1536', 'b: 3']],
  [
    'units, names and mappings',
    {
      targets: [{ expr: 'x', legendFormat: 'pod {{ pod }}' }],
      fieldConfig: {
        defaults: { unit: 'bytes', mappings: [{ type: 1, value: '3', text: 'three' }] },
        overrides: [
          override('byRegexp', '/^(?!.*b)/', { displayName: '[$__field]' }),
          override('byName', '[pod a]', { decimals: 3 }),
        ],
      },
    },
    ['[pod a]: 1.500 KiB', 'pod b: three'],
  ],
  [
    'joined tables',
    {
      targets: [table, table],
      ...steps(
        ['seriesToColumns', { byField: 'pod' }],
        ['organize', { renameByName: { 'Value #B': 'B' } }],
        ['sortBy', { sort: [{ field: 'B' }] }],
      ),
    },
    ['pod: b,a', 'Value #A: 3,1536', 'B: 3,1536'],
  ],
  [
    'an old table',
    {
      targets: [table],
      styles: [
        { pattern: 'Value', alias: 'Size', unit: 'bytes' },
        { pattern: '/.*/', unit: 's' },
      ],
    },
    ['pod: a,b', 'Size: 1.50 KiB,3 B'],
  ],
  [
    'LogQL at an instant',
    { datasource: 'loki', targets: [{ expr: 'x', queryType: 'instant' }] },
    ['pod: a,b', 'Value #A: 1536,3'],
  ],
  ['timeSeriesTable', steps(['timeSeriesTable']), ['pod: a,b', 'Trend #A: 1536,3']],
  ['joinByLabels', steps(['joinByLabels', { value: 'pod' }]), ['a: 1536', 'b: 3']],
  ['rowsToFields', { targets: [table], ...steps(['rowsToFields']) }, ['a: 1536', 'b: 3']],
  [
    'partitionByValues',
    { targets: [table], ...steps(['partitionByValues', { fields: ['pod'] }]) },
    ['a: 1536', 'b: 3'],
  ],
  ['a table as series', { type: 'timeseries', targets: [table] }, ['a: 1536', 'b: 3']],
  [
    'an unknown step',
    { targets: [table], ...steps(['regression'], ['limit', { limitField: 1 }]) },
    ['pod: a', 'Value: 1536'],
  ],
])('%s', (_, json, expected) => expect(columnsFor(json)).toEqual(expected));

test.each([
  ['{"a":{"b":[7]}}', { format: 'json', jsonPaths: [{ path: 'a.b[0]', alias: 'c' }] }, ['c: 7']],
  ['a=1 b="x y"', {}, ['a: 1', 'b: x y']],
  ['took 5ms', { format: 'regexp', regExp: '/(?<ms>\\d+)/' }, ['ms: 5']],
])('extracts fields from %s', (line, options, expected) =>
  expect(
    columnsFor({ targets: [table], ...steps(['extractFields', { source: 'line', replace: true, ...options }]) }, [
      series({ line }, 1),
    ]),
  ).toEqual(expected),
);

test('a heatmap has the count of each bucket alone', () => {
  const buckets = [series({ le: '+Inf' }, 9), series({ le: '10' }, 7), series({ le: '2' }, 4)];
  expect(columnsFor({ targets: [{ expr: 'x', format: 'heatmap' }] }, buckets)).toEqual(['2: 4', '10: 3', '+Inf: 2']);
});

test('every transformation that counts as supported exists', () => {
  for (const id of transformationIds)
    expect([id, framesFor({ targets: [table], ...steps([id]) })]).toEqual([id, expect.any(Array)]);
});

test("@grafana/data's regular expressions are bounded", () =>
  expect(() => framesFor({ fieldConfig: { overrides: [override('byRegexp', '/((a{99}){99}){99}/', {})] } })).toThrow(
    'takes too long',
  ));

test('so is the sum of many cheap ones, until the page has had its turn', async () => {
  const found = Array.from({ length: 100 }, (_, i) => series({ pod: `${'a'.repeat(1000)}${i}` }, 1));
  const withOverrides = (count: number) =>
    framesFor({ fieldConfig: { overrides: Array(count).fill(override('byRegexp', '/a{90}b/', {})) } }, found);
  expect(() => withOverrides(1000)).toThrow('takes too long');
  await setTimeout(1);
  expect(withOverrides(1)).toHaveLength(100);
}, 120_000);

test.each<[string, Json, string]>([
  ['joinByField', { mode: 'outerTabular', byField: 'pod' }, 'rows'],
  ['groupingToMatrix', {}, 'cells'],
  ['transpose', {}, 'columns'],
  ['partitionByValues', { fields: ['Time'] }, 'tables'],
])('%s refuses to multiply a long table', (id, options, what) => {
  const targets = id === 'joinByField' ? [table, table] : [table];
  const long = series({ pod: 'a' }, ...Array(6000).keys());
  expect(() => framesFor({ targets, ...steps([id, options]) }, [long])).toThrow(`${what}. Select fewer`);
});

test('merge refuses to compare each row of long tables with each other one', () => {
  const json = {
    targets: [table, table],
    ...steps(['filterFieldsByName', { exclude: { pattern: '/Time/' } }], ['merge']),
  };
  expect(() => framesFor(json, [series({ pod: 'a' }, ...Array(6000).keys())])).toThrow('comparisons');
});

test('a dashboard changes no object that the page shares', () => {
  const found = [series({ column: '__proto__', row: 'planted' }, 1)];
  const matrix = steps(['groupingToMatrix', { columnField: 'column', rowField: 'row', valueField: 'Value' }]);
  expect(columnsFor({ targets: [table], ...matrix }, found)).toEqual(['row\\column: planted', '__proto__: 1']);
  const properties = { 'custom.valueOf.planted': 1, 'custom.list': [], 'custom.list.map.planted': 1 };
  framesFor({ fieldConfig: { overrides: [override('byType', 'number', properties)] } });
  expect([{}, {}.valueOf, [].map].filter((shared) => 'planted' in shared)).toEqual([]);
});

test('a series stays on its stack where the one below has a gap', () => {
  const gapped = { labels: { pod: 'a' }, times: [0, 120_000], values: [1, 1] };
  const linesWith = (mode: string) => {
    const frames = framesFor({ type: 'timeseries', fieldConfig: { defaults: { custom: { stacking: { mode } } } } }, [
      gapped,
      series({ pod: 'b' }, 3, 3, 3),
    ]);
    return bundled.linesOf(frames, () => '').lines.map(({ tops }: Json) => tops);
  };
  expect(linesWith('normal')).toEqual([
    [1, null, 1],
    [4, 3, 4],
  ]);
  expect(linesWith('percent')).toEqual([
    [0.25, null, 0.25],
    [1, 1, 1],
  ]);
});

test('a lone bar has a neighbour one step away, which sets its width', () => {
  const frames = framesFor({ type: 'timeseries', fieldConfig: { defaults: { custom: { drawStyle: 'bars' } } } });
  expect(bundled.linesOf(frames, () => '')).toMatchObject({
    times: [0, 60_000],
    lines: [{ tops: [1536, null] }, { tops: [3, null] }],
  });
});
