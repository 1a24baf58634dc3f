import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { createLogger } from '@signaldb/runtime';
import { type FindPieces, type MissingPieces, openLog, openLogCopy, packPiece, readLogCopy } from '@signaldb/wal';
import { mendLog, missingRecords } from './mend-log.ts';

const logger = createLogger({ level: 'silent' });
const { signal } = new AbortController();

describe('a log of 200 records with a copy', () => {
  let dir: string;
  let files: string[];
  const settings = () => ({ dir: join(dir, 'wal'), fsync: false, segmentBytesMax: 2000, bytesMax: 1e6 });
  const inCopy = (missing: MissingPieces) => readLogCopy({ dir: join(dir, 'copy') }, missing);
  const remove = (name: string) => rm(join(dir, 'wal', name));

  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'mend-log-'));
    const log = await openLog(settings());
    for (let i = 1; i <= 200; i++) log.append({ kind: 1, tenant: 't', payload: Buffer.from(`record ${i}`) });
    await log.whenDurable(200);
    const copy = await openLogCopy({ dir: join(dir, 'copy'), fsync: false });
    const pieces = log.pieces(999);
    for (let piece = await pieces.next(undefined); piece; piece = await pieces.next(copy.position))
      await copy.append(await packPiece(piece));
    await pieces.close();
    await copy.close();
    await log.close();
    files = (await readdir(join(dir, 'wal'))).filter((name) => name.endsWith('.wal')).sort();
  });
  afterEach(() => rm(dir, { recursive: true }));

  async function mended(findPieces: FindPieces) {
    const log = await openLog({ ...settings(), findPieces });
    const isMended = await mendLog({ log, logger, signal });
    const { durableLsn } = log;
    await log.close();
    return { isMended, durableLsn, lost: missingRecords(log) };
  }

  it('gets all that the copy has if its directory is an older one, however little comes with each answer', async () => {
    for (const name of files.slice(1)) await remove(name);
    async function* findSome(missing: MissingPieces) {
      let count = 0;
      for await (const piece of inCopy(missing)) {
        yield piece;
        if (++count === 3) return;
      }
    }
    expect(await mended(findSome)).toEqual({ isMended: true, durableLsn: 200, lost: 0 });
  });

  it('lacks nothing if its directory is an older one, and what was committed since is in no copy any more', async () => {
    const copy = await openLogCopy({ dir: join(dir, 'copy'), fsync: false });
    await copy.trim(150);
    await copy.close();
    for (const name of files.slice(1)) await remove(name);
    expect(await mended(inCopy)).toEqual({ isMended: true, durableLsn: 200, lost: 0 });
    const again = await openLog(settings());
    expect(again.recovery.missing).toEqual([]);
    await again.close();
  });

  it('waits for the holder of the copy, as long as it lacks records', async () => {
    await remove(files[2]!);
    let attempts = 0;
    async function* findLater(missing: MissingPieces) {
      if (++attempts < 3) throw new Error('the holder is starting');
      yield* inCopy(missing);
    }
    expect(await mended(findLater)).toEqual({ isMended: true, durableLsn: 200, lost: 0 });
  });

  it('says how many records are lost when all have answered', async () => {
    await remove(files[2]!);
    const { isMended, lost } = await mended(async function* () {});
    expect([isMended, lost > 10, lost < 50]).toEqual([false, true, true]);
  });

  it('waits for nobody if it is whole', async () => {
    const away: FindPieces = async function* () {
      yield* [];
      throw new Error('the holder is unavailable');
    };
    expect(await mended(away)).toEqual({ isMended: false, durableLsn: 200, lost: 0 });
  });
});
