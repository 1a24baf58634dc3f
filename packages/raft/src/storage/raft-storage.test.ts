import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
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

/** Writes two entries, the second of which is in several sectors, and changes the file. */
async function changeLastRecord(change: (file: Buffer) => void): Promise<void> {
  const storage = await open();
  for (const index of [1, 2]) {
    const entries = [{ index, term: 1, command: Buffer.alloc(3000, 'x') }];
    await storage.write({
      number: index,
      hardState: { term: 1, vote: 'a', commit: 0 },
      entries,
      firstIndex: 1,
    });
  }
  await storage.close();
  const [segment] = (await readdir(dir)).filter((name) => name.endsWith('.wal'));
  const path = join(dir, segment!);
  const file = await readFile(path);
  change(file);
  await writeFile(path, file);
}

it('rejects a log whose last record was damaged after it was written, since a promise may be in it', async () => {
  await changeLastRecord((file) => {
    file[file.length - 1000]! ^= 1;
  });
  await expect(open()).rejects.toMatchObject({
    code: 'DAMAGED',
    message: expect.stringMatching(/record 3 .*unreadable/),
  });
});

it('cuts off a last record of which a sector was never written', async () => {
  await changeLastRecord((file) => {
    const sector = Math.floor(file.length / 512) - 3;
    file.fill(0, sector * 512, (sector + 1) * 512);
  });
  const storage = await open();
  expect(storage.initial.entries.map(({ index }) => index)).toEqual([1]);
  await storage.close();
});
