import { expect, it } from '@jest/globals';
import { formatQuery, selectorsIn } from './format-query.ts';
import { syntaxTreeOf } from './syntax-tree.ts';

const long = 'a'.repeat(45);

it.each([
  ["SUM(rate(a{z='1',b=~`\\d`,}[90s]))BY(job,'a.b') # why", 'sum by (job, "a.b") (rate(a{b=~"\\\\d",z="1"}[1m30s]))'],
  ['{"a.b"}offset -14d@1.5', '{__name__="a.b"} @ 1.500 offset -2w'],
  ['a[1m]offset 1m@2 ANCHORED', 'a[1m] anchored @ 2.000 offset 1m'],
  ['smoothed offset 1m smoothed@2', 'smoothed @ 2.000 smoothed offset 1m'],
  ['((a+b))*-c^2', '((a + b)) * -c ^ 2'],
  ['a>bool on()group_left b', 'a > bool on () group_left () b'],
  ['a/ignoring(x)group_right(y)(b)', 'a / ignoring (x) group_right (y) (b)'],
  ['topk(0x3,a)or vector(-90m)unless vector(inf)', 'topk(3, a) or vector(-1h30m) unless vector(+Inf)'],
  ['max_over_time((a)[90d:]@end())', 'max_over_time((a)[90d:] @ end())'],
  ['a[2*step()+-1s:max_of(1m,2m)]offset(1m+1)', 'a[2 * step() + -1s:max_of(1m, 2m)] offset (1m + 1)'],
  [
    `sum without()(${long}+${long}+${long})/2`,
    `  sum without () (\n      ${long} + ${long}\n    +\n      ${long}\n  )\n/\n  2`,
  ],
  [`max_over_time(${long}${long}[1m:])`, `max_over_time(\n${long}${long}[1m:]\n)`],
  [`abs(a{b="${'ü'.repeat(88)}"})`, `abs(\n  a{b="${'ü'.repeat(88)}"}\n)`],
])('formats %s', (query, expected) => {
  expect(formatQuery(query)).toBe(expected);
  expect(syntaxTreeOf(expected)).toEqual(syntaxTreeOf(formatQuery(expected)));
});

it('gives the syntax tree of Prometheus', () => {
  const matchers = [
    { name: 'b', type: '!=', value: 'c' },
    { name: '__name__', type: '=', value: 'a' },
  ];
  expect(syntaxTreeOf('(rate(a{b!="c"}[1m] smoothed offset 1s)) and on (b) vector(1)')).toMatchObject({
    type: 'binaryExpr',
    matching: { card: 'many-to-many', on: true, labels: ['b'] },
    lhs: {
      type: 'parenExpr',
      expr: { args: [{ type: 'matrixSelector', name: 'a', range: 60_000, offset: 1000, matchers, smoothed: true }] },
    },
    rhs: { func: { name: 'vector', argTypes: ['scalar'], variadic: 0, returnType: 'vector' } },
  });
});

it('lists the selectors of a query', () => {
  expect(selectorsIn('a / rate(a[1m]) + {b="c"} offset 1m').sort()).toEqual(['{__name__="a"}', '{b="c"}']);
});

it('prints the longest chain, and rejects a longer one', () => {
  expect(formatQuery(`${'1+'.repeat(1000)}1`)).toContain('+');
  expect(() => formatQuery(`${'1+'.repeat(1001)}1`)).toThrow(/more than 1000 operators/);
});
