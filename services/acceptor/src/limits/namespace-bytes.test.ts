import { expect, test } from '@jest/globals';
import { readRequest } from '@signaldb/otlp';
import { SeriesRegistry } from '@signaldb/otlp-rows';
import { createMetrics } from '@signaldb/runtime';
import { signals } from '@signaldb/tables';
import { FloodWatch } from '../floods/flood-watch.ts';
import { Rejections } from './rejections.ts';

test('estimates the bytes of each namespace in mixed requests', async () => {
  const resourceSpans = Object.entries({ shop: 75_000, bank: 25_000 }).map(([stringValue, bytes]) => ({
    resource: { attributes: [{ key: 'k8s.namespace.name', value: { stringValue } }] },
    scopeSpans: [{}, { spans: [{ name: 'x'.repeat(bytes) }] }],
  }));
  const { protobuf } = readRequest(
    signals.traces.service.request,
    Buffer.from(JSON.stringify({ resourceSpans })),
    'json',
  );
  const metrics = createMetrics();
  const watch = new FloodWatch({
    metrics,
    registry: new SeriesRegistry(),
    rejections: new Rejections(metrics),
    acceptors: () => 1,
    tenants: new Set(),
  });
  for (let i = 0; i < 40_000; i++) watch.add({ tenant: 'a', signal: 'traces', encoding: 'protobuf' }, protobuf);
  const found = String(await metrics.text()).matchAll(/source_namespace="(\w+)"\} (\d+)/g);
  expect(Array.from(found, ([, name, bytes]) => `${name} ${Math.round(Number(bytes) / 1e9)} GB`)).toEqual([
    'shop 3 GB',
    'bank 1 GB',
  ]);
});
