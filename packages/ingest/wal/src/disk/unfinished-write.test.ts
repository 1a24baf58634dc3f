import { cp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { inspectLog } from '../recovery/inspect.ts';
import { payload, readAll, temporaryLogs } from '../testing/test-log.ts';

let logs: Awaited<ReturnType<typeof temporaryLogs>>;
beforeEach(async () => {
  logs = await temporaryLogs();
});
afterEach(async () => {
  await logs.remove();
  await rm(`${logs.dir}-after`, { recursive: true, force: true });
});

const pageBytes = 4096;
/** Each record is larger than two pages and ends with some zeros, as Arrow's batches do. */
const record = payload(`${'x'.repeat(9990)}${'\0'.repeat(10)}`);
const recordBytes = 40 + 'default'.length + 10_000;
const startOf = (lsn: number) => 64 + (lsn - 1) * recordBytes;
/** The pages that are entirely within a record: counted from its beginning, or from its end if negative. */
const pageOf = (lsn: number, page: number) => {
  const from = page < 0 ? Math.floor(startOf(lsn + 1) / pageBytes) : Math.ceil(startOf(lsn) / pageBytes);
  return (from + page) * pageBytes;
};

/** Six records on disk, as a machine without power leaves them: the file has its full length. `damage` changes it. */
async function afterPowerLoss(damage: (bytes: Buffer) => void): Promise<string> {
  const log = await logs.open({ segmentBytesMax: 100_000, bytesMax: 1e6 });
  for (let i = 1; i <= 6; i++) await log.append(record).durable;
  const dir = `${logs.dir}-after`;
  await cp(logs.dir, dir, { recursive: true });
  await log.close();
  const path = join(dir, (await logs.segments())[0]!);
  const bytes = await readFile(path);
  damage(bytes);
  await writeFile(path, bytes);
  return dir;
}

const clear = (bytes: Buffer, from: number, to = from + pageBytes) => bytes.fill(0, from, to);

describe('a log after a power loss', () => {
  it.each<[string, (bytes: Buffer) => void, lost: number]>([
    ['pages in the middle', (bytes) => clear(bytes, pageOf(3, 0)), 3],
    ['the page with the beginning of a record', (bytes) => clear(bytes, startOf(3), pageOf(3, 0)), 3],
    ['the beginning of the last record', (bytes) => clear(bytes, startOf(6), pageOf(6, 0)), 6],
    ['pages within the last record', (bytes) => clear(bytes, pageOf(6, 0)), 6],
    ['a bit of the last record', (bytes) => bytes.writeUInt8(1, startOf(6) + 500), 6],
    ['a bit of the last record’s header', (bytes) => bytes.writeUInt8(1, startOf(6) + 9), 6],
  ])('that lacks %s: the record is reported, because it may have been acknowledged', async (_what, damage, lost) => {
    const dir = await afterPowerLoss(damage);
    const missing = { from: lost, to: lost };
    expect((await inspectLog({ dir })).problems).toMatchObject([{ missing }]);
    const log = await logs.open({ dir, segmentBytesMax: 100_000, bytesMax: 1e6 });
    expect(log.recovery.broken).toMatchObject([{ missing }]);
    expect((await readAll(log)).map(({ lsn }) => lsn)).toEqual([1, 2, 3, 4, 5, 6].filter((lsn) => lsn !== lost));
    await log.close();
  });

  it.each([0, 1])('whose last write ends after %i whole pages has all others, and reports nothing', async (pages) => {
    const dir = await afterPowerLoss((bytes) => clear(bytes, pageOf(6, pages), bytes.length));
    expect(await inspectLog({ dir })).toMatchObject({ problems: [], unfinishedBytes: expect.any(Number) });
    const log = await logs.open({ dir, segmentBytesMax: 100_000, bytesMax: 1e6 });
    expect([log.recovery.broken, log.recovery.tornBytes > 0]).toEqual([[], true]);
    expect((await readAll(log)).map(({ lsn }) => lsn)).toEqual([1, 2, 3, 4, 5]);
    await log.close();
  });
});
