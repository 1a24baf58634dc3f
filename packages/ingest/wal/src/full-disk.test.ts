import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { lockFile } from './disk/folder-lock.ts';
import { inspectLog } from './recovery/inspect.ts';
import { createFaultyLogIo, type FaultyLogIo } from './testing/faulty-io.ts';
import { lsnOfKey, payload, temporaryLogs, texts } from './testing/test-log.ts';

let logs: Awaited<ReturnType<typeof temporaryLogs>>;
let io: FaultyLogIo;
beforeEach(async () => {
  logs = await temporaryLogs();
  io = createFaultyLogIo();
});
afterEach(() => logs.remove());

const settings = { segmentBytesMax: 1000, bytesMax: 100_000, fsync: true };
const noSpace = { code: 'NO_SPACE' };

/** As btrfs and ZFS do: every change of a file needs space. A write may still succeed in part. */
function fill(partBytes = 0): void {
  for (const operation of ['create', 'truncate', 'remove', 'replaceText'] as const) io.fail(operation, 'ENOSPC');
  io.fail('write', 'ENOSPC', { partBytes });
}

async function expectWhole(expected: readonly string[]): Promise<void> {
  const log = await logs.open(settings);
  expect(log.recovery).toMatchObject({ broken: [], missing: [], tornBytes: 0 });
  expect(await texts(log)).toEqual(expected);
}

describe('a full disk on which nothing can be changed', () => {
  it('rejects writes, keeps what it has, and goes on when there is space', async () => {
    const log = await logs.open({ ...settings, io });
    await log.append(payload('kept')).durable;
    fill(150); // two whole records and a part of the third one
    for (let i = 0; i < 2; i++) {
      const refused = ['a', 'b', 'c'].map((text) => log.append({ ...payload(text), idempotencyKey: text }).durable);
      for (const durable of refused) await expect(durable).rejects.toMatchObject(noSpace);
    }
    expect([log.failure, lsnOfKey(log, 'a'), await texts(log)]).toEqual([undefined, undefined, ['1:kept']]);
    io.heal();
    await log.append(payload('8')).durable;
    await log.close();
    await expectWhole(['1:kept', '8:8']);
  });

  it('counts a refused record as settled, but not as durable', async () => {
    const log = await logs.open({ ...settings, io });
    await log.append(payload('kept')).durable;
    fill();
    const { durable } = log.append(payload('refused'));
    expect([log.durableLsn, log.settledLsn]).toEqual([1, 1]);
    await expect(durable).rejects.toMatchObject(noSpace);
    expect([log.durableLsn, log.settledLsn]).toEqual([1, 2]);
    io.heal();
  });

  it('rejects the record for which a new segment would be needed, and takes the next one', async () => {
    const log = await logs.open({ ...settings, io });
    await log.append(payload('x'.repeat(800))).durable;
    fill();
    for (let i = 0; i < 2; i++)
      await expect(log.append(payload('y'.repeat(800))).durable).rejects.toMatchObject(noSpace);
    io.heal();
    await log.append(payload('z'.repeat(800))).durable;
    await log.close();
    await expectWhole([`1:${'x'.repeat(800)}`, `4:${'z'.repeat(800)}`]);
  });

  it.each<[string, (bytes: Buffer) => void, object[]]>([
    ['a write that was not finished', (bytes) => bytes.fill(0, bytes.length - 600), []],
    ['a damaged last record', (bytes) => bytes.fill(1, bytes.length - 9), [{ missing: { from: 3, to: 3 } }]],
  ])('doesn’t keep a log with %s from being opened, read and trimmed', async (_what, damage, broken) => {
    const before = await logs.open({ ...settings, segmentBytesMax: 5000, io });
    for (const text of ['a', 'b', 'c']) await before.append(payload(text.repeat(600))).durable;
    await before.close();
    const path = join(logs.dir, (await logs.segments())[0]!);
    const bytes = await readFile(path);
    damage(bytes);
    await writeFile(path, bytes);
    fill();
    const log = await logs.open({ ...settings, segmentBytesMax: 5000, io });
    expect(log.recovery.broken).toMatchObject(broken);
    const kept = [`1:${'a'.repeat(600)}`, `2:${'b'.repeat(600)}`];
    expect(await texts(log)).toEqual(kept);
    await log.skipTo(2 ** 40);
    expect([log.nextLsn, log.durableLsn, log.skipped.at(-1)!.to]).toEqual([2 ** 40 + 1, 2, 2 ** 40]);
    await expect(log.append(payload('refused')).durable).rejects.toMatchObject(noSpace);
    expect(await texts(log)).toEqual(kept);
    io.heal();
    await log.append(payload('more')).durable;
    expect(await texts(log)).toEqual([...kept, `${2 ** 40 + 2}:more`]);
    await log.close();
    const again = await logs.open(settings);
    expect([again.recovery.missing, again.recovery.broken.length]).toEqual([[], broken.length]);
    expect(await texts(again)).toEqual([...kept, `${2 ** 40 + 2}:more`]);
  });

  it('continues above the LSN of a segment that could be created, but neither written nor deleted', async () => {
    const log = await logs.open({ ...settings, io });
    await log.append(payload('kept')).durable;
    for (const operation of ['write', 'remove'] as const) io.fail(operation, 'ENOSPC');
    await log.skipTo(100);
    io.heal();
    await log.append(payload('more')).durable;
    await log.close();
    await expectWhole(['1:kept', '101:more']);
  });

  it('isn’t asked for space to lock a directory', async () => {
    const lock = await lockFile(join(logs.dir, 'lock'));
    expect(await readdir(logs.dir)).toEqual(['lock']);
    lock.release();
  });

  it('gets room from segments that were only kept for a while', async () => {
    const log = await logs.open({ ...settings, retainMs: 1e9, io });
    for (let i = 1; i <= 50; i++) await log.append({ ...payload(`${i}`), idempotencyKey: `k${i}` }).durable;
    await log.trim(50);
    const before = (await logs.segments()).length;
    io.fail('write', 'ENOSPC', { times: 1 });
    io.fail('remove', 'ENOSPC', { times: 1 }); // ZFS deletes a file once it is empty
    await expect(log.append(payload('refused')).durable).rejects.toMatchObject(noSpace);
    await log.append(payload('more')).durable;
    await log.close();
    expect([before > 2, (await logs.segments()).length]).toEqual([true, 1]);
    expect(lsnOfKey(await logs.open(settings), 'k1')).toBe(1);
  });
});

