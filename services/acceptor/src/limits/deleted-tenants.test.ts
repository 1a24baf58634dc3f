import { afterEach, expect, it, jest } from '@jest/globals';
import { remoteWritePayload } from '@signaldb/otlp-rows';
import { remoteWriteProtobuf } from '@signaldb/otlp-rows/testing/remote-write';
import { createLogger, createMetrics } from '@signaldb/runtime';
import { createGatherer } from '../forward/gatherer.ts';
import { Rejections } from './rejections.ts';
import { openSeriesLimit } from './series-limit.ts';

afterEach(() => void jest.useRealTimers());

/** The tenants `deleted` and `stored` have a series each. Only they are in the catalog. */
function open() {
  jest.useFakeTimers();
  const metrics = createMetrics();
  const namespaces = new Set(['deleted', 'stored']);
  const limit = openSeriesLimit({
    seriesMax: 100,
    followsMemory: true,
    catalog: { listNamespaces: async () => [...namespaces] },
    onReplaced() {},
    rejections: new Rejections(metrics),
    metrics,
    logger: createLogger({ level: 'silent' }),
  });
  const gatherer = createGatherer({ attributeColumnsMax: 10 }, limit.registry.openSession('accept'));
  let lsn = 0;
  function send(tenant: string) {
    const body = remoteWriteProtobuf([{ labels: { __name__: `m${++lsn}` }, samples: [[Date.now(), 1]] }], 1);
    const payload = remoteWritePayload(body, { arrivalMs: Date.now(), isSnappy: false });
    gatherer.stage(tenant, 'metrics', payload, 'remote-write-1').commit({ lsn, timeMs: Date.now() });
  }
  for (const tenant of namespaces) send(tenant);
  return {
    namespaces,
    send,
    beginShortage: () => limit.takeMemory({ isShort: true, fullTenants: [] }),
    live: (...tenants: string[]) => tenants.map((tenant) => limit.registry.liveOf(tenant)),
    [Symbol.dispose]: limit.close,
  };
}

it('forgets a tenant that is deleted as soon as a shortage has begun', async () => {
  using limit = open();
  limit.beginShortage();
  limit.namespaces.delete('deleted');
  await jest.advanceTimersByTimeAsync(6000);
  expect(limit.live('deleted', 'stored')).toEqual([0, 1]);
});

it('forgets a tenant that was deleted before the shortage', async () => {
  using limit = open();
  await jest.advanceTimersByTimeAsync(70_000);
  limit.namespaces.delete('deleted');
  limit.beginShortage();
  await jest.advanceTimersByTimeAsync(6000);
  expect(limit.live('deleted', 'stored')).toEqual([0, 1]);
});

it('keeps counting a tenant that sends once a minute, and that no writer has stored yet', async () => {
  using limit = open();
  limit.beginShortage();
  for (let scrape = 0; scrape < 3; scrape++) {
    limit.send('new');
    await jest.advanceTimersByTimeAsync(60_000);
  }
  expect(limit.live('new')).toEqual([3]);
});
