import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, jest } from '@jest/globals';
import { createMemoryStore } from '@signaldb/iceberg/testing/memory-store';
import { LocalCopies, type ObjectStore } from '@signaldb/object-store';
import { createLogger } from '@signaldb/runtime';
import type { Machine } from '../state/machine.ts';
import { keepMetadataCopies } from './metadata-copies.ts';

afterEach(() => {
  jest.useRealTimers();
  jest.restoreAllMocks();
});

const [former, current] = ['t/metadata/1.json', 't/metadata/2.json'];

it.each([
  [[current], false, [current]],
  [[current], true, [former, current]],
  [[], false, [former, current]],
])('with tables that point to %j, store failing: %s, a round keeps %j', async (pointers, isFailing, kept) => {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask'] });
  // The free space of this machine's disk must not matter.
  const fit = jest.spyOn(LocalCopies.prototype, 'fit').mockResolvedValue();
  const sweep = jest.spyOn(LocalCopies.prototype, 'sweep');
  const dataDir = mkdtempSync(join(tmpdir(), 'metadata-copies-'));
  const store = { ...createMemoryStore(), health: { isFailing } } as unknown as ObjectStore;
  const tables = new Map<string, string>();
  const machine = {
    state: { namespaces: new Map([['default', { tables }]]) },
    onChange: () => () => {},
  } as unknown as Machine;
  const copies = await keepMetadataCopies({ store, dataDir, logger: createLogger({ level: 'silent' }) }, machine);
  const keys = [former, current, 't/data/rows'];
  for (const key of keys) await copies.store.put(key, new Uint8Array(1));
  for (const key of pointers) tables.set(key, store.uri(key));
  jest.advanceTimersByTime(30_000);
  await Promise.all(sweep.mock.results.map(({ value }) => value));
  copies.close();
  rmSync(dataDir, { recursive: true });
  expect(keys.filter((key) => (fit.mock.contexts[0] as LocalCopies).want(key, 0))).toEqual(kept);
});
