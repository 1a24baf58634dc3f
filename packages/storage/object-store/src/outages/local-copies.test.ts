import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, it } from '@jest/globals';
import { createLocalStore } from '../local-store.ts';
import { createFaultyStore } from '../testing/faulty-store.ts';
import { LocalCopies } from './local-copies.ts';

const dir = await mkdtemp(join(tmpdir(), 'signaldb-copies-'));
afterAll(() => rm(dir, { recursive: true, force: true }));

it('writes a copy during the upload, and removes it if the upload fails', async () => {
  const store = createFaultyStore(createLocalStore({ dir: join(dir, 'remote') }));
  const copies = new LocalCopies({
    store,
    dir: join(dir, 'copies'),
    bytesMax: () => 1e6,
    priorityOf: () => 1,
    onError() {},
  });
  await copies.open();
  store.fail('hang', { hangMs: 60_000 });
  const failure = copies.store.put('a/b', Buffer.from('rows')).catch((error) => error.code);
  while (!(await copies.find('a/b'))) await sleep(5);
  store.heal();
  expect([await failure, await copies.find('a/b'), copies.bytes]).toEqual(['UNAVAILABLE', undefined, 0]);
});

it.each([
  [1, 1, ['low', 'high']],
  [2, 1, ['high', 'new']],
  [2, 2, ['low', 'high']],
  [3, 2, ['new']],
])('at the limit, a copy of priority %i that needs the room of %i leaves %j', async (priority, slots, kept) => {
  const store = createLocalStore({ dir: join(dir, 'remote') });
  const copies = new LocalCopies({
    store,
    dir: await mkdtemp(join(dir, 'full')),
    bytesMax: () => 2 << 16,
    priorityOf: () => 0,
    onError() {},
  });
  await copies.put('high', new Uint8Array(1), 2);
  await copies.put('low', new Uint8Array(1), 1);
  await copies.put('new', new Uint8Array(slots << 16), priority);
  expect(['low', 'high', 'new'].filter((key) => copies.want(key, 0))).toEqual(kept);
});
