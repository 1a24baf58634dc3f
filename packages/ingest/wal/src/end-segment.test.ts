import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { openLogCopy } from './copies/log-copy.ts';
import { packPiece } from './copies/packed-piece.ts';
import { createLogIo, type LogIo } from './disk/log-io.ts';
import { lsnOfKey, payload, temporaryLogs, texts } from './testing/test-log.ts';

let logs: Awaited<ReturnType<typeof temporaryLogs>>;
beforeEach(async () => {
  logs = await temporaryLogs();
});
afterEach(() => logs.remove());

it('deletes the trimmed records of a quiet log, and continues after a restart', async () => {
  const log = await logs.open();
  await log.append({ ...payload('a'), idempotencyKey: 'key' }).durable;
  await log.trim(1);
  for (let i = 0; i < 2; i++) await log.endSegment(1);
  expect([await logs.segments(), log.firstLsn, log.durableLsn]).toEqual([['0000000000000002.wal'], 2, 1]);
  await log.close();
  const again = await logs.open();
  expect(again.recovery).toMatchObject({ records: 0, missing: [], broken: [] });
  expect([again.id, again.durableLsn, again.skipped, lsnOfKey(again, 'key')]).toEqual([log.id, 1, [], 1]);
  await again.append(payload('b')).durable;
  expect(await texts(again, 2)).toEqual(['2:b']);
});

it('keeps records that are needed, and a segment that has only later ones', async () => {
  const log = await logs.open();
  await Promise.all(['a', 'b'].map((text) => log.append(payload(text)).durable));
  await log.trim(1);
  await log.endSegment(1);
  await log.append(payload('c')).durable;
  await log.endSegment(2);
  expect([(await logs.segments()).length, await texts(log, 2)]).toEqual([2, ['2:b', '3:c']]);
  await log.trim(2);
  expect(await logs.segments()).toEqual(['0000000000000003.wal']);
});

it('loses none of the records that arrive meanwhile', async () => {
  const log = await logs.open();
  const pending: Promise<void>[] = [];
  for (let i = 1; i <= 60; i++) {
    pending.push(log.append({ ...payload(`r${i}`), isAwaited: i % 4 > 0 }).durable);
    if (i % 3 === 0) pending.push(log.endSegment(i));
    if (i % 5 === 0) await pending.at(-3);
  }
  await Promise.all(pending);
  await log.close();
  const again = await logs.open();
  expect(again.recovery).toMatchObject({ records: 60, missing: [], broken: [] });
  expect(again.recovery.segments).toBeGreaterThan(5);
  expect(await texts(again)).toEqual(Array.from({ length: 60 }, (_, i) => `${i + 1}:r${i + 1}`));
});

/** A disk that may be too full for a segment, and for deleting its file. */
function fillingDisk(): { io: LogIo; isFull: boolean } {
  const real = createLogIo();
  const noSpace = () => Promise.reject(Object.assign(new Error('full'), { code: 'ENOSPC' }));
  const io: LogIo = {
    ...real,
    remove: (path) => (disk.isFull ? noSpace() : real.remove(path)),
    async open(path, mode) {
      const file = await real.open(path, mode);
      return disk.isFull && mode === 'create' ? file.close().then(noSpace) : file;
    },
  };
  const disk = { io, isFull: false };
  return disk;
}

it('stays writable if a refused record has left the file of the next segment', async () => {
  const disk = fillingDisk();
  const log = await logs.open({ io: disk.io, segmentBytesMax: 4096 });
  await log.append(payload('a')).durable;
  disk.isFull = true;
  await expect(log.append(payload('b'.repeat(5000))).durable).rejects.toMatchObject({ code: 'NO_SPACE' });
  disk.isFull = false;
  await log.endSegment(1);
  await log.append(payload('c')).durable;
  expect(await texts(log)).toEqual(['1:a', '3:c']);
});

it('goes on after the disk was too full for a segment', async () => {
  const disk = fillingDisk();
  const log = await logs.open({ io: disk.io });
  await log.append(payload('a')).durable;
  disk.isFull = true;
  await log.endSegment(1);
  disk.isFull = false;
  await log.append(payload('b')).durable;
  await log.close();
  const again = await logs.open();
  expect(again.recovery).toMatchObject({ missing: [], broken: [] });
  expect(await texts(again)).toEqual(['1:a', '3:b']);
});

it('deletes the records from a copy that was trimmed before the next segment arrived', async () => {
  const log = await logs.open();
  const dir = join(logs.dir, 'copy');
  const [copy, pieces] = [await openLogCopy({ dir, fsync: false }), log.pieces(1 << 20)];
  async function send(): Promise<void> {
    await copy.append(await packPiece((await pieces.next(copy.position))!));
    await copy.trim(1);
  }
  await log.append(payload('a')).durable;
  await send();
  await log.trim(1);
  await log.endSegment(1);
  await send();
  expect([copy.firstLsn, copy.syncedLsn]).toEqual([2, 1]);
  expect((await readdir(dir)).sort()).toEqual(['0000000000000002.copy', 'trimmed']);
  await Promise.all([copy.close(), pieces.close()]);
});
