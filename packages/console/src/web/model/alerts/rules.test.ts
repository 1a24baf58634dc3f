import { expect, it } from '@jest/globals';
import { historyQuery, periodsOfEpisodes, periodsOfSeries } from './alert-periods.ts';
import { draftOfRule, type RuleDraft, ruleOfDraft, sqlForRule } from './rule-draft.ts';
import { countedAtEnd, expressionOf, readExpression, stoppedLimit } from './rule-expression.ts';

const draft = { condition: { operator: '>', threshold: 5 }, rangeSeconds: 60, stoppedSeconds: 86_400 } as RuleDraft;

it.each([
  ['promql', 'a or b', '(a or b) > 5'],
  ['logql', 'rate({a="b"}[1m]) # note', '(rate({a="b"}[1m]) # note\n) > 5'],
  ['traceql', '{} | rate() // note', '{} | rate() // note\n > 5'],
  ['traceql', '{} | rate() with(exemplars=false)', '{} | rate() > 5 with(exemplars=false)'],
  ['sql', 'SELECT 1 AS value; -- note', 'SELECT * FROM (\nSELECT 1 AS value\n) WHERE value > 5'],
] as const)('adds a threshold in %s to %j', (language, query, expected) => {
  expect(expressionOf({ ...draft, language, query })).toBe(expected);
});

const below = { ...draft, condition: { operator: '<', threshold: 0.5 }, stoppedSeconds: 3600 };

it.each([
  ['promql', 'up', '((up) > -Inf\n  or 0 * present_over_time((up)[3600s:1m])\n  or on () vector(0)) < 0.5'],
  ['logql', 'sum(rate({a="b"}[1m]))', '((sum(rate({a="b"}[1m])))\n  or on () vector(0)) < 0.5'],
  [
    'logql',
    'sum(rate({a="[b]"}[1m])) by (a)',
    '((sum(rate({a="[b]"}[1m])) by (a))\n  or 0 * (sum(rate({a="[b]"}[3600s])) by (a))\n  or on () vector(0)) < 0.5',
  ],
  ['traceql', '{} | rate() with(exemplars=1)', '{} | rate() < 0.5 with(exemplars=1, lookback=3600s)'],
] as const)('counts a stopped series of %s as 0 in %j', (language, query, expected) => {
  expect(expressionOf({ ...below, language, query })).toBe(expected);
});

it.each([
  ['traceql', '{ name = "a/b" } | count_over_time() by(name)', false],
  ['traceql', '({} | rate()) / ({} | rate())', true],
  ['traceql', '{} | avg_over_time(duration)', true],
  ['sql', 'SELECT 1 AS value', true],
] as const)('warns if %s cannot count %j as 0', (language, query, warns) => {
  expect(stoppedLimit({ ...below, language, query }) !== undefined).toBe(warns);
});

it.each([
  ['promql', '(a) or (b) > 1 # note'],
  ['logql', 'sum by (a) (rate({a="b"}\n| drop __error__ [1m]))'],
  ['traceql', '{ duration > 1s } | rate() by(name)'],
  ['traceql', '{} | rate() with(exemplars=false)'],
  ['sql', 'SELECT a, avg(n) AS value FROM (\nFROM t WHERE time BETWEEN $from AND $to\n) GROUP BY ALL'],
] as const)('reads back the rules that it makes in %s of %j', (language, query) => {
  for (const one of [draft, below, { ...below, stoppedSeconds: 0 }]) {
    const rule = { ...one, language, query };
    expect(readExpression(language, expressionOf(rule), 60)).toEqual(rule);
  }
});

it.each([
  ['{} | rate() > 1', '{} | rate() > 1 with(time="end")'],
  ['{ .url = "http://a" } | rate()\n', '{ .url = "http://a" } | rate() with(time="end")'],
  ['{} | rate() // with(a=1)', '{} | rate() // with(a=1)\nwith(time="end")'],
  ['{} | rate() < 1 with(lookback=60s) // note', '{} | rate() < 1 with(lookback=60s, time="end") // note'],
  ['{} | rate() with(time="start")', '{} | rate() with(time="start")'],
])('counts the spans of %j at their end', (query, expected) => {
  expect([countedAtEnd(query), countedAtEnd(expected)]).toEqual([expected, expected]);
});

it.each(['{} | rate()', '{} | rate() with(exemplars=1)'])('reads back %s, counted at the end', (query) => {
  for (const one of [draft, below]) {
    const rule = { ...one, language: 'traceql', query, countsAtEnd: true } as const;
    expect(expressionOf(rule)).toMatch(/time="end"\)$/);
    expect(readExpression('traceql', expressionOf(rule), 60)).toEqual(rule);
  }
});

