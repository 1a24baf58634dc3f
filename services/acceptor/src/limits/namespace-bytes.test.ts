import { expect, test } from '@jest/globals';
import { readRequest } from '@signaldb/otlp';
import { createMetrics } from '@signaldb/runtime';
import { signals } from '@signaldb/tables';
import { namespaceCounter } from './namespace-bytes.ts';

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
  const count = namespaceCounter(metrics);
  for (let i = 0; i < 40_000; i++) count('a', 'traces', protobuf);
  const found = String(await metrics.text()).matchAll(/source_namespace="(\w+)"\} (\d+)/g);
  expect(Array.from(found, ([, name, bytes]) => `${name} ${Math.round(Number(bytes) / 1e9)} GB`)).toEqual([
    'shop 3 GB',
    'bank 1 GB',
  ]);
});
