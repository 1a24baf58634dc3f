import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { openRaftStorage } from './raft-storage.ts';

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raft-storage-'));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

const open = () => openRaftStorage({ dir, membership: [{ id: 'a', endpoint: 'inproc://a' }], fsync: false });

it('keeps a snapshot that is larger than what other logs take as a record', async () => {
  const data = Buffer.alloc(257 * 2 ** 20, 'x');
  const storage = await open();
  const hardState = { term: 1, vote: 'a', commit: 0 };
  const snapshot = { index: 1, term: 1, membership: [], data, isReceived: false };
  await storage.write({ number: 1, hardState, entries: [{ index: 1, term: 1 }], snapshot, firstIndex: 2 });
  await storage.close();
  const again = await open();
  expect(Buffer.compare(again.initial.snapshot.data, data)).toBe(0);
  await again.close();
});
