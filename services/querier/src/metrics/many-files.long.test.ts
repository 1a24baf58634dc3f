// PromQL over an indexed file for each hour of 12 days. One pod lives all the time, and another one for each hour.
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { otlpMetric, otlpRequest } from '@signaldb/metric-engine/testing/otlp-points';
import type { ObjectStore } from '@signaldb/object-store';
import { metricLabelRows, metricSeriesRows, parsePromqlResult } from '@signaldb/protocol';
import type { QuerierConfig } from '../config.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

const hourMs = 3_600_000;
const t0 = Date.UTC(2026, 0, 1, 0, 30);
const hours = Array.from({ length: 288 }, (_, hour) => hour);
const steps = { kind: 'promql', startMs: t0, endMs: t0 + 287 * hourMs, stepMs: hourMs } as const;
let world: TestWorld;

beforeAll(async () => {
  world = await TestWorld.open();
  world.hasSeriesIndexes = true;
  const points = hours.flatMap((hour) =>
    [{ pod: 'steady' }, { pod: `p${hour}`, ...(hour === 3 && { old: '1' }) }].map((attributes) => ({
      timeMs: t0 + hour * hourMs,
      asInt: hour,
      attributes,
    })),
  );
  const request = otlpRequest(
    {},
    otlpMetric('gauge', 'queue', points),
    otlpMetric('gauge', 'gone', points.slice(0, 1)),
  );
  await world.writeMany('metrics', [Buffer.from(JSON.stringify(request))], 'json');
  await world.commit();
  await world.forgetHot();
}, 120_000);
afterAll(() => world.close());

/** Asks a querier with empty caches. Counts the files that it reads, and the most reads of data files at one time. */
async function ask(ticket: Parameters<TestQuerier['get']>[0], config: Partial<QuerierConfig> = {}) {
  const keys = new Set<string>();
  let [open, atOnce] = [0, 0];
  const get: ObjectStore['get'] = (key, options) => {
    keys.add(key);
    if (!key.endsWith('.parquet')) return world.store.get(key, options);
    atOnce = Math.max(atOnce, ++open);
    return world.store.get(key, options).finally(() => open--);
  };
  const querier = new TestQuerier({ ...world, store: { ...world.store, get } } as TestWorld, {
    engineThreadsMax: 0,
    ...config,
  });
  const { batches } = await querier.get(ticket).finally(() => querier.close());
  const count = (end: string) => [...keys].filter((key) => key.endsWith(end)).length;
  return { batches, atOnce, files: count('.parquet'), indexes: count('.series') };
}

function valuesOf({ batches }: Awaited<ReturnType<typeof ask>>): number[][] {
  const result = parsePromqlResult(batches);
  return 'series' in result ? result.series.map(({ values }) => [...values]) : [];
}

it('reads many files at once, and only those with the selected series and times', async () => {
  const steady = await ask({ ...steps, q: 'queue{pod="steady"}' });
  expect(valuesOf(steady)).toEqual([hours]);
  expect(steady.atOnce).toBeGreaterThan(100);
  expect(await ask({ ...steps, q: 'queue{pod="p7"}' })).toMatchObject({ files: 1 });
  expect(await ask({ ...steps, q: 'queue', startMs: steps.endMs })).toMatchObject({ files: 1, indexes: 1 });
  expect(await ask({ kind: 'metric_exemplars', match: ['gone'] })).toMatchObject({ files: 1 });
});

it('aggregates a range with ten times the series that a query may select', async () => {
  const limit = { promqlSeriesMax: 28 };
  expect(valuesOf(await ask({ ...steps, q: 'sum(queue)' }, limit))).toEqual([hours.map((hour) => 2 * hour)]);
  const inWindows = await ask({ ...steps, q: 'count(last_over_time(queue[2d]))' }, limit);
  expect(valuesOf(inWindows)).toEqual([hours.map((hour) => 1 + Math.min(48, hour + 1))]);
  const growth = await ask({ ...steps, q: 'sum(queue) - sum(queue @ start())' }, limit);
  expect(valuesOf(growth)).toEqual([hours.map((hour) => 2 * hour)]);
  for (const q of ['queue', 'last_over_time(queue[2d])'])
    await expect(ask({ ...steps, q }, limit)).rejects.toThrow('querier.promqlSeriesMax');
});

it('lists all times from the indexes, and stops at a limit of series', async () => {
  const list = async (label?: string) => {
    const { batches, files } = await ask(
      label ? { kind: 'metric_label_values', match: [], label } : { kind: 'metric_labels', match: [] },
    );
    expect(files).toBe(0);
    return batches.flatMap((batch) => metricLabelRows.parse(batch)).map(({ text }) => text);
  };
  expect(await list()).toEqual(['__name__', 'old', 'pod']);
  expect(await list('__name__')).toEqual(['gone', 'queue']);
  expect(await list('pod')).toEqual(['steady', ...hours.map((hour) => `p${hour}`)].sort());
  const all = await ask({ kind: 'metric_series', match: ['queue'] });
  expect(metricSeriesRows.parse(all.batches[0]!)).toHaveLength(289);
  expect((await ask({ kind: 'metric_series', match: ['queue'], limit: 5 })).indexes).toBeLessThan(all.indexes);
});
