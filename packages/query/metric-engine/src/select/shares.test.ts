import { expect, it } from '@jest/globals';
import { instantQuery } from '@signaldb/promql';
import { seriesSourceOf } from '../series-source.ts';
import { otlpMetric, otlpRequest } from '../testing/otlp-points.ts';
import { inBatches, storeOf, textOf } from '../testing/test-store.ts';

const t0 = Date.UTC(2026, 0, 1);
const points = (seconds: number, more = {}) =>
  Array.from({ length: 100 }, (_, i) => ({
    timeMs: t0 + 1000 * seconds,
    asInt: seconds,
    attributes: { user: `${i}`, ...more },
  }));
const groups = inBatches(
  otlpRequest({}, otlpMetric('counter', 'orders', [...points(1), ...points(31)])),
  // After a restart, the gauges of the former process end.
  ...[1, 31].map((pid) => otlpRequest({ 'process.pid': `${pid}` }, otlpMetric('gauge', 'carts', points(pid)))),
  ...['a', 'b'].map((replica) => otlpRequest({}, otlpMetric('gauge', 'paired', points(1, { replica })))),
);
const source = seriesSourceOf(storeOf(groups, { replicaLabels: ['replica'] }));

async function ask(query: string, seriesMax: number, streamsAggregations = true): Promise<string[]> {
  const result = await instantQuery(query, t0 + 60_000, { source, limits: { seriesMax }, streamsAggregations });
  return ('series' in result ? result.series : []).map(({ labels, values }) => `${textOf(labels)} ${values[0]}`).sort();
}

it.each(['sum(rate(orders_total[5m]))', 'sum(carts)', 'count by (__name__) ({__name__=~"[oct].+"})'])(
  '%s reads more series than fit at once, unless the limit is explicit',
  async (query) => {
    expect(await ask(query, 40)).toEqual(await ask(query, 1000, false));
    await expect(ask(query, 40, false)).rejects.toThrow('more than 40 series');
  },
);

it.each(['orders_total', 'sum by (user) (orders_total)', 'count(paired)'])('%s keeps the limit', async (query) => {
  await expect(ask(query, 40)).rejects.toThrow(/more than \d+ series/);
});