describe('a log that has to be intact, on a full disk', () => {
  it('is intact after segments could be emptied, but not deleted', async () => {
    const log = await logs.open({ ...settings, io });
    for (let i = 1; i <= 50; i++) await log.append(payload(`${i}`)).durable;
    io.fail('remove', 'ENOSPC');
    await log.trim(50);
    await log.close();
    expect((await readFile(join(logs.dir, (await logs.segments())[0]!))).length).toBe(0);
    expect((await inspectLog({ dir: logs.dir })).problems).toEqual([]);
    const again = await logs.open({ ...settings, intact: { acknowledgedLsn: 50 } });
    expect((await texts(again)).at(-1)).toBe('50:50');
  });

  it('stays intact after an unfinished write that there was no space to keep a copy of', async () => {
    const before = await logs.open({ ...settings, segmentBytesMax: 5000 });
    for (const text of ['a', 'b', 'c']) await before.append(payload(text.repeat(600))).durable;
    await before.close();
    const path = join(logs.dir, (await logs.segments())[0]!);
    const bytes = await readFile(path);
    await writeFile(path, bytes.fill(0, bytes.length - 647, bytes.length - 500)); // its beginning didn't reach the disk
    io.fail('create', 'ENOSPC');
    const intact = { acknowledgedLsn: 2 };
    const log = await logs.open({ ...settings, segmentBytesMax: 5000, io, intact });
    io.heal();
    await log.append(payload('more')).durable;
    await log.close();
    const kept = (await texts(await logs.open({ ...settings, intact }))).map((text) => text.slice(-4));
    expect(kept).toEqual(['aaaa', 'bbbb', 'more']);
  });
});
