import { expect, it } from '@jest/globals';
import { parseLogQuery, parseQuery } from '@signaldb/logql';
import { parseSearch } from '@signaldb/traceql';
import { conditionsOf, countedLines, measuredSpans, narrowedTo } from './web/model/alerts/alert-query.ts';
import type { RuleLanguage } from './web/model/alerts/rule-expression.ts';
import { alertSubjects, subjectLabels } from './web/model/alerts/subjects.ts';
import type { Labels } from './web/model/series.ts';

it.each<[RuleLanguage, string, (string | number)[][]]>([
  ['promql', 'up{a!="> 1 or"}==0 # > 2', [['up{a!="> 1 or"}', '==', 0]]],
  ['promql', '((a / b >= 1e-2))', [['a / b', '>=', 0.01]]],
  ['promql', 'a > 0.9 < 1', [['a', '>', 0.9]]],
  ['promql', '5 < a:or:b', [['a:or:b', '>', 5]]],
  ['promql', 'a > (14.4 * 0.001)', [['a', '>', '(14.4 * 0.001)']]],
  ['promql', 'a != on (pod) group_left (x) b', [['a', '!=', 'b']]],
  ['promql', 'a < 10 AND ON (x) b == 0 unless c', [['a', '<', 10]]],
  ['promql', '(a > 80) * on (instance) group_left (nodename) info', [['a', '>', 80]]],
  ['promql', '(max(a > 1) without (w) and max(b > 1) without (w)) or absent(c)', [['a', '>', 1], ['absent(c)']]],
  ['promql', 'count(up == 0)', [['count(up == 0)']]],
  ['promql', 'a >= bool 1', [['a >= bool 1']]],
  ['promql', 'a unless b', [['a unless b']]],
  ['logql', 'rate({a="b"} != "c" | n > 5 or m > 1 [1m]) > 2', [['rate({a="b"} != "c" | n > 5 or m > 1 [1m])', '>', 2]]],
  ['traceql', '{} > { .n > 1 } | rate()', [['{} > { .n > 1 } | rate()']]],
  ['traceql', '{} | max_over_time(duration) > 250ms', [['{} | max_over_time(duration)', '>', 0.25]]],
  ['traceql', '{} | rate() < 1 with(lookback=1h)', [['{} | rate() with(lookback=1h)', '<', 1]]],
  ['sql', 'SELECT 1 WHERE 2 > 1', []],
])('finds the values and thresholds in %s: %s', (language, query, expected) => {
  expect(conditionsOf(language, query).map(Object.values)).toEqual(expected);
});

it.each<[string, Labels, string]>([
  ['sum(rate({a="b"} |= ") [1h]" [5m])) > 1', {}, '{a="b"} |= ") [1h]"'],
  [
    'rate({a="b"}[5m] offset 1m | json | (x="1" or y="2")) > 1',
    { x: '$"' },
    '{a="b"} | json | (x="1" or y="2") | x="$\\""',
  ],
  ['rate(({a="b"} |= ip("10.0.0.1"))[5m]) / rate({a="b"}[5m])', {}, '{a="b"} |= ip("10.0.0.1")'],
  [
    'quantile_over_time(0.9, {a="b"} | logfmt | unwrap duration(t) | __error__="" [5m]) by (r)',
    { r: '/' },
    '{a="b"} | logfmt | r="/"',
  ],
  ['label_replace(rate({a="b"}[5m]), "c", "$1", "a", "(.*)")', { c: 'b' }, '{a="b"}'],
])('finds the lines of %s', (query, labels, expected) => {
  expect(countedLines(query, labels)).toEqual({ query: expected, windowMs: 300_000 });
  expect(() => [parseLogQuery(expected), parseQuery(narrowedTo(query, labels))]).not.toThrow();
});

it.each<[string, Labels, string]>([
  ['100 * ({ (.a || .b) } | rate()) / ({} | rate()) > 1', {}, '{ (.a || .b) }'],
  [
    '({ .a } >> { .b }) | rate() by(status, name)',
    { status: 'error', name: '7' },
    '({ .a } >> { .b })\n| { status = error }\n| { name = "7" }',
  ],
  ['{} | rate() by (span.code) > 1', { span_code: '500' }, '{}\n| { span.code = "500" || span.code = 500 }'],
])('finds the spans of %s', (query, labels, expected) => {
  expect(measuredSpans(query, labels)).toBe(expected);
  expect(() => parseSearch(expected)).not.toThrow();
});

it.each<[Labels, string, string[]]>([
  [{ resource_service_name: 'cart' }, '', ['cart']],
  [{}, 'sum(rate(a{job="shop/cart"}[5m])) > 1', ['cart']],
  [{ job: 'kube-state-metrics', namespace: 'n', deployment: 'cart' }, '', ['cart', 'namespace n']],
  [{ job: 'kubelet', pod: 'cart-0', node: 'a' }, '', ['pod cart-0', 'host a']],
  [{ job: 'node-exporter', instance: 'db:9100' }, 'up == 0', ['node-exporter', 'host db']],
  [{ severity: 'page' }, 'vector(1)', []],
])('finds what the alert %j of %s is about', (labels, query, expected) => {
  expect(alertSubjects(subjectLabels(labels, query)).map(({ subject }) => subject)).toEqual(expected);
});
