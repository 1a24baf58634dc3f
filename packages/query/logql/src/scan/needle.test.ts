import { expect, test } from '@jest/globals';
import { needleOf } from './needle.ts';

function positionsOf(text: string, ignoreCase: boolean, bytes: Buffer): number[] {
  const search = needleOf(text, ignoreCase)!.within(bytes);
  const positions: number[] = [];
  for (let at = search(0); at >= 0; at = search(at + 1)) positions.push(at);
  return positions;
}

test.each([
  ['a', false, 'aAba', [0, 3]],
  ['aa', false, 'aaa', [0, 1]],
  ['ab', false, 'a', []],
  ['é', false, 'eé', [1]],
  ['error', true, 'Error ERROR err0r', [0, 6]],
  ['a[', true, 'A[ a{', [0]],
  ['@', true, '`@', [1]],
  ['ok', true, 'OK o\u212a', [0, 3]],
  ['größe', true, 'GRÖßE', [0]],
])('%s (ignoring case: %s) in %s', (text, ignoreCase, line, expected) => {
  expect(positionsOf(text, ignoreCase, Buffer.from(line))).toEqual(expected);
});

test.each([1, 2, 16, 17, 32, 33])('a needle of %i bytes is found across windows, and at the end', (length) => {
  const text = `${'x'.repeat(length - 1)}y`;
  for (let at = 2 ** 15 - length; at <= 2 ** 15; at++) {
    const bytes = Buffer.alloc(70_000, 'x');
    for (const start of [at, bytes.length - length]) bytes.write(text, start);
    expect(positionsOf(text, false, bytes)).toEqual([at, bytes.length - length]);
    expect(positionsOf(text, false, bytes.subarray(0, -1))).toEqual([at]);
  }
});
