import { describe, expect, it } from '@jest/globals';
import { formatBytes, formatMs, formatNumber, formatShare } from './format.ts';
import { layoutGraph } from './graph-layout.ts';
import { indented, splitAtWords, withoutColors } from './log-text.ts';
import { errorOffset, isTraceMetrics, logQuery, matcher, metricQuery, traceQuery } from './queries.ts';
import { quantileOfBuckets, withGaps } from './series.ts';
import { deepestError, hexId, spanTree, unfoldedRows } from './span-tree.ts';
import { readSqlAnswer } from './sql-answer.ts';
import { isPlainRead, withRange } from './sql-text.ts';
import { parseRange } from './time-range.ts';

it('formats numbers', () => {
  expect([0, 0.0123, 999, -1500, Number.NaN].map(formatNumber)).toEqual(['0', '0.0123', '999', '-1.5k', '–']);
  expect([0.0005, 12.345, 90_000].map(formatMs)).toEqual(['500 ns', '12.3 ms', '1.5 min']);
  expect(formatBytes(1536)).toBe('1.5 KiB');
  expect([0, 0.000_012_3, 0.1234].map(formatShare)).toEqual(['0%', '0.0012%', '12.3%']);
});

it('interrupts a line where samples are missing', () => {
  expect(withGaps([10, 20, 60, 70], 10)).toEqual([10, 20, 30, 60, 70]);
});

it('estimates quantiles within their buckets', () => {
  const buckets = [
    [8, 10],
    [4, 0],
    [2, 10],
  ] as const;
  expect([0.25, 0.5, 0.75, 1].map((p) => +quantileOfBuckets(p, buckets).toFixed(2))).toEqual([1.41, 1.93, 5.66, 7.73]);
  expect(quantileOfBuckets(0.5, [[2, 0]])).toBeNaN();
});

it('reads time ranges, and refuses invalid ones', () => {
  expect(parseRange('now-1h', 'now', 7_200_000)).toEqual({ fromMs: 3_600_000, toMs: 7_200_000, stepSeconds: 60 });
  expect(parseRange('1000', '1970-01-01T00:00:02Z', 0)).toEqual({ fromMs: 1000, toMs: 2000, stepSeconds: 1 });
  for (const from of ['now', 'now-1x', '', '9'.repeat(20)]) expect(parseRange(from, 'now', 7_200_000)).toBeUndefined();
});

describe('queries', () => {
  it('quotes what users choose and type', () => {
    expect(traceQuery({ service: 'a" || "', name: '', status: 'error', min: '250' })).toBe(
      '{ resource.service.name = "a\\" || \\"" && status = error && duration >= 250ms }',
    );
    expect(logQuery('', ' a.b ', [matcher('x', '"', '!='), matcher('service_name', 's')])).toBe(
      '{service_name="s"}\n|~ "(?i)a\\\\.b"\n| x!="\\""',
    );
  });

  it('filters by a label that is named like a stage', () => {
    expect(logQuery('{a="b"}', '', [matcher('pattern', 'x')])).toBe('{a="b"}\n| (pattern="x")');
  });

  it.each([
    ['a_total', 'counter', 'sum by (job) (rate(a_total[1m]))'],
    ['a_bucket', undefined, 'histogram_quantile(0.95, sum by (le, job) (rate(a_bucket[1m])))'],
    ['a', 'histogram', 'histogram_quantile(0.95, sum by (job) (rate(a[1m])))'],
    ['a.b_count', 'gauge', 'avg by (job) ({"a.b_count"})'],
  ])('suits the type of %s', (name, type, query) => {
    expect(metricQuery({ name, type, by: 'job', filters: [], window: '1m' })).toBe(query);
  });

  it('ignores strings when it looks for a metrics function', () => {
    expect(['{} | rate()', '{ name = "| rate()" }'].map(isTraceMetrics)).toEqual([true, false]);
  });

  it.each([
    ['parse error at line 2, col 3: unexpected', 6],
    ['1:2: parse error: unexpected', 1],
    ['Binder Error: not found\n\nLINE 2: defg\n          ^', 6],
    ['Binder Error: not found\n\nLINE 2: ...efg\n            ^', 6],
    ['there is no table "fg"', 6],
    ['the query took too long', undefined],
  ])('finds the place of %j', (message, offset) => expect(errorOffset('abc\ndefg', message)).toBe(offset));
});

