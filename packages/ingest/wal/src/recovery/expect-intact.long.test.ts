import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { createLogIo } from '../disk/log-io.ts';
import { openLog } from '../open-log.ts';
import { payload, temporaryLogs, texts } from '../testing/test-log.ts';
import { expectIntact } from './expect-intact.ts';
import { readIdentity } from './identity.ts';

let logs: Awaited<ReturnType<typeof temporaryLogs>>;
beforeEach(async () => {
  logs = await temporaryLogs();
});
afterEach(() => logs.remove());

const settings = { segmentBytesMax: 200, bytesMax: 1e6, fsync: false };
const count = 4;

async function written(): Promise<string[]> {
  const log = await logs.open(settings);
  for (let i = 1; i <= count; i++) await log.append(payload(`record ${i}`)).durable;
  await log.close();
  return logs.segments();
}

/** What opening the log comes to once a file has other bytes (undefined: is missing): the records, or the error's code. */
async function opened(acknowledgedLsn: number | undefined, name: string, bytes: Uint8Array | undefined) {
  const path = join(logs.dir, name);
  const whole = await readFile(path);
  if (bytes) await writeFile(path, bytes);
  else await rm(path);
  try {
    const log = await openLog({ dir: logs.dir, ...settings, intact: { acknowledgedLsn } });
    const records = await texts(log);
    await log.close();
    return records;
  } catch (error) {
    if (bytes) expect(await readFile(path)).toEqual(Buffer.from(bytes));
    return (error as { code?: string }).code;
  } finally {
    await writeFile(path, whole);
  }
}

/** The code of the check's refusal, for damage that has to be refused. It doesn't take the lock, which would cost most of the time. */
async function refusal(acknowledgedLsn: number | undefined, name: string, bytes: Uint8Array) {
  await writeFile(join(logs.dir, name), bytes);
  const identity = await readIdentity(createLogIo(), logs.dir);
  const check = expectIntact(createLogIo(), logs.dir, identity, { acknowledgedLsn });
  return check.then(
    () => 'intact',
    (error) => error.code,
  );
}

function flipped(bytes: Uint8Array, at: number): Buffer {
  const copy = Buffer.from(bytes);
  copy[at]! ^= 1 << (at % 8);
  return copy;
}

const all = Array.from({ length: count }, (_, i) => `${i + 1}:record ${i + 1}`);

describe('a log that has to be intact', () => {
  it.each([count, undefined])('rejects, whichever byte is flipped (acknowledged: %s)', async (lsn) => {
    const names = await written();
    expect(names.length).toBeGreaterThan(1);
    for (const name of names) {
      const whole = await readFile(join(logs.dir, name));
      for (let at = 0; at < whole.length; at++) {
        expect([name, at, await refusal(lsn, name, flipped(whole, at))]).toEqual([name, at, 'DAMAGED']);
      }
      await writeFile(join(logs.dir, name), whole);
    }
  });

  it('rejects when a segment is cut short, at every byte', async () => {
    const name = (await written()).at(-1)!;
    const whole = await readFile(join(logs.dir, name));
    for (let size = 0; size < whole.length; size++) {
      expect(await refusal(count, name, whole.subarray(0, size))).toBe('DAMAGED');
    }
  });

  it('rejects when a segment is missing', async () => {
    const names = await written();
    for (const name of names.slice(1)) expect(await opened(count, name, undefined)).toBe('DAMAGED');
    for (const name of names.slice(1)) await rm(join(logs.dir, name));
    expect(await opened(count, names[0]!, undefined)).toBe('DAMAGED');
  });

  it('cuts off what was never acknowledged, with all that follows it', async () => {
    const log = await logs.open({ ...settings, segmentBytesMax: 4000 });
    for (let i = 1; i <= count; i++) await log.append(payload(`record ${i}`)).durable;
    await log.close();
    const name = (await logs.segments())[0]!;
    const whole = await readFile(join(logs.dir, name));
    const recordBytes = (whole.length - 64) / count;
    for (let at = 64 + 2 * recordBytes; at < 64 + 3 * recordBytes; at += 3) {
      expect(await opened(2, name, flipped(whole, at))).toEqual(all.slice(0, 2));
      expect(await opened(3, name, flipped(whole, at))).toBe('DAMAGED');
    }
    for (let size = 64 + 2 * recordBytes; size < whole.length; size += 3) {
      const complete = Math.floor((size - 64) / recordBytes);
      expect(await opened(2, name, whole.subarray(0, size))).toEqual(all.slice(0, complete));
    }
  });

  it('names the file, the position and the records', async () => {
    const name = (await written())[0]!;
    const whole = await readFile(join(logs.dir, name));
    whole[100]! ^= 1;
    await writeFile(join(logs.dir, name), whole);
    await expect(logs.open({ ...settings, intact: { acknowledgedLsn: count } })).rejects.toMatchObject({
      code: 'DAMAGED',
      message: `${join(logs.dir, name)} at byte 64: record 1 is unreadable`,
    });
  });
});
