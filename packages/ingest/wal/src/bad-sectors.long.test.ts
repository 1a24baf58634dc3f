import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { openLogCopy } from './copies/log-copy.ts';
import type { FindPieces } from './copies/mend.ts';
import { packPiece } from './copies/packed-piece.ts';
import type { MissingPieces } from './copies/piece.ts';
import { readLogCopy } from './copies/read-log-copy.ts';
import type { Log } from './log.ts';
import type { BrokenPart } from './recovery/recover.ts';
import { createFaultyLogIo, type FaultyLogIo } from './testing/faulty-io.ts';
import { lsnOfKey, payload, readAll, temporaryLogs, texts } from './testing/test-log.ts';

let logs: Awaited<ReturnType<typeof temporaryLogs>>;
let io: FaultyLogIo;
beforeEach(async () => {
  logs = await temporaryLogs();
  io = createFaultyLogIo();
});
afterEach(() => logs.remove());

const count = 300;
const settings = { segmentBytesMax: 100_000, bytesMax: 1e7, fsync: true };
const textOf = (i: number) => `${i}${'x'.repeat(1000)}`;
const all = Array.from({ length: count }, (_, i) => `${i + 1}:${textOf(i + 1)}`);
const copyDir = () => join(logs.dir, 'copy');
const findPieces: FindPieces = (missing) => readLogCopy({ dir: copyDir() }, missing);
const away: FindPieces = async function* () {
  yield* [];
  throw new Error('the holder is unavailable');
};

async function copyTo(dir: string, log: Log): Promise<void> {
  const copy = await openLogCopy({ dir, fsync: false });
  const pieces = log.pieces(10_000);
  try {
    for (let piece = await pieces.next(copy.position); piece; piece = await pieces.next(copy.position))
      await copy.append(await packPiece(piece));
  } finally {
    await pieces.close();
    await copy.close();
  }
}

/** Writes a log with a copy. @returns the paths of its segments */
async function written(): Promise<string[]> {
  const log = await logs.open({ ...settings, io });
  for (let i = 1; i <= count; i++) log.append(payload(textOf(i)));
  await log.whenDurable(count);
  await copyTo(copyDir(), log);
  await log.close();
  return (await logs.segments()).map((name) => join(logs.dir, name));
}

const places: readonly [string, segment: number, from: number, to: number][] = [
  ['in the first segment', 0, 50_000, 51_000],
  ['at its beginning', 1, 0, 100],
  ['in the last one', -1, 5000, 9000],
  ['at the end of the log', -1, 8192, 1e6],
];

describe('bad sectors', () => {
  it.each(places)('%s: all other records are found, and the lost ones are named', async (_place, segment, from, to) => {
    const path = (await written()).at(segment)!;
    io.damage(path, from, to);
    const log = await logs.open({ ...settings, io });
    const lsns = new Set((await readAll(log)).map(({ lsn }) => lsn));
    const [part, ...others] = log.recovery.broken.filter(({ missing }) => missing);
    expect([part!.segment, others]).toEqual([path, []]);
    expect(count - lsns.size).toBeGreaterThan(0);
    const { missing } = part!;
    for (let lsn = 1; lsn <= count; lsn++) expect(lsns.has(lsn)).toBe(lsn < missing!.from || lsn > missing!.to);
    await log.append(payload('more')).durable;
    await log.close();
    const again = await logs.open({ ...settings, io });
    expect((await texts(again)).at(-1)).toContain(':more');
    expect(again.recovery.broken.map((each) => each.missing)).toContainEqual(
      expect.objectContaining({ from: missing!.from, to: missing!.to }),
    );
  });

  it.each(places)(
    '%s: the records are taken from a copy, once its holder is there',
    async (_place, segment, from, to) => {
      io.damage((await written()).at(segment)!, from, to);
      let find = away;
      const log = await logs.open({ ...settings, io, findPieces: (missing) => find(missing) });
      expect(await log.mend()).toMatchObject({ isFound: false, problem: new Error('the holder is unavailable') });
      find = findPieces;
      expect(await log.mend()).toMatchObject({ isFound: true });
      expect([log.recovery.broken, log.recovery.missing]).toEqual([[], []]);
      expect(await texts(log)).toEqual(all);
      await log.append(payload('more')).durable;
      await log.close();
      const again = await logs.open({ ...settings, io });
      expect([again.recovery.broken, again.recovery.missing, (await texts(again)).length]).toEqual([[], [], count + 1]);
    },
  );

  it('are mended at the next attempt if the copied records could not be forced to disk', async () => {
    io.damage((await written()).at(-1)!, 8192, 1e6);
    const log = await logs.open({ ...settings, io, findPieces });
    io.fail('sync', 'ENOSPC', { times: 1 });
    await expect(log.mend()).rejects.toMatchObject({ code: 'IO' });
    expect(await log.mend()).toMatchObject({ isFound: true });
    expect([log.recovery.broken, await texts(log)]).toEqual([[], all]);
  });

  it('that appear while the log is open: its readers and copies wait for a holder, and get everything', async () => {
    const [first] = await written();
    let find = away;
    const parts: BrokenPart[] = [];
    const log = await logs.open({
      ...settings,
      io,
      findPieces: (missing: MissingPieces) => find(missing),
      onBroken: (part) => parts.push(part),
    });
    io.damage(first!, 50_000, 60_000);
    await expect(texts(log)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    await expect(copyTo(join(logs.dir, 'second'), log)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    find = findPieces;
    await copyTo(join(logs.dir, 'third'), log);
    expect([await texts(log), parts]).toEqual([all, []]);
  });

  it('in the log’s small files cost no record, only the keys of deleted ones', async () => {
    const before = await logs.open({ ...settings, io });
    for (let i = 1; i <= count; i++) before.append({ ...payload(textOf(i)), idempotencyKey: `k${i}` });
    await before.whenDurable(count);
    await before.trim(150);
    await before.close();
    const [keys] = await readdir(join(logs.dir, 'keys'));
    for (const name of ['log.json', 'trimmed', `keys/${keys}`]) io.damage(join(logs.dir, name), 0, 1);
    const parts: BrokenPart[] = [];
    const log = await logs.open({ ...settings, io, onBroken: (part) => parts.push(part) });
    expect([log.id, log.recovery.missing, parts.length]).toEqual([before.id, [], 1]);
    expect(await texts(log, 151)).toEqual(all.slice(150));
    expect([lsnOfKey(log, 'k1'), lsnOfKey(log, 'k300')]).toEqual([undefined, 300]);
  });

  it.each([
    ['were acknowledged', count],
    ['may have been acknowledged', () => 0],
  ])('keep a log that has to be intact from being opened if its last records %s', async (_what, acknowledgedLsn) => {
    const path = (await written()).at(-1)!;
    io.damage(path, 8192, 1e6);
    const opening = logs.open({ ...settings, io, intact: { acknowledgedLsn } });
    await expect(opening).rejects.toMatchObject({ code: 'DAMAGED', message: expect.stringContaining(path) });
  });

  it('that nobody has a copy of don’t keep the rest from being copied', async () => {
    const [first] = await written();
    const log = await logs.open({ ...settings, io });
    io.damage(first!, 50_000, 51_000);
    await copyTo(join(logs.dir, 'second'), log);
    const missing = { afterLsn: 0, intact: [] };
    let bytes = 0;
    for await (const piece of readLogCopy({ dir: join(logs.dir, 'second') }, missing)) bytes += piece.length;
    expect(bytes).toBe(log.bytes);
  });
});
