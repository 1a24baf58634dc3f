import { describe, expect, it } from '@jest/globals';
import { logQuery } from './log-search.ts';
import { indented, splitAtWords, withoutColors } from './log-text.ts';
import { attributeName, errorOffset, hasHints, isTraceMetrics, matcher, sqlName, traceQuery } from './queries.ts';
import { readSqlAnswer } from './sql-answer.ts';
import { withRange } from './sql-text.ts';
import { layoutGraph } from './traces/graph-layout.ts';
import { deepestError, hexId, spanTree, unfoldedRows } from './traces/span-tree.ts';

describe('queries', () => {
  it('quotes what users choose and type', () => {
    expect(traceQuery({ service: 'a" || "', name: '', status: 'error', min: '250' })).toBe(
      '{ resource.service.name = "a\\" || \\"" && status = error && duration >= 250ms }',
    );
    expect(logQuery('', ' a.b ', [matcher('x', '"', '!='), matcher('service_name', 's')])).toBe(
      '{service_name="s"}\n| search "a.b"\n| x!="\\""',
    );
  });

  it.each([
    [{}, '{}'],
    [{ name: 'GET /', min: '1.5 s' }, '{ name = "GET /" && duration >= 1500ms }'],
    [{ min: '0.5' }, '{ duration >= 0.5ms }'],
  ])('makes TraceQL of the form %j', (form, query) =>
    expect(traceQuery({ service: '', name: '', status: '', min: '', ...form })).toBe(query),
  );

  it.each([
    ['', '', [], '{service_name=~".+"}'],
    ['{a="b"} # note', 'x  y', [], '{a="b"} # note\n| search "x  y"'],
    ['{a="b"}', '', [matcher('service_name', 's')], '{a="b"}\n| service_name="s"'],
    [
      '',
      '',
      [matcher('service_name', ''), matcher('a.b', 'c')],
      '{service_name=~".+"}\n| service_name=""\n| "a.b"="c"',
    ],
  ])('makes LogQL of %j, the words %j and the filters %j', (base, words, filters, query) =>
    expect(logQuery(base, words, filters)).toBe(query),
  );

  it.each([
    ['http.route', 'span.http.route', '"http.route"'],
    ['order id', 'span."order id"', '"order id"'],
    ['a"b', 'span."a\\"b"', '"a""b"'],
  ])('quotes the name %s for TraceQL and SQL', (name, inTraceql, inSql) =>
    expect([attributeName('span', name), sqlName(name)]).toEqual([inTraceql, inSql]),
  );

  it.each([
    ['{} with (most_recent=true)', true],
    ['{ name = "with (" }', false],
    ['{} // with (', false],
  ])('finds hints in %s: %s', (query, expected) => expect(hasHints(query)).toBe(expected));

  it('filters by a label that is named like a stage', () => {
    expect(logQuery('{a="b"}', '', [matcher('pattern', 'x')])).toBe('{a="b"}\n| (pattern="x")');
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

  it.each([1, 2, 3, 4])('reads up to %d rows, wherever the response is split', async (rowsMax) => {
    for (const chunks of [[json], [...json]])
      expect(await readSqlAnswer(chunks, { rowsMax, charsMax: 1000 })).toMatchObject({
        rows: rows.slice(0, rowsMax),
        isCut: rowsMax < 3,
      });
  });

  it.each(['/* ', '$a$ ', '$$ '])('takes an unclosed %sto run to the end, in one pass', (opener) => {
    const sql = `SELECT ${opener}$from /* $b$ $to`;
    expect(withRange(sql, { fromMs: 1, toMs: 2, stepSeconds: 1 })).toBe(sql);
  });

  it('replaces the range outside of quotes', () => {
    expect(withRange(`$from '$to' "$to" $$ $to $$ $to $total`, { fromMs: 1, toMs: 2, stepSeconds: 1 })).toBe(
      `ago(to_microseconds(epoch_us(now()) - 1000)) '$to' "$to" $$ $to $$ ago(to_microseconds(epoch_us(now()) - 2000)) $total`,
    );
  });
});
