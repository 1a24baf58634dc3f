// This file is outside of `web` because TraceQL's parser needs Node's types.
import { expect, it } from '@jest/globals';
import { parseMetricsQuery } from '@signaldb/traceql';
import { isOfService } from './web/analysis/alerts.ts';
import { conditionOf, typedCondition } from './web/analysis/conditions.ts';
import { durationsBetween, loadDifferences, rankDifferences } from './web/analysis/differences.ts';
import { typesIn } from './web/analysis/exceptions/signals.ts';
import { typeInSpans } from './web/analysis/exceptions.ts';
import { samplePeriod } from './web/analysis/samples.ts';
import { callsStartMs, type RequestFigures } from './web/analysis/services.ts';
import type { Source } from './web/analysis/source.ts';
import type { AnyValue } from './web/model/traces/span-tree.ts';

const parse = (condition: string) => parseMetricsQuery(`{ ${condition} } | rate()`);

it.each<[string, object, string, string]>([
  ['status', { stringValue: 'error' }, 'status = error', 'status != error'],
  ['name', { stringValue: 'a" } || {' }, 'name = "a\\" } || {"', 'name != "a\\" } || {"'],
  ['span.code', { intValue: '-5' }, 'span.code = -5', 'span.code != -5 || span.code = nil'],
  ['span.a b', { stringValue: '5' }, 'span."a b" = "5"', 'span."a b" != "5" || span."a b" = nil'],
  ['span.ok', { boolValue: false }, 'span.ok = false', 'span.ok != false || span.ok = nil'],
  ['span.x', { doubleValue: 1e-7 }, 'span.x = 0.0000001', 'span.x != 0.0000001 || span.x = nil'],
  [
    'span.x',
    { arrayValue: { values: [{ intValue: '1' }, { intValue: '2' }] } },
    'span.x = 1 && span.x = 2',
    'span.x != 1 || span.x != 2 || span.x = nil',
  ],
])('filters by %s with %j', (label, value, included, excluded) => {
  expect([conditionOf(label, value), conditionOf(label, value, true)]).toEqual([included, excluded]);
  parse(`${included} && (${excluded})`);
});

it.each([
  ['http.route=/cart?a=1', '.http.route = "/cart?a=1"'],
  ['http.route: "a b"', '.http.route = "a b"'],
  ['span.http.status_code == 500', 'span.http.status_code = 500 || span.http.status_code = "500"'],
  ['size>=1.5', '.size >= 1.5'],
  ['resource.app.kubernetes.io/name!=x', 'resource."app.kubernetes.io/name" != "x"'],
  ['name =~ GET.*', 'name =~ "GET.*"'],
  ['name=404', 'name = "404"'],
  ['kind=server', 'kind = server'],
  ['span:duration > 2s', 'span:duration > 2s'],
  ['.user.id', '.user.id != nil'],
  ['a=} | x', '.a = "} | x"'],
  ['two words', undefined],
  ['a=', undefined],
  ['', undefined],
])('reads the typed filter %s', (text, condition) => {
  expect(typedCondition(text)).toBe(condition);
  if (condition) parse(condition);
});

it.each([
  [0.25, Infinity, 'duration >= 250ms'],
  [-Infinity, 0.0000004, 'duration <= 0.001ms'],
  [-Infinity, Infinity, ''],
])('selects durations from %d to %d seconds', (low, high, condition) =>
  expect(durationsBetween(low, high)).toBe(condition),
);

/** What compare() returns for one attribute. The key `total` has the spans with any value. */
const compared = (attribute: string, cohorts: Record<'selection' | 'baseline', Record<string, number>>) =>
  Object.entries(cohorts).flatMap(([cohort, counts]) =>
    Object.entries(counts).map(([value, count]) => ({
      typed: [
        { key: '__meta_type', value: { stringValue: value === 'total' ? `${cohort}_total` : cohort } as AnyValue },
        { key: attribute, value: { stringValue: value } },
      ],
      value: count,
    })),
  );

it('ranks values by the difference of their shares, and drops what is trivial or chance', () => {
  const frequent = Object.fromEntries(Array.from({ length: 25 }, (_, i) => [`user ${i}`, 20]));
  const { selected, others, differences } = rankDifferences(
    [
      ...compared('status', { selection: { error: 100, total: 100 }, baseline: { unset: 1000, total: 1000 } }),
      ...compared('span.same', { selection: { a: 100, total: 100 }, baseline: { a: 1000, total: 1000 } }),
      ...compared('span.chance', { selection: { a: 58, total: 58 }, baseline: { a: 500, total: 500 } }),
      ...compared('span.sparse', { selection: { a: 30, total: 30 }, baseline: {} }),
      ...compared('span.user', { selection: { ann: 50, total: 100 }, baseline: { ...frequent, total: 1000 } }),
      ...compared('resource.pod', {
        selection: { a: 10, b: 90, total: 100 },
        baseline: { a: 900, b: 100, total: 1000 },
      }),
    ],
    ['status'],
  );
  expect([selected, others]).toEqual([100, 1000]);
  expect(differences.map((one) => [one.filter, one.selectedShare, one.otherShare, one.isBound])).toEqual([
    ['resource.pod = "b"', 0.9, 0.1, false],
    ['span.user = "ann"', 0.5, 0.02, true],
    ['span.sparse = "a"', 0.3, 0, false],
  ]);
});