describe('span trees', () => {
  const id = (n: number) => (n ? n.toString(16).padStart(16, '0') : '');
  const treeOf = (pairs: number[][]) => {
    const spans = pairs.map(([own, parent, code = 0], i) => ({
      name: String(own),
      spanId: id(own!),
      parentSpanId: id(parent!),
      startTimeUnixNano: String(i),
      status: { code },
    }));
    return spanTree({ resourceSpans: [{ scopeSpans: [{ spans }] }] }).rows;
  };
  const shape = (rows: ReturnType<typeof treeOf>) =>
    rows.map((row) => `${row.span.name}:${row.depth}:${row.descendants}`).join(' ');

  it('puts children below their parents, and folds them', () => {
    const rows = treeOf([
      [1, 0, 2],
      [2, 1],
      [3, 1],
      [4, 2, 2],
    ]);
    expect(shape(rows)).toBe('1:0:3 2:1:1 4:2:0 3:1:0');
    expect(shape(unfoldedRows(rows, new Set([rows[1]!])))).toBe('1:0:3 2:1:1 3:1:0');
    expect(deepestError(rows)).toBe(rows[2]);
  });

  it('shows orphans, cycles and repeated ids once each', () => {
    expect(
      shape(
        treeOf([
          [1, 9],
          [2, 3],
          [3, 2],
          [4, 4],
          [1, 9],
        ]),
      ),
    ).toBe('1:0:0 1:0:0 2:0:1 3:1:0 4:0:0');
  });

  it('marks spans whose times or parents are missing, and keeps the trace short', () => {
    const spans = [
      { spanId: id(1), parentSpanId: '0'.repeat(16), startTimeUnixNano: '5000000', endTimeUnixNano: '9000000' },
      { spanId: id(2), parentSpanId: id(1) },
      { spanId: id(3), parentSpanId: id(1), endTimeUnixNano: '6000000' },
      { spanId: id(4), parentSpanId: id(1), startTimeUnixNano: '7000000', endTimeUnixNano: '1' },
      { spanId: id(5), parentSpanId: id(9), startTimeUnixNano: '8000000', endTimeUnixNano: '9000000' },
    ];
    const { rows, durationMs } = spanTree({ resourceSpans: [{ scopeSpans: [{ spans }] }] });
    expect(durationMs).toBe(4);
    expect(rows.map(({ offsetMs, flaw }) => [offsetMs, flaw?.match(/no start|ends before|parent/)?.[0]])).toEqual([
      [0, undefined],
      [0, 'no start'],
      [1, 'no start'],
      [2, 'ends before'],
      [3, 'parent'],
    ]);
  });

  it('takes any depth', () =>
    expect(treeOf(Array.from({ length: 12_000 }, (_, i) => [i + 1, i])).at(-1)!.depth).toBe(11_999));

  it('reads ids in base64', () => expect(hexId('AAAAAAAAAP8=')).toBe(id(255)));
});

describe('graphs', () => {
  const edges = ['ab', 'bc', 'cb', 'ac'].map(([from, to]) => ({ from: from!, to: to! }));
  const { places, routes } = layoutGraph([...'cbad'], edges, 60);

  it('arranges a graph with a cycle in columns', () => {
    expect([...'abcd'].map((id) => places.get(id)!.column)).toEqual([0, 1, 2, 0]);
    expect(Math.abs(places.get('a')!.y - places.get('d')!.y)).toBeGreaterThanOrEqual(60);
  });

  it('leads an edge past the nodes of the columns that it skips', () => {
    expect(routes.map(({ length }) => length)).toEqual([2, 2, 2, 3]);
    expect(Math.abs(routes[3]![1]!.y - places.get('b')!.y)).toBeGreaterThan(30);
  });

  it('takes an empty graph', () => expect(layoutGraph([], [], 60)).toMatchObject({ columns: 0, height: 0 }));
});

describe('log lines', () => {
  it('removes the colours of a terminal', () => expect(withoutColors('\x1b[1;31mred\x1b[0m [1m')).toBe('red [1m'));

  it.each([
    [
      '{"a": [9007199254740993],"a":" {,\\"","b":{}}',
      '{\n  "a": [\n    9007199254740993\n  ],\n  "a": " {,\\"",\n  "b": {}\n}',
    ],
    ['{a, b}', '{a, b}'],
  ])('indents %s if it is JSON', (text, expected) => expect(indented(text)).toBe(expected));

  it('finds words as they are typed', () => expect(splitAtWords('A.B axb', ['a.b'])).toEqual(['', 'A.B', ' axb']));
});

describe('SQL', () => {
  const json =
    '{"columns":[{"name":"a"},{"name":"b"}],"rows":[{"a":"},\\"\\\\","b":[1,2]},{"a":9007199254740993},{"a":3}]}';
  const rows = [{ a: '},"\\', b: [1, 2] }, { a: '9007199254740993' }, { a: 3 }];

  it.each([1, 2, 3, 4])('reads up to %d rows, wherever the answer is split', async (rowsMax) => {
    for (const chunks of [[json], [...json]])
      expect(await readSqlAnswer(chunks, { rowsMax, charsMax: 1000 })).toMatchObject({
        rows: rows.slice(0, rowsMax),
        isCut: rowsMax < 3,
      });
  });

  it('runs only reads from a link', () => {
    expect(['SELECT created_at FROM t', '(FROM t)'].map(isPlainRead)).toEqual([true, true]);
    const writes = [
      'DROP TABLE t',
      'WITH a AS (SELECT 1)DELETE FROM t',
      'SELECT 1;/**/insert into t values (1)',
      '/* select */ drop table t',
      '',
    ];
    expect(writes.filter(isPlainRead)).toEqual([]);
  });

  it('replaces the range outside of quotes', () => {
    expect(withRange(`$from '$to' "$to" $$ $to $$ $to $total`, { fromMs: 1, toMs: 2, stepSeconds: 1 })).toBe(
      `1000000 '$to' "$to" $$ $to $$ 2000000 $total`,
    );
  });
});
