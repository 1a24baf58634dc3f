import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { readRuleGroup, readRules } from './read-rules.ts';
import { groupOf, parseDefinition } from './rule-group.ts';
import { readRuleFile } from './rule-paths.ts';

const fileWith = (...lines: string[]) =>
  ['groups:', '- name: shop', '  rules:', ...lines.map((line) => `  ${line}`)].join('\n');
const withQueries = (...queries: string[]) =>
  fileWith(...queries.map((expr) => `- ${JSON.stringify({ alert: 'A', expr })}`));
const ambiguous = 'sum(rate({app="shop"}[5m])) > 1';
const logql = 'count_over_time({app="shop"} |= "error" [5m])';

test('applies the defaults, and lets the labels of a rule override those of its group', () => {
  const text = `${fileWith('- {alert: A, expr: 1, for: 1h30m, labels: {a: own, n: 007}}', '- {record: r, alert: "", expr: up, for: 0s}')}\n  labels: {a: group, b: group}`;
  const stored = JSON.stringify(readRules(text)[0]!.definition);
  expect(groupOf(parseDefinition(stored), { intervalMs: 30_000, queryOffsetMs: 5 })).toMatchObject({
    intervalMs: 30_000,
    queryOffsetMs: 5,
    limit: 0,
    rules: [
      { type: 'alerting', expr: '1', forMs: 5_400_000, labels: { a: 'own', b: 'group', n: '007' } },
      { type: 'recording', name: 'r', labels: { a: 'group', b: 'group' } },
    ],
  });
});

test('reads a definition of format 1, whose rules keep their ids', () => {
  const rule = { alert: 'Down', expr: 'up == 0', labels: { b: '2', a: '1' } };
  const stored = { version: 1, written: { name: 'shop', rules: [rule, rule] }, languages: ['promql', 'promql'] };
  expect(groupOf(parseDefinition(JSON.stringify(stored))).rules.map(({ id }) => id)).toEqual([
    'cd5b53f9b763a1a3',
    '1f72602444631741',
  ]);
  expect(() => parseDefinition('{"version":2}')).toThrow(/upgrade/);
});

test.each([
  [
    ['up == 0', logql, '{ status = error } | rate() > 1', '-- late\nSELECT 1'],
    ['promql', 'logql', 'traceql', 'sql'],
  ],
  [[ambiguous], ['logql']],
  [
    [ambiguous, 'vector(1)'],
    ['logql', 'promql'],
  ],
  [
    [ambiguous, 'up'],
    ['promql', 'promql'],
  ],
  [
    [ambiguous, 'up', logql],
    ['logql', 'promql', 'logql'],
  ],
  [
    ['rate({__name__="a"}[5m])', 'from', 'with > 0'],
    ['promql', 'promql', 'promql'],
  ],
])('detects the languages of %j', (queries, languages) => {
  expect(readRules(withQueries(...queries))[0]!.definition.languages).toEqual(languages);
});

test('a stated language and the API decide an ambiguous query', () => {
  expect(readRules(`${withQueries(ambiguous)}\n  language: promql`)).toMatchObject([
    { definition: { languages: ['promql'] }, guesses: [] },
  ]);
  const group = JSON.stringify({ name: 'x', rules: [{ record: 'r', expr: ambiguous }] });
  expect(readRuleGroup(group, { preferred: 'promql' })!.languages).toEqual(['promql']);
});

const object = (name: string) => ({
  kind: 'PrometheusRule',
  metadata: { name, namespace: 'prod', annotations: { 'signaldb/tenant': 'team' } },
  spec: { groups: [{ name: 'g', partial_response_strategy: 'warn', rules: [{ record: 'r', expr: 1 }] }] },
});

test.each([
  ['documents', `---\n${JSON.stringify(object('a'))}\n---\n# nothing\n---\n${JSON.stringify(object('b'))}`],
  ['a list', JSON.stringify({ kind: 'List', items: [object('a'), object('b')] })],
])('reads PrometheusRule objects in %s', (_, text) => {
  expect(readRules(text)).toMatchObject([{ namespace: 'prod/a', tenant: 'team' }, { namespace: 'prod/b' }]);
});

