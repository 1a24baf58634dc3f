import { expect, it, jest } from '@jest/globals';
import { otlpMetric, otlpRequest, type TestPoint } from '../testing/otlp-points.ts';
import { TestHead } from '../testing/test-head.ts';
import { ask, batchesOf, inFiles, storeOf } from '../testing/test-store.ts';

const t0 = Date.UTC(2026, 0, 1);
/** Longer ago than the keys of start times can tell. */
const startMs = t0 - 60 * 86_400_000;

const requestOf = (points: TestPoint[]): object =>
  otlpRequest({ 'service.name': 'shop' }, otlpMetric('counter', 'c', points));

it('adds a second sender in a head, without reading start times from files', async () => {
  const stored = Array.from({ length: 300 }, (_, i) => ({ timeMs: t0 + 1000 * i, startMs, asDouble: i }));
  const layout = { order: ['name', 'time'], rowGroupRowsMax: 10_000, sideFile: (bytes: Uint8Array) => bytes };
  const groups = await inFiles([requestOf(stored)], layout);
  const [recent] = batchesOf([
    requestOf([
      { timeMs: t0 + 301_000, startMs: t0, asDouble: 7 },
      { timeMs: t0 + 302_000, startMs, asDouble: 400 },
    ]),
  ]);
  const head = new TestHead();
  await head.add(recent!.table, [recent!.batch]);
  const rows = await groups[0]!.open();
  const reads = [jest.spyOn(rows, 'read'), jest.spyOn(rows, 'readRows')];
  const store = storeOf(groups, { head: head.ask });
  expect(await ask(store, 'sum(c_total)', t0 + 310_000)).toEqual({ '{}': [407] });
  const paths = reads.flatMap(({ mock }) => mock.calls.flatMap(([own]) => own));
  expect(paths).toContain('value');
  expect(paths).not.toContain('start_time');
});
