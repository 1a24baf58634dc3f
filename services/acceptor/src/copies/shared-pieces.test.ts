import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { openLog } from '@signaldb/wal';
import { createSharedPieces } from './shared-pieces.ts';

it('packs a piece once for all holders, and forgets a trimmed first piece even if one keeps asking for it', async () => {
  await using cleanUp = new AsyncDisposableStack();
  const dir = cleanUp.adopt(await mkdtemp(join(tmpdir(), 'pieces-')), (path) => rm(path, { recursive: true }));
  const log = cleanUp.adopt(await openLog({ dir, fsync: false, retainMs: 0 }), (opened) => opened.close());
  const pieces = cleanUp.adopt(createSharedPieces(log), (shared) => shared.close());
  const append = () => log.append({ kind: 1, tenant: 'a', payload: Buffer.from('row') }).durable;
  await append();
  let last = (await pieces.next(undefined))!;
  expect(await pieces.next(undefined)).toBe(last);
  await log.trim(1);
  await log.endSegment(1);
  for (let i = 0; i < 5; i++) {
    await append();
    last = (await pieces.next({ segmentLsn: last.segmentLsn, offset: last.offset + last.length }))!;
    await pieces.next(undefined);
  }
  expect((await pieces.next(undefined))?.segmentLsn).toBe(2);
});
