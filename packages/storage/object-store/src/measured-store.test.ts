import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { createMetrics } from '@signaldb/runtime';
import { createLocalStore } from './local-store.ts';
import { measureStore } from './measured-store.ts';
import type { ObjectStore } from './object-store.ts';
import { createFaultyStore } from './testing/faulty-store.ts';

let dir: string;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'measured-'));
});
afterAll(() => rmSync(dir, { recursive: true }));

async function keys(store: ObjectStore): Promise<string[]> {
  const found: string[] = [];
  for await (const { key } of store.list('')) found.push(key);
  return found;
}

it('shows requests, errors and durations by operation', async () => {
  const metrics = createMetrics();
  const faulty = createFaultyStore(createLocalStore({ dir }));
  const store = measureStore(faulty, metrics);
  await store.put('a', Buffer.from('a'));
  await store.get('a');
  await expect(store.get('nothing')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  await expect(store.get('a', { signal: AbortSignal.abort() })).rejects.toThrow();
  expect(await keys(store)).toEqual(['a']);
  faulty.fail('refuse');
  await expect(store.get('a')).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  await expect(keys(store)).rejects.toMatchObject({ code: 'UNAVAILABLE' });

  const lines = (await metrics.registry.metrics()).split('\n');
  expect(lines.filter((line) => /^signaldb_object_store_(requests|errors)_total/.test(line))).toEqual([
    'signaldb_object_store_requests_total{operation="put"} 1',
    'signaldb_object_store_requests_total{operation="get"} 3',
    'signaldb_object_store_requests_total{operation="list"} 2',
    'signaldb_object_store_errors_total{operation="get",code="unavailable"} 1',
    'signaldb_object_store_errors_total{operation="list",code="unavailable"} 1',
  ]);
  expect(lines).toContain('signaldb_object_store_request_duration_seconds_count{operation="get"} 3');
});
