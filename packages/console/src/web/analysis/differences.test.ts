import { expect, it } from '@jest/globals';
import { loadDifferences, loadDifferencesInRange } from './differences.ts';
import type { Source } from './source.ts';

/** The name of some equal spans, their number, whether they have failed, and their attributes. */
type Spans = readonly [name: string, count: number, hasFailed: boolean, attributes: Record<string, string>];

function sourceOf(all: readonly Spans[]): Source {
  async function get(_: string, { q }: { q: string }) {
    const wanted = /&& name = "(.*?)"/.exec(q)?.[1];
    const series = new Map<string, { labels: object[]; value: number }>();
    function add(pairs: Record<string, string>, count: number): void {
      const labels = Object.entries(pairs).map(([key, stringValue]) => ({ key, value: { stringValue } }));
      const key = JSON.stringify(pairs);
      series.set(key, { labels, value: (series.get(key)?.value ?? 0) + count });
    }
    for (const [name, count, hasFailed, attributes] of all.filter(([name]) => name === (wanted ?? name))) {
      const cohort = hasFailed ? 'selection' : 'baseline';
      if (!q.includes('compare(')) add({ 'resource.service.name': 'shop', name }, hasFailed ? count : 0);
      else
        for (const [attribute, value] of Object.entries({ name, ...attributes })) {
          add({ __meta_type: cohort, [attribute]: value }, count);
          add({ __meta_type: `${cohort}_total`, [attribute]: 'nil' }, count);
        }
    }
    return { series: [...series.values()] };
  }
  return { fromMs: 0, toMs: 1, get } as Source;
}

const ofCustomer = (customer: string) => ({ 'span.customer': customer, 'span.scheme': 'http' });
const requests: Spans[] = [
  ['POST', 16, true, ofCustomer('helvetia')],
  ['POST', 4, true, ofCustomer('other')],
  ['POST', 80, false, ofCustomer('other')],
];
const statements = (count: number, hasFailed: boolean): Spans => ['SELECT', count, hasFailed, { 'span.db': 'sqlite' }];

it.each<[string, Spans[], string[], string[]]>([
  ['requests', [...requests, statements(800, false)], ['helvetia'], ['POST']],
  [
    'requests and statements',
    [...requests, statements(20, true), statements(8000, false)],
    ['helvetia'],
    ['POST', 'SELECT'],
  ],
  ['all spans of an operation', [...requests.slice(2), statements(30, true)], ['SELECT', 'sqlite'], []],
])('finds what sets failures apart if they are %s', async (_, spans, values, operations) => {
  const found = await loadDifferences(sourceOf(spans), '{}', { condition: 'status = error' });
  expect([found.differences.map(({ value }) => value), found.operations]).toEqual([values, operations]);
});

it.each([
  [600_000, false, { fromMs: 1_140_000, toMs: 1_200_000 }],
  [600_000, true, undefined],
  [6000, false, undefined],
])('with %d spans a minute, and isWhole %p, compares within %j', async (perMinute, isWhole, expected) => {
  const compared = new Set<string>();
  async function get(path: string, params: { q: string; start: number; end: number }) {
    if (params.q.includes('compare(')) compared.add(`${params.start} ${params.end}`);
    if (!path.endsWith('query_range')) return sourceOf(requests).get(path, params);
    const countIn = (minute: number) => (params.q.startsWith('{}') ? perMinute : minute === 20 ? 500 : 3);
    const samples = Array.from({ length: 60 }, (_, i) => ({ timestampMs: 60_000 * (i + 1), value: countIn(i + 1) }));
    return { series: [{ samples }] };
  }
  const hour = { fromMs: 0, toMs: 3_600_000, get } as Source;
  const { sampledIn } = await loadDifferencesInRange(hour, '{ name != "" }', { condition: 'status = error' }, isWhole);
  expect([sampledIn, ...compared]).toEqual([expected, expected ? '1140 1200' : '0 3600']);
});
