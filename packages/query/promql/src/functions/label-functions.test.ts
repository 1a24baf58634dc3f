import { expect, it } from '@jest/globals';
import { instantQuery, rangeQuery } from '../engine/query.ts';
import { MemorySource } from '../testing/memory-source.ts';

const source = new MemorySource();
for (let pod = 0; pod < 300; pod++) source.add(['__name__', 'load', 'pod', `${pod}`], 0, 1);
const long = 'x'.repeat(60_000);
const names = (count: number) => Array.from({ length: count }, (_, i) => `"l${i}"`).join();
const withLong = (vector: string) => `label_replace(${vector}, "long", "${long}", "", "")`;
const run = (query: string, pause?: () => Promise<void>) =>
  instantQuery(query, 0, { source, limits: { samplesMax: 100_000 }, ...(pause && { pause }) });

it.each([
  ['label_replace', withLong('load')],
  ['label_join', `label_join(load, "long", "${long}", "pod", "pod")`],
  ['group_left', `load * on () group_left (long) ${withLong('vector(1)')}`],
  ['sort_by_label', `sort_by_label(label_replace(load, "long", "${'a1'.repeat(3000)}", "", ""), "long")`],
])('limits the labels that %s computes for all series together', async (_, query) => {
  await expect(run(query)).rejects.toMatchObject({ code: 'LIMIT', message: expect.stringMatching(/computed labels/) });
});

it('allows a long label in a few series', async () => {
  expect(await run(withLong('load{pod=~"."}'))).toMatchObject({ series: { length: 10 } });
});

it('reports computed labels as usage, so that cached steps cannot hide their limit', async () => {
  const shares: number[] = [];
  const options = { source, limits: { samplesMax: 100_000 } };
  const range = { startMs: 0, endMs: 1000, stepMs: 1000 };
  await rangeQuery(withLong('load{pod=~"."}'), range, { ...options, onUsage: ({ samples }) => shares.push(samples) });
  expect(shares).toEqual([expect.closeTo(0.57, 2)]);
});

it.each([
  `label_replace(load, "a", "${'$2'.repeat(500)}", "pod", "(.*)()")`,
  `label_join(load, "a", "", ${names(900)})`,
  `load * on () group_left (${names(900)}) vector(1)`,
])('pauses between the series of a costly operation on labels (%#)', async (query) => {
  let pauses = 0;
  await run(query, async () => void pauses++);
  expect(pauses).toBeGreaterThan(1);
});

it.each([`sum by (${names(1001)}) (load)`, `sort_by_label(load, ${names(1001)})`, `{${names(1001)}}`])(
  'rejects a long list before it reads a series (%#)',
  (query) => expect(run(query)).rejects.toThrow(/more than 1000 items/),
);

it('groups by a long list of names', async () => {
  expect(await run(`count without (${names(100)}, pod) (load)`)).toMatchObject({ series: [{ labels: [] }] });
  expect(await run(`topk by (${names(100)}, pod) (1, load)`)).toMatchObject({ series: { length: 300 } });
});

it('rejects a long name of a computed label', () =>
  expect(run(`count_values("${long}", load)`)).rejects.toThrow(/longer than 1024/));