it('asks for a sample, and judges chance by its size', async () => {
  const counts = { selection: { a: 5800, total: 10_000 }, baseline: { a: 50_000, total: 100_000 } };
  const series = compared('name', counts).map(({ typed, value }) => ({ labels: typed, value }));
  const message = 'sampled 100 spans of the selection and 1000 of the baseline, so the counts are estimates; too many';
  const get = async (_: string, { q }: { q: string }) =>
    parseMetricsQuery(q).sampleShareMin === 0 ? { series, message } : { series };
  const load = (isWhole: boolean) =>
    loadDifferences({ fromMs: 0, toMs: 1, get } as Source, '{}', { condition: '' }, isWhole);
  expect(await load(true)).toMatchObject({ sample: undefined, message: undefined, differences: [{ value: 'a' }] });
  expect(await load(false)).toMatchObject({
    sample: { selected: 100, others: 1000 },
    message: 'too many',
    differences: [],
  });
});

it('finds no difference without other spans', () =>
  expect(rankDifferences(compared('name', { selection: { a: 5, total: 5 }, baseline: {} }), []).differences).toEqual(
    [],
  ));

it.each([
  ['KeyError', ['KeyError']],
  ['["A", "B", "A"]', ['A', 'B']],
  ['[A, B]', ['A', 'B']],
])('reads the types of the label %s', (label, types) => expect(typesIn(label)).toEqual(types));

it.each([
  ['HTTPError', ['requests.HTTPError', 'requests.HTTPError', 'KeyError'], 'requests.HTTPError'],
  ['java.io.IOException', ['IOException'], 'IOException'],
  ['Error', ['KeyError'], 'Error'],
  ['HTTPError', ['requests.HTTPError', 'urllib.HTTPError'], 'HTTPError'],
  ['ConnectionError', ['requests.ConnectionError', 'ConnectionError'], 'ConnectionError'],
  ['', ['a.', 'KeyError'], ''],
])('joins the lines of %j with the spans of %j', (named, types, type) => expect(typeInSpans(named, types)).toBe(type));

it.each([
  [{ service_name: 'cart' }, true],
  [{ job: 'shop/cart' }, true],
  [{ alertname: 'cart', service: 'cart-worker' }, false],
])('knows whether an alert with %j is of a service', (labels, isOwn) =>
  expect(isOfService(labels, 'cart')).toBe(isOwn),
);

it.each([
  [40_000, 20_000],
  [35_000, 20_000],
  [30_000, 10_000],
  [20_000, undefined],
])('reads the calls of about 20,000 requests before %d ms', async (toMs, fromMs) => {
  const counts = new Map([10, 20, 30, 40].map((time) => [time, 10_000]));
  const found = [{ counts } as unknown as RequestFigures];
  expect(await callsStartMs({ fromMs: 0, toMs } as Source, { found, stepSeconds: 10 })).toBe(fromMs);
});

it.each<[string, number[], number[], [number, number] | undefined]>([
  ['nothing of a small range', [50, 50, 50, 50], [], undefined],
  ['the newest steps with rows', [50, 50, 50, 50, 50, 0], [], [30, 50]],
  ['the steps with most wanted rows', [50, 50, 50, 50, 50], [0, 50, 40, 0, 9], [10, 30]],
  ['more steps for few wanted rows', [100, 100, 100, 100, 100], [0, 2, 0, 1, 0], [0, 40]],
  ['nothing if that takes all steps', [100, 100, 100], [2, 0, 1], undefined],
  ['the end of a very large step', [4000, 4000], [], [18, 20]],
])('samples %s', (_, rows, wanted, seconds) => {
  const byTime = (counts: number[]) => new Map(counts.map((count, i) => [10 * (i + 1), count]));
  const options = { rows: byTime(rows), wanted: byTime(wanted), stepSeconds: 10, rowsMax: 100 };
  const period = samplePeriod({ fromMs: 0, toMs: 10_000 * rows.length }, options);
  expect(period && [period.fromMs / 1000, period.toMs / 1000]).toEqual(seconds);
});