test.each([
  [
    fileWith('- alert: A', '  expr: up', '  four: 5m'),
    /^line 6: groups.0..rules.0..four: unknown key "four". Did you mean "for"\?$/,
  ],
  [fileWith('- alert: A', '  expr: up', '  for: 5'), /^line 6: \S+for: write a duration .* not "5"/],
  [fileWith('- alert: A'), /^line 4: \S+expr: this is missing/],
  [fileWith('- expr: up'), /^line 4: .*either "alert" or "record"/],
  [fileWith('- {alert: A, record: b, expr: up}'), /either "alert" or "record"/],
  [fileWith('- {record: "a{b}", expr: up}'), /without braces/],
  [fileWith('- {record: a, expr: up, annotations: {a: b}}'), /only an alerting rule can have "annotations"/],
  [fileWith('- {record: a, expr: up, labels: {__name__: b}}'), /__name__/],
  [fileWith('- {record: a, expr: up, range: 5m}'), /only a TraceQL rule/],
  [fileWith('- {record: a, expr: up, language: sql}'), /invalid SQL: .* begins with SELECT/],
  [fileWith('- alert: A', '  expr: { status = error }'), /line 5: /],
  [
    fileWith('- alert: A', '  expr: up', '  annotations:', '    a: "{{ $lables.a }}"'),
    /^line 7: .*undefined variable "\$lables"/,
  ],
  [fileWith('- {alert: A, expr: up, labels: {a: "{{ upper 1 }}"}}'), /function "upper" not defined/],
  [withQueries('WITH a AS (SELECT 1) DELETE FROM b'), /invalid SQL.*cannot change tables/],
  [withQueries('up[5m]'), /not a range vector/],
  [
    withQueries('rate(up)', '{app="x"} |= "a"'),
    /^line 4: \S+expr: invalid PromQL.*\nline 5: \S+expr: invalid LogQL.*needs a metric query/,
  ],
  [withQueries('{ span.a = 1 }'), /invalid TraceQL.*metrics function/],
  [`${fileWith()}\n  interval: 10ms`, /^line 4: .*at least 1s/],
  [`${fileWith()}\n  limit: -1`, /whole number/],
  [`${fileWith()}\n- name: shop`, /^line 4: groups.1..name: another group is named "shop"/],
  [`${fileWith()}\n---\ngroups:\n\t- a`, /^line 6: not valid YAML/],
  [`${fileWith()}\n---\ngroup: []`, /^line 5: group: unknown key "group"/],
  ['kind: ConfigMap', /expected a PrometheusRule/],
  ['- name: shop', /^line 1: the file must be a mapping/],
  ['groups: {name: shop}', /^line 1: groups: write a list/],
  ['kind: PrometheusRule', /^line 1: spec: this is missing/],
  [fileWith('- {alert: A, expr: up, labels: {a: [b]}}'), /labels.a: write a text.* single quotes/],
])('rejects %j', (text, message) => {
  expect(() => readRules(text)).toThrow(message);
});

const dir = mkdtempSync(join(tmpdir(), 'signaldb-rule-files-'));
afterAll(() => rmSync(dir, { recursive: true }));

test('reads a file in each encoding like a clean one', () => {
  const clean = `${fileWith('- alert: Größe', '  expr: |', '    up', '    == 0', `  annotations: {a: "\${HOME} “x”"}`)}\n`;
  const windows = `\ufeff${clean.replaceAll('\n', '\r\n')}`;
  const files = {
    'a.yml': Buffer.from(windows),
    'b.yaml': Buffer.from(windows, 'utf16le'),
    'c.rules': Buffer.from(windows, 'utf16le').swap16(),
  };
  for (const [name, bytes] of Object.entries(files)) {
    writeFileSync(join(dir, name), bytes);
    expect(readRuleFile(join(dir, name))).toEqual(readRules(clean));
  }
  expect(() => readRuleFile(join(dir, 'missing'))).toThrow(/no such file/);
});

test.each(['{ status = error }', '{ span.http.status_code >= 500 } // note', '{ duration > 1s } >> { name = "db" }'])(
  'says that the search %s needs a metrics function',
  (expr) => {
    const text = JSON.stringify({ groups: [{ name: 'g', rules: [{ alert: 'A', expr }] }] });
    expect(() => readRules(text)).toThrow(/invalid TraceQL: .* metrics function; add one/);
  },
);

test('parses no query of a group with too many rules', () => {
  const group = { name: 'g', rules: Array(2).fill({ alert: 'A', expr: '(' }) };
  expect(() => readRuleGroup(JSON.stringify(group), { rulesMax: 1 })).toThrow(
    /^line 1: rules: the group has 2 rules[^\n]*$/,
  );
});
