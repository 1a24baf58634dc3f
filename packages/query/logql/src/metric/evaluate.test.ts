import { expect, test } from '@jest/globals';
import { parseQuery } from '../parse/parse.ts';
import { plainAnswer, plainEntry } from '../testing/plain-logs.ts';
import { timesRead } from './evaluate.ts';

const entries = [
  '0 {a="x"} {} v=100',
  '20 {a="x"} {} v=10 k=1',
  '40 {a="x"} {} v=30 k=1',
  '60 {a="x"} {} v=20 k=1',
  '50 {a="p"} {} v=80',
  '60 {a="p"} {} v=180',
  '30 {a="y"} {m="1"} v=4',
  '10 {a="j"} {} {"k":"1",cut',
  '20 {a="j"} {} text',
].map(plainEntry);
const values = '{a="x"} | logfmt | unwrap v [1m]';
const empty = 'count_over_time({a="y"} | logfmt k [1m])';
const counts = 'sum by (a) (count_over_time({a=~"x|y"}[1m]))';

test.each([
  ['count_over_time({a=~"x|y"}[1m])', '{a="x"} 3; {a="y", m="1"} 1'],
  ['bytes_rate({a="x"}[10s] offset 1m)', '{a="x"} 0.5'],
  ['sum by (k) (count_over_time({a="y"} | logfmt k [1m]))', '{k=""} 1'],
  [`sum without (m) (${empty})`, '{a="y"} 1'],
  [`max without (m) (${empty})`, '{a="y"} 1'],
  [`label_replace(${empty}, "m", "2", "a", "y")`, '{a="y", m="2"} 1'],
  [`${empty} + count_over_time({a="y"}[1m])`, '{a="y", m="1"} 2'],
  [`${empty} and on (k) vector(1)`, '{a="y", k="", m="1"} 1'],
  [`sum by (k) (${empty}) or vector(0)`, '{k=""} 1'],
  [`rate(${values})`, '{a="x", k="1"} 1'],
  [`rate_counter(${values})`, '{a="x", k="1"} 0.833333333333'],
  // The start is extended by half an interval, which is less than the time since the counter was 0.
  ['rate_counter({a="p"} | logfmt | unwrap v [1m])', '{a="p"} 2.5'],
  [`first_over_time(${values}) by ()`, '{} 10'],
  [`last_over_time(${values}) without (k)`, '{a="x"} 20'],
  [`stdvar_over_time(${values}) by (a)`, '{a="x"} 66.6666666667'],
  [`quantile_over_time(0.75, ${values}) by ()`, '{} 25'],
  [`sum by (v) (sum_over_time(${values}))`, '{v="10"} 10; {v="20"} 20; {v="30"} 30'],
  ['absent_over_time({a="z", b=~"c", d="e", d!="f"}[1m])', '{a="z"} 1'],
  ['absent_over_time({a="x"}[1m])', ''],
  ['sum(count_over_time({a="j"} | json | line_format "{{.k}}" [1m]))', '{} 2'],
  ['sum by (k) (count_over_time({a="j"} |= "{" | json [1m]))', '{k="1"} 1'],
  ['sum(count_over_time({a="j"} | json | __error__!="" [1m]))', '{} 2'],
  [`sort(${counts})`, '{a="y"} 1; {a="x"} 3'],
  [`approx_topk(1, ${counts})`, '{a="x"} 3'],
  [`2 < ${counts}`, '{a="x"} 3'],
  [`${counts} > bool 2`, '{a="x"} 1; {a="y"} 0'],
  [`${counts} / 0`, '{a="x"} NaN; {a="y"} NaN'],
  [`${counts} unless on (a) count_over_time({a="y"}[1m])`, '{a="x"} 3'],
  [`sum by (a) (label_replace(${counts}, "a", "$2-", "a", "(.)"))`, '{a="-"} 4'],
])('%s', async (query, answer) => {
  expect((await plainAnswer(query, entries)).join('; ')).toBe(answer);
});

test.each([
  ['count_over_time({a="j"} | json [1m])', "pipeline error: 'JSONParserErr'"],
  ['sum by (__error__) (sum_over_time({a="x"} | unwrap a [1m]))', "pipeline error: 'SampleExtractionErr'"],
  [`${counts} + on () vector(1)`, 'group_left'],
])('%s fails', async (query, reason) => {
  await expect(plainAnswer(query, entries)).rejects.toThrow(reason);
});

test('the times that a query reads cover all its windows', () => {
  const query = parseQuery('rate({a="x"}[1ms] offset 1ms) + rate({a="x"}[1ms] offset -2ms)');
  expect(timesRead(query, { startNs: 0n, endNs: 5n })).toEqual({ min: -1_999_999n, max: 2_000_005n });
  expect(timesRead(parseQuery('vector(1)'), { startNs: 0n, endNs: 5n })).toBeUndefined();
});
