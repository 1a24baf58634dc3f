// Compares queries with a plain model, at sizes beyond the pages, the pieces of a trace, the traces that are collected at
// a time, and the filters that are read whole. `SEED=7` runs other data.

import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { metricsRows } from '@signaldb/protocol';
import { pickOne, seededRandom } from '@signaldb/traceql/reference';
import { epochNs, spanIdOf, type TestSpan, traceIdOf, tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

const random = seededRandom(Number(process.env.SEED ?? 1));
const spanOf = (trace: string, at: number, parent?: string) => ({
  ...{ trace, at, id: (at + 1).toString(16), name: pickOne(random, ['a', 'b']), status: random(900) === 0 ? 2 : 0 },
  ...(parent && { parent }),
});
const roots = Array.from({ length: 4500 }, (_, i) => spanOf(`a${i}`, 10 * i));
const children = roots.map(({ trace, at, id }) => spanOf(trace, at + 1, id));
const large = Array.from({ length: 8300 }, (_, i) => spanOf('b', 50_000 + i));
const spans: readonly TestSpan[] = [...roots, ...children, ...large];
const byTrace = Map.groupBy(spans, ({ trace }) => trace);

let world: TestWorld;
let querier: TestQuerier;
beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world, { engineThreadsMax: 0 });
  await world.write('traces', tracesOf([...roots, ...large]));
  await world.write('traces', tracesOf(children.slice(100)));
  await world.commit();
  await world.forgetHot();
  await world.write('traces', tracesOf(children.slice(0, 100)));
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

it('returns all spans of a trace', async () => {
  for (const trace of ['b', 'a0', 'a4095', 'a4096', pickOne(random, roots).trace]) {
    const { batches } = await querier.get({ kind: 'trace', traceId: trace });
    const ids = batches.flatMap((batch) => [...batch.getChild('span_id')!]);
    expect(ids.join()).toBe(
      byTrace
        .get(trace)!
        .map(({ id }) => spanIdOf(id))
        .join(),
    );
  }
});

it.each([
  ['{ status = error }', spans.filter(({ status }) => status === 2)],
  ['{} > {}', children],
  ['{ name = "a" } > { name = "b" }', children.filter(({ name }, i) => name === 'b' && roots[i]!.name === 'a')],
])('finds and counts %s', async (q, matching) => {
  const newest = new Set(matching.toSorted((a, b) => Number(b.at) - Number(a.at)).map(({ trace }) => trace));
  for (const limit of [7, 150]) {
    const { rows } = await querier.get({ kind: 'search', q, limit });
    const found = rows.map((row) => [row.trace_id, JSON.parse(row.service_stats_json as string).shop.spanCount]);
    expect(found).toEqual([...newest].slice(0, limit).map((trace) => [traceIdOf(trace), byTrace.get(trace)!.length]));
  }
  const range = { start: epochNs - 1n, end: epochNs + 1_000_000_000n, exemplars: 0 };
  const { batches } = await querier.get({ kind: 'metrics', q: `${q} | count_over_time()`, ...range });
  expect([...metricsRows.parse(batches[0]!)[0]!.samples]).toEqual([matching.length]);
});
