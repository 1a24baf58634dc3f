import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { decodeSegmentHeader, encodeSegmentHeader } from '../format/segment.ts';
import { payload, temporaryLogs } from '../testing/test-log.ts';
import { inspectLog } from './inspect.ts';

let logs: Awaited<ReturnType<typeof temporaryLogs>>;
beforeEach(async () => {
  logs = await temporaryLogs();
});
afterEach(() => logs.remove());

const small = { segmentBytesMax: 4096 };

async function write(count: number, { isClosed = true } = {}) {
  const log = await logs.open(small);
  for (let i = 1; i <= count; i++) await log.append({ ...payload(`record ${i}`), idempotencyKey: `key ${i}` }).durable;
  if (isClosed) await log.close();
  return log;
}

async function inspect() {
  const lsns: number[] = [];
  const inspection = await inspectLog({ dir: logs.dir, onRecord: ({ lsn }) => lsns.push(lsn) });
  return { ...inspection, lsns };
}

const upTo = (last: number) => Array.from({ length: last }, (_, i) => i + 1);

/** Names, sizes and contents of all files. */
async function state() {
  const names = await readdir(logs.dir);
  const files = names.map(async (name) => {
    const path = join(logs.dir, name);
    return [name, (await stat(path)).isFile() && name !== 'lock' ? (await readFile(path)).toString('hex') : ''];
  });
  return Object.fromEntries(await Promise.all(files));
}

describe('inspecting a log', () => {
  it('lists segments and records, while it is open too, and changes nothing', async () => {
    const log = await write(200, { isClosed: false });
    const before = await state();
    const { id, segments, problems, lsns, unfinishedBytes } = await inspect();
    expect(await state()).toEqual(before);
    expect(id).toBe(log.id);
    expect(lsns).toEqual(upTo(200));
    expect(problems).toEqual([]);
    expect(unfinishedBytes).toBe(0);
    expect(segments.map(({ name }) => name)).toEqual(await logs.segments());
    expect(segments.reduce((sum, { records }) => sum + records, 0)).toBe(200);
    expect(segments.at(-1)!.lastLsn).toBe(200);
  });

  it('reads on while records are appended', async () => {
    const log = await write(1, { isClosed: false });
    let isDone = false;
    const appending = (async () => {
      for (let i = 0; i < 500; i++) await log.append(payload('x'.repeat(1000))).durable;
      isDone = true;
    })();
    while (!isDone) expect((await inspect()).problems).toEqual([]);
    await appending;
  });

  it('says what is broken, and leaves recovery to the acceptor', async () => {
    await write(200);
    const [first, second, third] = await logs.segments();
    const bytes = await readFile(join(logs.dir, first!));
    bytes.fill(0xaa, 300, 500);
    await writeFile(join(logs.dir, first!), bytes);
    await rm(join(logs.dir, second!));
    const before = await state();
    const { problems, lsns } = await inspect();
    expect(await state()).toEqual(before);
    expect(problems).toMatchObject([
      { segment: first, reason: 'unreadable bytes' },
      { segment: third, reason: 'a segment is missing before this one' },
    ]);
    const missing = new Set(
      problems.flatMap(({ missing: { from, to } = { from: 1, to: 0 } }) => upTo(to).slice(from - 1)),
    );
    expect(missing.size).toBeGreaterThan(10);
    expect(lsns).toEqual(upTo(200).filter((lsn) => !missing.has(lsn)));
  });

  it('misses no first segments that an older version deleted before it wrote the trim mark', async () => {
    await write(200);
    const [first, second] = (await logs.segments()).map((name) => join(logs.dir, name));
    await rm(first!);
    expect((await inspect()).problems).toMatchObject([{ reason: 'a segment is missing before this one' }]);
    const bytes = await readFile(second!);
    encodeSegmentHeader({ ...decodeSegmentHeader(bytes, second!)!, recordsBefore: undefined }).copy(bytes);
    await writeFile(second!, bytes);
    expect((await inspect()).problems).toEqual([]);
  });

  it('tells a damaged last record from a write that was not finished', async () => {
    await write(3);
    const path = join(logs.dir, (await logs.segments())[0]!);
    const whole = await readFile(path);
    await writeFile(path, whole.subarray(0, -5));
    expect(await inspect()).toMatchObject({ lsns: [1, 2], problems: [], unfinishedBytes: expect.any(Number) });
    whole[whole.length - 1]! ^= 1;
    await writeFile(path, whole);
    expect((await inspect()).problems).toMatchObject([{ missing: { from: 3, to: 3 } }]);
  });

  it('rejects a directory without a log', async () => {
    await expect(inspectLog({ dir: logs.dir })).rejects.toMatchObject({ code: 'FORMAT' });
    await expect(inspectLog({ dir: join(logs.dir, 'none') })).rejects.toMatchObject({ code: 'IO' });
  });
});
