import { expect, it } from '@jest/globals';
import { unitOfCall } from '../queries.ts';
import { edgesThrough } from './graph-layout.ts';
import { spanTimes } from './span-times.ts';
import { spanText, spanTree } from './span-tree.ts';

const idOf = (name: string) => (name === '' ? '' : name.padStart(16, '0'));

/** Spans are written as `name parent from to`, in milliseconds. A root's parent is `-`. */
function rowsOf(spans: readonly string[]) {
  const ns = (ms = '') => `${1000 + Number(ms)}000000`;
  const all = spans
    .map((span) => span.split(' '))
    .map(([name = '', parent = '', from, to]) => ({
      name,
      spanId: idOf(name),
      parentSpanId: idOf(parent.replace('-', '')),
      startTimeUnixNano: ns(from),
      endTimeUnixNano: ns(to),
      events: [{ name: 'exception', attributes: [{ key: 'exception.type', value: { stringValue: 'KeyError' } }] }],
    }));
  return spanTree({ resourceSpans: [{ scopeSpans: [{ spans: all }] }] }).rows;
}

it.each([
  ['children in turn', ['a - 0 100', 'b a 10 30', 'c a 40 90'], [30, 20, 50], 'a 0,10,30,40,90,100; c 40,90; b 10,30'],
  ['children at once', ['a - 0 100', 'b a 10 90', 'c a 20 50'], [20, 80, 30], 'a 0,10,90,100; b 10,90'],
  ['children that overlap', ['a - 0 100', 'b a 0 60', 'c a 50 100'], [0, 60, 50], 'a ; c 50,100; b 0,50'],
  ['children that outlast', ['a - 0 50', 'b a 40 90', 'c a 70 80'], [40, 50, 10], 'a 0,40; b 40,50'],
  ['a chain that outlasts', ['a - 1 30', 'b a 15 35', 'c b 20 40'], [14, 5, 20], 'a 0,14; b 14,19; c 19,29'],
  ['two roots', ['a - 0 10', 'b f 5 90'], [10, 85], 'b 5,90'],
])('finds self times and the critical path of %s', (_, spans, selfMs, path) => {
  const times = spanTimes(rowsOf(spans));
  expect([...times.selfMs.values()]).toEqual(selfMs);
  expect([...times.critical].map(([{ span }, periods]) => `${span.name} ${periods}`).join('; ')).toBe(path);
});

it('searches the events of a span', () =>
  expect(spanText(rowsOf(['a - 0 1'])[0]!)).toContain('exception.type=KeyError'));

it('focuses a graph on the paths through a node', () => {
  const edges = ['ab', 'bc', 'cd', 'dc', 'ae', 'fd'].map(([from = '', to = '']) => ({ from, to }));
  expect(edgesThrough(edges, 'b').map(({ from, to }) => from + to)).toEqual(['ab', 'bc', 'cd', 'dc']);
});

it.each([
  ['{ name = "a/b" } | quantile_over_time(duration, .9)', 'seconds', false],
  ['{ duration > 1s } | rate()', '', true],
  ['{} | histogram_over_time(duration)', '', false],
  ['sum(bytes_rate({a="b"} [1m]))', 'bytes', true],
  ['sum(rate({a="b"} [1m])) / sum(rate({a="c"} [1m]))', '', false],
])('finds the unit of %s', (query, ...unit) => expect(unitOfCall(query)).toEqual(unit));
