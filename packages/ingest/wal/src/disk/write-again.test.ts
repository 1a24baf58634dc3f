import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { openLogCopy } from '../copies/log-copy.ts';
import { packPiece } from '../copies/packed-piece.ts';
import { createFaultyLogIo } from '../testing/faulty-io.ts';
import { payload, temporaryLogs, texts } from '../testing/test-log.ts';
import type { LogIo } from './log-io.ts';

let logs: Awaited<ReturnType<typeof temporaryLogs>>;
beforeEach(async () => {
  logs = await temporaryLogs();
});
afterEach(() => logs.remove());

/**
 * Files as Linux keeps them: bytes of a failed fsync stay in memory, count as written, and get to the disk only if they are
 * written again. `unsafe` has their positions.
 */
function createCachingIo() {
  const io = createFaultyLogIo();
  const unsafe = new Set<string>();
  const open: LogIo['open'] = async (path, how) => {
    const file = await io.open(path, how);
    const dirty = new Set<string>();
    return {
      ...file,
      async write(parts, position) {
        await file.write(parts, position);
        const bytes = parts.reduce((sum, part) => sum + part.length, 0);
        for (let at = position; at < position + bytes; at++) dirty.add(`${path}:${at}`);
      },
      async sync() {
        const written = [...dirty];
        dirty.clear();
        try {
          await file.sync();
          for (const place of written) unsafe.delete(place);
        } catch (error) {
          for (const place of written) unsafe.add(place);
          throw error;
        }
      },
    };
  };
  return { io: { ...io, open }, unsafe, fail: io.fail, heal: io.heal };
}

it('a log forces to disk what a failed fsync has left in memory, before it counts as durable', async () => {
  const { io, unsafe, fail, heal } = createCachingIo();
  const before = await logs.open({ fsync: true, io });
  await before.append(payload('safe')).durable;
  fail('sync', 'EIO');
  const large = { ...payload(''), payload: Buffer.alloc(3000, 'x') };
  const writes = [before.append(payload('a')), before.append(large), before.append(payload('b'))];
  for (const { durable } of writes) await expect(durable).rejects.toMatchObject({ code: 'FAILED' });
  const path = join(logs.dir, (await logs.segments())[0]!);
  const left = await readFile(path);
  await before.close();
  await writeFile(path, left); // as if the process had been killed
  heal();
  expect(unsafe.size).toBeGreaterThan(3000);
  const after = await logs.open({ fsync: true, io });
  expect((await texts(after)).length).toBe(4);
  expect([...unsafe]).toEqual([]);
});

it('a copy does so too, before it says that it has the records', async () => {
  const log = await logs.open();
  log.append(payload('a'));
  await log.append(payload('b')).durable;
  const { io, unsafe, fail, heal } = createCachingIo();
  const dir = join(logs.dir, 'copy');
  const before = await openLogCopy({ dir, io });
  const pieces = log.pieces(1000);
  await before.append(await packPiece((await pieces.next(undefined))!));
  await pieces.close();
  fail('sync', 'EIO');
  await expect(before.sync()).rejects.toMatchObject({ code: 'IO' });
  heal();
  expect(unsafe.size).toBeGreaterThan(0);
  const after = await openLogCopy({ dir, io }); // the process was killed
  expect([after.syncedLsn, [...unsafe]]).toEqual([2, []]);
  await after.close();
  await before.close();
});