it('keeps what the form does not have when a rule is edited', () => {
  const rule = {
    language: 'promql',
    ...{ alert: 'Down', expr: 'up == 0', for: '60s', keep_firing_for: '5m' },
    ...{ labels: { team: 'a', severity: 'page' }, annotations: { description: 'down' } },
  } as const;
  const read = draftOfRule(rule, { forSeconds: 60, intervalSeconds: 30 });
  expect(ruleOfDraft(read, rule)).toEqual(rule);
  expect(ruleOfDraft({ ...read, severity: '' }, rule).labels).toEqual({ team: 'a' });
  const routed = ruleOfDraft({ ...read, labels: { env: 'prod' }, runbook: 'https://wiki.test/down' }, rule);
  expect(routed.labels).toEqual({ env: 'prod', severity: 'page' });
  expect(routed.annotations).toEqual({ description: 'down', runbook_url: 'https://wiki.test/down' });
  expect(ruleOfDraft(read, routed)).toEqual(rule);
});

it('keeps a hint lookback and a range of weeks that were written by hand', () => {
  const rule = {
    language: 'traceql',
    alert: 'Quiet',
    expr: '{} | rate() < 1 with(lookback=744h)',
    range: '1w',
  } as const;
  const read = draftOfRule(rule, { forSeconds: 0, intervalSeconds: 60 });
  expect(read.rangeSeconds).toBe(604_800);
  expect(expressionOf({ ...read, stoppedSeconds: 3600 })).toBe(rule.expr);
  expect(stoppedLimit(read)).toBe('The hint lookback in the query applies.');
});

it('lets the range of SQL move with the evaluation', () => {
  expect(expressionOf({ ...draft, condition: undefined, language: 'sql', query: "SELECT $from, $to, '$to'" })).toBe(
    "SELECT ago('60 seconds'), ago('0 seconds'), '$to'",
  );
});

it('keeps the strings of a result as labels, and one number as the value', () => {
  const columns = Object.entries({ time: 'Timestamp<MICROSECOND>', 'a"b': 'Utf8', n: 'Int64', m: 'Float64' }).map(
    ([name, type]) => ({ name, type }),
  );
  expect(sqlForRule('FROM t;', columns)).toBe('SELECT "a""b", avg("n") AS value FROM (\nFROM t\n) GROUP BY ALL');
  expect(sqlForRule('FROM t', columns.slice(0, 2))).toBeUndefined();
});

it("selects a rule's history by its name and its labels without templates", () => {
  const selector = 'ALERTS{"a.b"="c", alertname="\\"}"}';
  expect(historyQuery({ name: '"}', labels: { 'a.b': 'c', pod: '{{ $labels.pod }}' } }, 5)).toBe(
    `${selector} or last_over_time(${selector}[5s])`,
  );
});

it('ends a period at a gap in ALERTS', () => {
  const points = new Map([10, 20, 50].map((time) => [time, 1]));
  expect(periodsOfSeries([{ labels: { __name__: 'ALERTS', alertstate: 'firing', a: 'b' }, points }], 10)).toEqual([
    { labels: { a: 'b' }, state: 'firing', fromMs: 0, toMs: 20_000 },
    { labels: { a: 'b' }, state: 'firing', fromMs: 40_000, toMs: 50_000 },
  ]);
});

it.each([
  [{ activeAtMs: 1, endedAtMs: 3 }, 'pending 1 3'],
  [{ activeAtMs: 1, firedAtMs: 2 }, 'pending 1 2,firing 2 9'],
  [{ activeAtMs: 1, firedAtMs: 1, endedAtMs: 4 }, 'firing 1 4'],
])('divides the episode %j', (times, expected) => {
  const periods = periodsOfEpisodes([{ labels: {}, ...times }], 9);
  expect(periods.map(({ state, fromMs, toMs }) => `${state} ${fromMs} ${toMs}`).join()).toBe(expected);
});

it('removes the semicolon and the comments at the end of SQL, and reads a line of dashes in one pass', () => {
  const ruler = '-'.repeat(200);
  const columns = [{ name: 'n', type: 'Int64' }];
  expect(sqlForRule(`FROM t; -- a\n  ${ruler}`, columns)).toContain('(\nFROM t\n)');
  expect(sqlForRule(`FROM t; ${ruler} it's`, columns)).toContain(`${ruler} it's\n)`);
});
