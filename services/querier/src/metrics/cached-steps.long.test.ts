import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { otlpMetric, otlpRequest } from '@signaldb/metric-engine/testing/otlp-points';
import { parsePromqlResult } from '@signaldb/protocol';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

const t0 = Date.UTC(2026, 0, 1, 10);
const minuteMs = 60_000;
let world: TestWorld;
let querier: TestQuerier;
let uncached: TestQuerier;

function write(pod: string, from: number, to: number) {
  const timesMs = Array.from({ length: to - from }, (_, i) => t0 + (from + i) * minuteMs);
  const points = (factor: number) => timesMs.map((timeMs) => ({ timeMs, asInt: (factor * (timeMs - t0) ** 2) / 36e8 }));
  const request = otlpRequest(
    { 'service.name': 'shop', 'service.instance.id': pod },
    otlpMetric('counter', { name: 'orders' }, points(pod.length)),
    otlpMetric('gauge', { name: 'queue' }, points(1)),
  );
  return world.writeMany('metrics', [Buffer.from(JSON.stringify(request))], 'json');
}

beforeAll(async () => {
  world = await TestWorld.open();
  await write('a', 0, 170);
  await write('bb', 0, 20);
  await write('early', 300, 310);
  await write('late', 400, 410);
  await world.commit();
  querier = new TestQuerier(world);
  uncached = new TestQuerier(world, { memoryBytesMax: 1 }, `${world.dir}/uncached`);
});

afterAll(async () => {
  await Promise.all([querier.close(), uncached.close()]);
  await world.close();
});

const queries = [
  'sum(rate(orders_total[10m]))',
  'orders_total offset 70m',
  'orders_total offset -70m',
  'rate(queue[5m])',
  'topk(1, max_over_time(orders_total[80m:7m]))',
  `count(orders_total @ ${(t0 + 30 * minuteMs) / 1000})`,
  'orders_total - orders_total @ start()',
  'time()',
  'rate(orders_total[1m] smoothed)',
  'increase(orders_total[30s] anchored)',
  'queue smoothed',
];

it('gives the results of an empty cache while the range moves, and new and late samples arrive', async () => {
  const changes = [
    async () => {},
    async () => {},
    () => write('a', 170, 190),
    () => write('ccc', 25, 35),
    () => world.commit(),
  ];
  for (const [i, change] of changes.entries()) {
    await change();
    const stepMs = 7 * minuteMs;
    const startMs = t0 + 1234 + i * stepMs;
    for (const q of queries) {
      const ticket = { kind: 'promql', q, startMs, endMs: startMs + 23 * stepMs, stepMs } as const;
      const [actual, expected] = await Promise.all(
        [querier, uncached].map(async (asked) => parsePromqlResult((await asked.get(ticket)).batches)),
      );
      expect({ q, i, ...actual }).toEqual({ q, i, ...expected });
    }
  }
});

it.each([
  [{ promqlSeriesMax: 1 }, /more than 1 series/],
  [{ promqlSamplesMax: 100 }, /more than 100 samples/],
])('applies the limit %j to the whole range, although its halves are cached', async (limit, error) => {
  const limited = new TestQuerier(world, limit, `${world.dir}/limited`);
  const ask = (from: number, to: number) =>
    limited.get({
      kind: 'promql',
      q: 'queue',
      startMs: t0 + from * minuteMs,
      endMs: t0 + to * minuteMs,
      stepMs: 20_000,
    });
  try {
    await expect(ask(290, 420)).rejects.toThrow(error);
    await ask(290, 350);
    await ask(350, 420);
    await expect(ask(290, 420)).rejects.toThrow(error);
  } finally {
    await limited.close();
  }
});
