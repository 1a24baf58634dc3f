import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { createLogger } from '@signaldb/runtime';
import { openLog } from '@signaldb/wal';
import { startLogTrimmer } from './trim-log.ts';

it('deletes the committed records of a quiet WAL, and tells the holders', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-trim-'));
  const log = await openLog({ dir, fsync: false });
  const woken = Promise.withResolvers<void>();
  const copies = { group: { wake: woken.resolve }, kept: { all: new Map([['other', { firstLsn: 7 }]]) } };
  const logger = createLogger({ level: 'silent' });
  const asked: number[] = [];
  const sender = { askForCommit: (lsn: number) => void asked.push(lsn) };
  const trimmer = startLogTrimmer({ log, sender, registered: Promise.resolve(), copies, logger, intervalMs: 5 });
  try {
    await log.append({ kind: 1, tenant: 'shop', payload: Buffer.from('ada@example.com') }).durable;
    await log.trim(1);
    while (log.firstLsn < 2) await sleep(5);
    await log.trim(1); // waits for the deletion
    await woken.promise;
    expect((await readdir(dir)).filter((name) => name.endsWith('.wal'))).toEqual(['0000000000000002.wal']);
    log.append({ kind: 1, tenant: 'shop', payload: Buffer.from('uncommitted'), isAwaited: false });
    const kept = [
      { logId: log.id, firstLsn: 2 },
      { logId: 'other', firstLsn: 7 },
    ];
    expect(await trimmer.trim({})).toEqual({ logId: log.id, throughLsn: 2, kept });
    expect(asked).toEqual([2]);
  } finally {
    trimmer.close();
    await log.close();
    await rm(dir, { recursive: true });
  }
});
