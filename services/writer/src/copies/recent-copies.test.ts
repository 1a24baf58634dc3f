import { mkdtempSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { createLogger } from '@signaldb/runtime';
import { memoryTable, nowMs } from '../testing/memory-table.ts';
import { RecentCopies, type RecentCopiesOptions } from './recent-copies.ts';
import { recentMs } from './recent-objects.ts';

const { catalog, store, uris } = await memoryTable('logs', [{ ageMs: 0 }]);
const [live, former, foreign] = [store.keyOf(uris[0]!), 'default/logs/data/former', 'other/logs/data/former'];
const [bytes, logger] = [Buffer.from('x'), createLogger({ level: 'silent' })];
await store.put(live, bytes);
let dir: string;
let copies: RecentCopies;
let clockMs: number;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'recent-copies-'));
  clockMs = 0;
  jest.spyOn(performance, 'now').mockImplementation(() => clockMs);
});
afterEach(() => {
  jest.restoreAllMocks();
  copies.close();
  rmSync(dir, { recursive: true });
});

function open({
  isHolder = false,
  isFailing = false,
  isDamaged = false,
  othersHaveAny = undefined as boolean | undefined,
} = {}): void {
  const remote = { ...store, download: async (key: string, path: string) => writeFile(path, await store.get(key)) };
  copies = new RecentCopies({
    ...{ store: remote, dir, logger, bytesMax: () => 1 << 30, isHolder: () => isHolder, now: () => nowMs },
    catalog: isDamaged ? { ...catalog, loadTable: () => Promise.reject(new Error('damaged')) } : catalog,
    otherWriters: { hasSetAside: async () => othersHaveAny } as RecentCopiesOptions['otherWriters'],
  });
  Object.assign(remote, { health: { isFailing } });
  // The free space of this machine's disk must not matter.
  jest.spyOn(copies.local, 'fit').mockResolvedValue();
}

const has = (...keys: string[]) => Promise.all(keys.map(async (key) => (await copies.local.find(key)) !== undefined));

/** A purge waits for the running round. */
function round(): Promise<void> {
  copies.start();
  return copies.purge('nobody');
}

it.each([
  ['metadata/a.avro', 1, true],
  ['trace-index/a', 1, false],
  ['data/time_hour=2026-01-08-21/a', 2 ** 20 + 1, true],
  ['data/time_hour=2026-01-08-20/a', 2 ** 20 + 1, false],
  ['data/time_hour=2026-01-08-20/a', 2 ** 20, true],
])('at midnight, an upload of %s with %i bytes is copied: %s', async (name, size, isCopied) => {
  open();
  await copies.local.put(`default/logs/${name}`, new Uint8Array(size));
  expect(await has(`default/logs/${name}`)).toEqual([isCopied]);
});

it.each([
  [120_000, {}, [true, true]],
  [120_001, {}, [true, false]],
  [recentMs + 1, { isFailing: true }, [true, true]],
  [recentMs, { isDamaged: true }, [true, true]],
  [recentMs + 1, { isDamaged: true }, [false, false]],
])('after %i ms with %j, a round keeps a listed and an unlisted copy: %j', async (ms, options, expected) => {
  open(options);
  for (const key of [live, former]) await copies.local.put(key, bytes);
  await copies.noteSetAside(false);
  clockMs = ms;
  await round();
  expect([await has(live, former), await copies.wasNothingSetAside()]).toEqual([expected, true]);
});

it.each([true, false])('only a holder fetches the files of other writers: %s', async (isHolder) => {
  open({ isHolder });
  await round();
  expect(await has(live)).toEqual([isHolder]);
});

it('a purge deletes a tenant’s unlisted copies at once', async () => {
  open();
  for (const key of [live, former, foreign]) await copies.local.put(key, bytes);
  clockMs = 1;
  await copies.purge('default');
  expect(await has(live, former, foreign)).toEqual([true, false, true]);
});

it.each([
  [[], undefined, false],
  [[], false, true],
  [[false], true, false],
  [[true, false], undefined, true],
  [[false, true], false, false],
])(
  'after listings with rows set aside: %j, and at others: %s, it assumes none: %s',
  async (own, othersHaveAny, expected) => {
    open({ othersHaveAny });
    for (const hasAny of own) await copies.noteSetAside(hasAny);
    expect(await copies.wasNothingSetAside()).toBe(expected);
  },
);
