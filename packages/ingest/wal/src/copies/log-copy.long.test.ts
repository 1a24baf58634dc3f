import { randomBytes } from 'node:crypto';
import { readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { segmentHeaderBytes } from '../format/segment.ts';
import type { Log } from '../log.ts';
import type { BrokenPart } from '../recovery/recover.ts';
import { createFaultyLogIo } from '../testing/faulty-io.ts';
import { payload, readAll, temporaryLogs, texts } from '../testing/test-log.ts';
import { type LogCopy, openLogCopy } from './log-copy.ts';
import type { FindPieces } from './mend.ts';
import { encodePieceHeader, packPiece, pieceHeaderBytes } from './packed-piece.ts';
import type { MissingPieces } from './piece.ts';
import { expandLogCopy, readLogCopy } from './read-log-copy.ts';

let logs: Awaited<ReturnType<typeof temporaryLogs>>;
beforeEach(async () => {
  logs = await temporaryLogs();
});
afterEach(() => logs.remove());

const smallSegments = { segmentBytesMax: 2000, bytesMax: 1e6 };
const logId = crypto.randomUUID();
const copyDir = () => join(logs.dir, 'copy');
const openCopy = () => openLogCopy({ dir: copyDir(), fsync: false });
const expand = async (name: string) => {
  const into = join(logs.dir, name);
  await expandLogCopy({ dir: copyDir(), into, logId });
  return into;
};

async function write(log: Log, from: number, to: number): Promise<void> {
  for (let i = from; i <= to; i++) log.append(payload(`record ${i}`));
  await log.whenDurable(to);
}

/** Copies all that is on the log's disk, in pieces that end anywhere. */
async function catchUp(log: Log, copy: LogCopy, pieceBytesMax = 999): Promise<void> {
  const pieces = log.pieces(pieceBytesMax);
  try {
    for (let piece = await pieces.next(copy.position); piece; piece = await pieces.next(copy.position)) {
      await copy.append(await packPiece(piece));
      expect(await copy.sync()).toBeLessThanOrEqual(log.durableLsn);
    }
  } finally {
    await pieces.close();
  }
}

describe('a copy of a log', () => {
  it('has the same files, and can be opened as the log', async () => {
    const log = await logs.open(smallSegments);
    const copy = await openCopy();
    await write(log, 1, 100);
    await catchUp(log, copy);
    await write(log, 101, 200);
    await catchUp(log, copy);
    expect(copy.syncedLsn).toBe(200);
    await log.close();
    await copy.close();
    const segments = await logs.segments();
    expect(segments.length).toBeGreaterThan(3);
    const dir = await expand('log');
    for (const name of segments) expect(await readFile(join(dir, name))).toEqual(await readFile(join(logs.dir, name)));
    const recovered = await logs.open({ ...smallSegments, dir });
    expect([recovered.id, recovered.recovery.broken, recovered.recovery.missing]).toEqual([log.id, [], []]);
    expect(await texts(recovered)).toEqual(Array.from({ length: 200 }, (_, i) => `${i + 1}:record ${i + 1}`));
  });

  it.each([
    ['write', 'ENOSPC'],
    ['sync', 'EIO'], // The next fsync may succeed although the bytes aren't on disk.
  ] as const)('gets everything again that a failed %s may have lost', async (operation, code) => {
    const log = await logs.open(smallSegments);
    await write(log, 1, 200);
    const io = createFaultyLogIo();
    const copy = await openLogCopy({ dir: copyDir(), io });
    const pieces = log.pieces(999);
    const copyNext = async () => {
      const piece = await pieces.next(copy.position);
      if (piece) await copy.append(await packPiece(piece));
      await copy.sync();
      return piece !== undefined;
    };
    do {
      const { syncedLsn } = copy;
      io.fail(operation, code, { times: 1 });
      await copyNext().catch((error) => expect(error).toMatchObject({ code: 'IO' }));
      io.heal();
      expect(await copy.sync()).toBe(syncedLsn);
    } while (await copyNext());
    await pieces.close();
    await copy.close();
    const recovered = await logs.open({ ...smallSegments, dir: await expand('log') });
    expect([recovered.recovery.broken, recovered.recovery.missing]).toEqual([[], []]);
    expect((await texts(recovered)).length).toBe(200);
  });

  it('begins no later segment before it has again what a failed fsync has lost', async () => {
    const log = await logs.open(smallSegments);
    await write(log, 1, 200);
    const io = createFaultyLogIo();
    const copy = await openLogCopy({ dir: copyDir(), io });
    const pieces = log.pieces(3000);
    const next = async () => packPiece((await pieces.next(copy.position))!);
    await copy.append(await next());
    const later = await next();
    expect(later.offset).toBe(0);
    io.fail('sync', 'EIO', { times: 1 });
    const syncing = copy.sync(); // while the next piece arrives
    const appending = copy.append(later);
    await expect(syncing).rejects.toMatchObject({ code: 'IO' });
    await expect(appending).rejects.toMatchObject({ code: 'IO' });
    await expect(copy.append(later)).rejects.toMatchObject({ code: 'INVALID_RECORD' });
    await pieces.close();
    await catchUp(log, copy);
    await copy.close();
    const recovered = await logs.open({ ...smallSegments, dir: await expand('log') });
    expect([recovered.recovery.missing, (await texts(recovered)).length]).toEqual([[], 200]);
  });

  it('goes on after a break behind its last whole piece, wherever the break was', async () => {
    const log = await logs.open(smallSegments);
    await write(log, 1, 30);
    const whole = await openCopy();
    await catchUp(log, whole);
    await whole.close();
    const name = (await readdir(copyDir())).filter((each) => each.endsWith('.copy')).at(-1)!;
    const original = await readFile(join(copyDir(), name));
    for (let bytes = original.length; bytes >= 0; bytes -= 17) {
      await truncate(join(copyDir(), name), bytes);
      const copy = await openCopy();
      expect(copy.syncedLsn).toBeLessThanOrEqual(30);
      await catchUp(log, copy);
      expect(copy.syncedLsn).toBe(30);
      await copy.close();
      expect(await readFile(join(copyDir(), name))).toEqual(original);
    }
  });

  it('lets go of what its log has trimmed, and begins there when it is new', async () => {
    const log = await logs.open(smallSegments);
    await write(log, 1, 200);
    const copy = await openCopy();
    await catchUp(log, copy);
    const before = copy.bytes;
    await log.trim(150);
    await copy.trim(150);
    expect(copy.bytes).toBeLessThan(before / 2);
    await copy.close();
    const late = await openLogCopy({ dir: join(logs.dir, 'late'), fsync: false });
    await catchUp(log, late);
    expect(late.bytes).toBe(copy.bytes);
    await late.close();
    const recovered = await logs.open({ ...smallSegments, dir: await expand('log') });
    expect([recovered.trimmedLsn, recovered.recovery.missing]).toEqual([150, []]);
    expect((await texts(recovered)).at(-1)).toBe('200:record 200');
  });

  it('that is empty can be opened as the log too', async () => {
    await (await openCopy()).close();
    const log = await logs.open({ dir: await expand('log') });
    expect([log.id, log.durableLsn, await texts(log)]).toEqual([logId, 0, []]);
  });

  it('has all but the damaged piece when a bit of it flips', async () => {
    const log = await logs.open();
    await write(log, 1, 200);
    const copy = await openCopy();
    await catchUp(log, copy);
    await copy.close();
    const [name] = (await readdir(copyDir())).filter((each) => each.endsWith('.copy'));
    const path = join(copyDir(), name!);
    const bytes = await readFile(path);
    bytes[Math.floor(bytes.length / 2)]! ^= 1;
    await writeFile(path, bytes);
    const recovered = await logs.open({ dir: await expand('log') });
    const [part] = recovered.recovery.broken;
    expect([recovered.recovery.broken.length, recovered.durableLsn]).toEqual([1, 200]);
    expect((await texts(recovered)).length).toBe(200 - part!.missing!.records);
    expect(part!.missing!.records).toBeLessThan(40);
  });

  it.each<[string, (bytes: Buffer, second: number) => void]>([
    ['in the length of a piece', (bytes, second) => bytes.writeUInt32LE(7, second + 8)],
    ['in the bytes of a piece', (bytes, second) => bytes.writeUInt8(bytes[second + 50]! ^ 1, second + 50)],
    ['at its beginning', (bytes) => bytes.fill(0, 0, 20)],
  ])('that is damaged %s says so, and gives back everything else after it was opened', async (_place, damage) => {
    const log = await logs.open(smallSegments);
    await write(log, 1, 200);
    const copy = await openCopy();
    await catchUp(log, copy, 300);
    expect(await copy.check()).toEqual({ lastLsn: 200, isWhole: true });
    await copy.close();
    const names = (await readdir(copyDir())).filter((each) => each.endsWith('.copy')).sort();
    for (const name of [names[1]!, names.at(-1)!]) {
      const path = join(copyDir(), name);
      const whole = await readFile(path);
      const bytes = Buffer.from(whole);
      damage(bytes, pieceHeaderBytes + bytes.readUInt32LE(8));
      await writeFile(path, bytes);
      const opened = await openCopy();
      expect(await opened.check()).toEqual({ lastLsn: 200, isWhole: false });
      await opened.close();
      const recovered = await logs.open({ ...smallSegments, dir: await expand(`log-${name}`) });
      const { broken, missing } = recovered.recovery;
      const gaps = [...missing, ...broken.flatMap((part) => part.missing ?? [])];
      expect(gaps).toHaveLength(1);
      expect(await texts(recovered)).toHaveLength(200 - gaps[0]!.records);
      await writeFile(path, whole);
    }
  });

  it.each<[string, (bytes: Buffer, second: number, third: number) => void, lsns: number[]]>([
    ['damaged', (bytes, second) => bytes.writeUInt8(bytes[second + 50]! ^ 1, second + 50), [1, 3]],
    ['not written completely', (bytes, _, third) => bytes.fill(0, third - 100), [1]],
  ])('doesn’t use what looks like a piece within one that was %s', async (_what, damage, lsns) => {
    const fake = await packPiece({ segmentLsn: 1, offset: 64, throughLsn: 1e9, bytes: randomBytes(200) });
    const sent = [randomBytes(20_000), encodePieceHeader(fake), fake.packed, randomBytes(20_000)];
    const log = await logs.open();
    const copy = await openCopy();
    const ends: number[] = [];
    for (const bytes of [Buffer.from('first'), Buffer.concat(sent), Buffer.from('third')]) {
      await log.append({ kind: 1, tenant: 'default', payload: bytes }).durable;
      await catchUp(log, copy, 1e6);
      ends.push(copy.bytes);
    }
    await copy.close();
    const path = join(copyDir(), (await readdir(copyDir()))[0]!);
    const bytes = await readFile(path);
    expect(bytes.includes(encodePieceHeader(fake))).toBe(true); // zstd leaves random bytes as they are
    damage(bytes, ends[0]!, ends[1]!);
    await writeFile(path, bytes);
    const opened = await openCopy();
    expect((await opened.check()).lastLsn).toBe(lsns.at(-1));
    await opened.close();
    const recovered = await logs.open({ dir: await expand('log') });
    expect((await readAll(recovered)).map(({ lsn }) => lsn)).toEqual(lsns);
  });

  it('gets again from its log what it has damaged, and what follows in that segment', async () => {
    const log = await logs.open();
    await write(log, 1, 200);
    const copy = await openCopy();
    await catchUp(log, copy);
    await copy.close();
    const [name] = (await readdir(copyDir())).filter((each) => each.endsWith('.copy'));
    const whole = await readFile(join(copyDir(), name!));
    const bytes = Buffer.from(whole);
    bytes[Math.floor(bytes.length / 2)]! ^= 1;
    await writeFile(join(copyDir(), name!), bytes);
    const again = await openCopy();
    expect(again.syncedLsn).toBeLessThan(150);
    await catchUp(log, again);
    await again.close();
    expect(await readFile(join(copyDir(), name!))).toEqual(whole);
  });

  it('rejects bytes that don’t follow, and isn’t made into a log if they aren’t what they should be', async () => {
    const log = await logs.open();
    await write(log, 1, 3);
    const copy = await openCopy();
    const pieces = log.pieces(1e6);
    const piece = await packPiece((await pieces.next(undefined))!);
    await pieces.close();
    const invalid = { code: 'INVALID_RECORD' };
    await expect(copy.append({ ...piece, offset: 64 })).rejects.toMatchObject(invalid);
    await copy.append(piece);
    await expect(copy.append(piece)).rejects.toMatchObject(invalid);
    await copy.append({ ...piece, offset: piece.length, length: 7 });
    await copy.close();
    await expect(expand('log')).rejects.toMatchObject(invalid);
  });
});

describe('a log with damaged files', () => {
  const findPieces: FindPieces = (missing) => readLogCopy({ dir: copyDir() }, missing);
  const expected = Array.from({ length: 200 }, (_, i) => `${i + 1}:record ${i + 1}`);
  const pathOf = (name: string) => join(logs.dir, name);

  async function flip(name: string, at: number): Promise<void> {
    const bytes = await readFile(pathOf(name));
    bytes[at]! ^= 1;
    await writeFile(pathOf(name), bytes);
  }

  /** Puts zeros in the place of all records. */
  async function clear(name: string): Promise<void> {
    const bytes = await readFile(pathOf(name));
    await writeFile(pathOf(name), bytes.fill(0, segmentHeaderBytes));
  }

  /** @returns the names of its files */
  async function writeWithCopy(): Promise<string[]> {
    const log = await logs.open(smallSegments);
    await write(log, 1, 200);
    const copy = await openCopy();
    await catchUp(log, copy);
    await copy.close();
    await log.close();
    return logs.segments();
  }

  it.each<[string, (names: string[]) => Promise<void>]>([
    ['a flipped bit', (names) => flip(names[1]!, 300)],
    ['a damaged header', (names) => flip(names[2]!, 20)],
    [
      'a flipped bit in the last record',
      async (names) => flip(names.at(-1)!, (await readFile(pathOf(names.at(-1)!))).length - 1),
    ],
    ['a last file that is too short', (names) => truncate(pathOf(names.at(-1)!), 100)],
    ['no first file', (names) => rm(pathOf(names[0]!))],
    ['no files in the middle', (names) => Promise.all([1, 2].map((i) => rm(pathOf(names[i]!)))).then(() => {})],
    ['no last file', (names) => rm(pathOf(names.at(-1)!))],
  ])('gets what it lacks from a copy: %s', async (_what, damage) => {
    await damage(await writeWithCopy());
    const log = await logs.open({ ...smallSegments, findPieces });
    const { broken, missing } = log.recovery;
    expect([broken.length + missing.length, log.firstLsn, log.durableLsn]).not.toEqual([0, 1, 200]);
    expect(await log.mend()).toMatchObject({ isFound: true });
    expect([log.recovery.broken, log.recovery.missing]).toEqual([[], []]);
    expect(await texts(log)).toEqual(expected);
    const { lsn, durable } = log.append(payload('more'));
    await durable;
    expect(lsn).toBeGreaterThan(200);
    expect((await texts(log)).length).toBe(201);
    expect(await log.mend()).toEqual({ isFound: false, trimmedLsn: 0 });
  });

  it('gets it also when the damage happens while it is open', async () => {
    const names = await writeWithCopy();
    const log = await logs.open({ ...smallSegments, findPieces });
    await flip(names[1]!, 300);
    await rm(pathOf(names[2]!));
    await clear(names[3]!);
    expect(await texts(log)).toEqual(expected);
  });

  it.each<[string, (name: string) => Promise<void>, number]>([
    ['have become zeros', clear, segmentHeaderBytes],
    ['are in a file that is gone', (name) => rm(pathOf(name)), 0],
  ])('reports how many records %s while it is open, if there is no copy', async (_what, damage, offset) => {
    const names = await writeWithCopy();
    const parts: BrokenPart[] = [];
    const log = await logs.open({ ...smallSegments, onBroken: (part) => parts.push(part) });
    await damage(names[1]!);
    const left = await texts(log);
    expect(left.length).toBeLessThan(200);
    expect(parts).toMatchObject([{ segment: pathOf(names[1]!), offset, missing: { records: 200 - left.length } }]);
  });

  it.each(['first', 'last'])(
    'isn’t damaged again by a copy that got damaged bytes, if that answers %s',
    async (place) => {
      const names = await writeWithCopy();
      const log = await logs.open(smallSegments);
      for (const at of [300, 900]) await flip(names[1]!, at);
      const bad = await openLogCopy({ dir: join(logs.dir, 'bad'), fsync: false });
      await catchUp(log, bad);
      await bad.close();
      await log.close();
      await flip(names[1]!, 900); // the log itself is whole at this place
      const dirs = [join(logs.dir, 'bad'), copyDir()];
      async function* findAll(missing: MissingPieces) {
        for (const dir of place === 'first' ? dirs : dirs.reverse()) yield* readLogCopy({ dir }, missing);
      }
      const again = await logs.open({ ...smallSegments, findPieces: findAll });
      expect(again.recovery.broken).toHaveLength(1);
      await again.mend();
      expect([again.recovery.broken, await texts(again)]).toEqual([[], expected]);
    },
  );

  it('gets a response soon: a copy with many small pieces is read in large parts', async () => {
    const log = await logs.open();
    await write(log, 1, 500);
    const copy = await openCopy();
    await catchUp(log, copy, 100);
    await copy.close();
    const io = createFaultyLogIo();
    let pieces = 0;
    for await (const _ of readLogCopy({ dir: copyDir(), io }, { afterLsn: 0, intact: [] })) pieces++;
    expect([pieces > 200, io.counts.read < 10]).toEqual([true, true]);
  });

  it('leaves nothing out as long as a copy that may have it can’t be read', async () => {
    const names = await writeWithCopy();
    const parts: BrokenPart[] = [];
    let isThere = false;
    async function* findLater(missing: MissingPieces) {
      if (!isThere) throw new Error('the holder is unavailable');
      yield* findPieces(missing);
    }
    const log = await logs.open({ ...smallSegments, findPieces: findLater, onBroken: (part) => parts.push(part) });
    await flip(names[1]!, 300);
    for (let i = 0; i < 2; i++)
      await expect(texts(log)).rejects.toMatchObject({
        code: 'UNAVAILABLE',
        message: expect.stringContaining('the holder is unavailable'),
      });
    const figures: number[] = [];
    for await (const { lsn } of log.read(1, { isCursory: true })) figures.push(lsn);
    expect(figures.length).toBe(199);
    isThere = true;
    expect([await texts(log), parts]).toEqual([expected, []]);
  });

  it('doesn’t get what it has trimmed', async () => {
    const names = await writeWithCopy();
    const log = await logs.open({ ...smallSegments, findPieces });
    await log.trim(150);
    expect(await log.mend()).toEqual({ isFound: false, trimmedLsn: 0 });
    expect(await logs.segments()).not.toContain(names[0]);
  });
});
