import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { BlockingReads } from './blocking-reads.ts';

const path = join(import.meta.dirname, 'blocking-reads.test.ts');
const textOf = (bytes: Uint8Array | undefined) => bytes && Buffer.from(bytes).toString();

test.each([
  ['a part', path, 9, 4, 'join'],
  ['beyond the end', path, 9, 100_000, undefined],
  ['a negative offset', path, -1, 4, undefined],
  ['a missing file', `${path}.gone`, 0, 4, undefined],
  ['a directory', import.meta.dirname, 0, 4, undefined],
])('%s', (_, file, offset, length, expected) => {
  expect(textOf(new BlockingReads(() => 0).read(file, offset, length))).toBe(expected);
});

test('no read blocks for a while after a slow one', async () => {
  const times = [0, 10, 40, 60, 60];
  const reads = new BlockingReads(() => times.shift()!);
  const found: (string | undefined)[] = [];
  for (let i = 0; i < 3; i++) found.push(await setImmediate(textOf(reads.read(path, 9, 4))));
  expect(found).toEqual(['join', undefined, 'join']);
});

test('reads stop blocking in a long turn of the event loop', async () => {
  let nowMs = 0;
  const reads = new BlockingReads(() => nowMs);
  expect(textOf(reads.read(path, 9, 4))).toBe('join');
  nowMs = 30;
  expect(reads.read(path, 9, 4)).toBeUndefined();
  await setImmediate();
  expect(textOf(reads.read(path, 9, 4))).toBe('join');
});
