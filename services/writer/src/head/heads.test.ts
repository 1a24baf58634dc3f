import { expect, it } from '@jest/globals';
import { hourOf } from '@signaldb/metric-engine/head';
import { otlpMetric, otlpRequest } from '@signaldb/metric-engine/testing/otlp-points';
import { signalTableOf } from '@signaldb/tables';
import { sealed } from '../testing/acceptor.ts';
import { Heads } from './heads.ts';

const timeMs = Date.now();

async function commit(heads: Heads, first: number, count: number, tenant = 'shop'): Promise<void> {
  const head = heads.of(tenant, signalTableOf('metrics_gauge')!);
  const points = Array.from({ length: count }, (_, i) => ({ timeMs, asInt: 1, attributes: { id: `${first + i}` } }));
  const request = otlpRequest({}, otlpMetric('gauge', 'g', points));
  const { batch, numbering, definitions } = sealed('metrics', [1], () => request)[0]!;
  const stream = new AbortController();
  await head.define(stream.signal, numbering!, definitions!);
  const open = heads.open(head, 0);
  open.append(head.pointsOf(stream.signal, numbering!, batch), 1000);
  stream.abort();
  await heads.keep(head, open.generation, hourOf(timeMs), { files: [`${first}`], revision: '' });
  open.release();
}

it('keeps the newest generations that fit, and frees the series of the others', async () => {
  const heads = new Heads({ seriesBytesMax: 1e9, uncommittedBytesMax: 1e9, committedBytesMax: 35_000 });
  await commit(heads, 0, 2000);
  const peakBytes = heads.seriesBytes;
  for (const first of [5000, 6000, 7000]) await commit(heads, first, 100);
  expect(heads.committedOf('shop', 'metrics_gauge').flatMap(({ files }) => files)).toEqual(['5000', '6000', '7000']);
  expect(heads.uncommitted.used).toBe(0);
  await heads.of('shop', signalTableOf('metrics_gauge')!).sweep();
  expect(heads.series).toBe(300);
  expect(heads.seriesBytes).toBeLessThan(peakBytes / 2);
  // What is kept by id shrinks when the series with the highest ids have gone too.
  for (const first of [8000, 9000, 10_000]) await commit(heads, first, 100);
  await heads.of('shop', signalTableOf('metrics_gauge')!).sweep();
  expect(heads.series).toBe(300);
  expect(heads.seriesBytes).toBeLessThan(peakBytes / 4);
  expect(heads.shrink(1)).toBeGreaterThan(0);
  await heads.purge('shop', 'metrics_gauge');
  expect([heads.series, heads.keptBytes]).toEqual([0, 0]);
});

it('keeps a generation for the queries that have listed it, and only for its tenant', async () => {
  const heads = new Heads({ seriesBytesMax: 1e9, uncommittedBytesMax: 1e9, committedBytesMax: 1e9 });
  await commit(heads, 0, 1);
  await commit(heads, 1, 1);
  const [used, unused] = heads.committedOf('shop', 'metrics_gauge').map(({ name }) => [name]);
  expect(() => heads.tablesOf('other', used!)).toThrow('there is no generation');
  heads.tablesOf('shop', used!);
  heads.shrink(1e9);
  expect(heads.tablesOf('shop', used!)).toHaveLength(1);
  expect(() => heads.tablesOf('shop', unused!)).toThrow('there is no generation');
});

it('reports the tenant that fills the memory, and frees its generations alone', async () => {
  const heads = new Heads({ seriesBytesMax: 300_000, uncommittedBytesMax: 1e9, committedBytesMax: 1e9 });
  const reports: unknown[] = [];
  using _ = heads.pressure.watch((state) => reports.push(state));
  await commit(heads, 0, 10);
  await commit(heads, 0, 2000, 'flood');
  for (const laterMs of [3000, 6000]) await heads.sweep(performance.now() + laterMs);
  expect(reports).toEqual([
    { isShort: true, fullTenants: ['flood'] },
    { isShort: false, fullTenants: [] },
  ]);
  expect([heads.series, heads.committedOf('shop', 'metrics_gauge').length]).toEqual([10, 1]);
});

it('frees the series of a flood that has ended, although memory is not short', async () => {
  const heads = new Heads({ seriesBytesMax: 2e6, uncommittedBytesMax: 1e9, committedBytesMax: 1e9 });
  await commit(heads, 0, 10);
  await commit(heads, 0, 2000, 'flood');
  await heads.sweep(performance.now() + 120_000);
  expect(heads.series).toBe(2010);
  await heads.sweep(performance.now() + 360_000);
  expect(heads.series).toBe(10);
});

it('commits points earlier on a shared machine, by the number of its series', () => {
  const commitMiB = (series: number, isFrugal: boolean) => {
    const heads = new Heads({ seriesBytesMax: 1e9, uncommittedBytesMax: 384 << 20, committedBytesMax: 1e9, isFrugal });
    heads.of('shop', signalTableOf('metrics_gauge')!).series.idsEnd = series;
    return Math.round(heads.commitBytes / 2 ** 20);
  };
  expect([10, 200_000, 1_000_000].map((series) => commitMiB(series, true))).toEqual([24, 98, 192]);
  expect(commitMiB(10, false)).toBe(192);
});
