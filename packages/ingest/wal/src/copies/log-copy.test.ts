import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import type { LogIo } from '../disk/log-io.ts';
import { createFaultyLogIo, type LogOperation } from '../testing/faulty-io.ts';
import { payload, temporaryLogs } from '../testing/test-log.ts';
import { openLogCopy } from './log-copy.ts';
import { packPiece } from './packed-piece.ts';

let logs: Awaited<ReturnType<typeof temporaryLogs>>;
beforeEach(async () => {
  logs = await temporaryLogs();
});
afterEach(() => logs.remove());

async function setUp() {
  const log = await logs.open();
  await log.append(payload('a')).durable;
  const pieces = log.pieces(1000);
  const piece = await packPiece((await pieces.next(undefined))!);
  await pieces.close();
  const faulty = createFaultyLogIo();
  const openFiles = new Set();
  const open: LogIo['open'] = async (path, how) => {
    const file = await faulty.open(path, how);
    openFiles.add(file);
    return { ...file, close: () => file.close().then(() => void openFiles.delete(file)) };
  };
  const openCopy = () => openLogCopy({ dir: join(logs.dir, 'copy'), io: { ...faulty, open } });
  return { piece, openFiles, openCopy, fail: (operation: LogOperation) => faulty.fail(operation, 'EIO', { times: 1 }) };
}

it.each(['truncate', 'syncFolder'] as const)(
  'keeps no file of a segment whose %s fails, and begins it again',
  async (step) => {
    const { piece, openFiles, openCopy, fail } = await setUp();
    const copy = await openCopy();
    fail(step);
    await expect(copy.append(piece)).rejects.toMatchObject({ code: 'IO' });
    expect(openFiles.size).toBe(0);
    await copy.append(piece);
    expect(await copy.sync()).toBe(1);
    await copy.close();
  },
);

it.each(['write', 'sync'] as const)('keeps no file if a %s fails while it opens', async (step) => {
  const { piece, openFiles, openCopy, fail } = await setUp();
  const copy = await openCopy();
  await copy.append(piece);
  await copy.close();
  fail(step);
  await expect(openCopy()).rejects.toMatchObject({ code: 'IO' });
  expect(openFiles.size).toBe(0);
});

it.each(['truncate', 'sync'] as const)('keeps no file if a %s fails while it closes', async (step) => {
  const { piece, openFiles, openCopy, fail } = await setUp();
  const copy = await openCopy();
  await copy.append(piece);
  fail(step);
  await expect(copy.close()).rejects.toMatchObject({ code: 'IO' });
  expect(openFiles.size).toBe(0);
});
