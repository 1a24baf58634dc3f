// The pipeline runs once for a class, in the first row group that has it. The other groups must get their own results.
import { expect, test } from '@jest/globals';
import { type MetricQuery, parseQuery } from '@signaldb/logql';
import { evaluateMetric } from '../../metric/evaluate-metric.ts';
import { storeLines } from '../../testing/store-lines.ts';

const endNs = 1_767_225_600_000_000_000n;

interface Stored {
  readonly labels?: Record<string, string>;
  readonly metadata?: Record<string, string>;
}

/** Each group has all lines. Returns the labels and the count of each series. */
async function countsOf(pipeline: string, by: string, lines: readonly string[], stored: readonly Stored[] = [{}, {}]) {
  const groups = await Promise.all(
    stored.map(({ labels, metadata = {} }, group) => {
      const entries = lines.map((line, i) => [endNs - BigInt(100 * group + i), line, metadata] as const);
      return storeLines([{ labels: { app: 'a', ...labels }, entries }], 'file');
    }),
  );
  const query = parseQuery(`sum by (${by}) (count_over_time({app="a"} | ${pipeline} [1m]))`) as MetricQuery;
  const { series } = await evaluateMetric(query, { groups: groups.flat(), startNs: endNs, endNs, stepNs: 0n });
  return series.map(({ labels, values }) => `${labels} ${values[0]}`);
}

test.each([
  [
    'regexp `(?P<level2>\\w+) (?:\\[(?P<part>\\S+)\\] )?(?P<msg>.*)`',
    'part, msg',
    ['NOTICE [sasl] Unban', 'NOTICE Unban', 'NOTICE [é] Unban', '-'],
    [' 2', 'msg,Unban,part, 2', 'msg,Unban,part,sasl 2', 'msg,Unban,part,é 2'],
  ],
  ['regexp `(?P<a>x*)(?P<b>x?)-`', 'a, b', ['xx-', 'x-', '-'], ['a,,b, 2', 'a,x,b, 2', 'a,xx,b, 2']],
  [
    'regexp `Text: (?P<sql>.+)`',
    'sql',
    ['Text: SELECT 1\nFROM a', 'Text: SELECT 1\r\n'],
    ['sql,SELECT 1 2', 'sql,SELECT 1\r 2'],
  ],
  [
    'logfmt ip="remote_addr" | ip=~"10.0.0.1|10.0.0.2"',
    'app',
    ['remote_addr=10.0.0.1', 'remote_addr=10.0.0.3'],
    ['app,a 2'],
  ],
  ['logfmt ip="remote_addr"', 'ip', ['remote_addr=1', 'remote_addr=2', 'remote_addr=1 b'], ['ip,1 4', 'ip,2 2']],
  ['json | a="666"', 'a', ['{"a":"\\u003666"}', '{"a":666}', '{"a":"\\u0001","b":666}'], ['a,666 4']],
  ['logfmt | a="one\\u0001"', 'a', ['a="one\\u0001" b=c', 'a=one'], ['a,one\u0001 2']],
  ['json m | line_format "{{.m}}" | json | a="b\\"cde"', 'a', ['{"m":"{\\"a\\":\\"b\\\\\\"cde\\"}"}'], ['a,b"cde 2']],
])('%s', async (pipeline, by, lines, expected) => {
  expect(await countsOf(pipeline, by, lines)).toEqual(expected);
});

test('a class has its stored labels, and their kind', async () => {
  const stored = [{}, { labels: { x: 'foo' } }, { metadata: { x: 'foo' } }, { metadata: { x: 'bar' } }];
  const counts = (pipeline: string) => countsOf(pipeline, 'x, x_extracted', ['x=own'], stored);
  expect(await counts('regexp `=(?P<x>.*)`')).toEqual([
    'x,bar,x_extracted,own 1',
    'x,foo,x_extracted,own 2',
    'x,own 1',
  ]);
  expect(await counts('drop x | logfmt')).toEqual(['x,own 3', 'x_extracted,own 1']);
  expect(await counts('logfmt | label_format x="new" | x="new" | drop x_extracted')).toEqual(['x,new 4']);
});
