import { expect, test } from '@jest/globals';
import { noId, SignatureTable, signatureBytesMax } from './signature-table.ts';

test('signatures with one hash get different ids, but only the first few of them', () => {
  const table = new SignatureTable();
  const idsOf = () => Array.from({ length: 40 }, (_, i) => table.idOf(-7, Int32Array.of(0, i, 5), 1, 3));
  const expected = Array.from({ length: 40 }, (_, i) => (i < 32 ? i : noId));
  expect([idsOf(), idsOf()]).toEqual([expected, expected]);
});

test('a full table still finds its signatures', () => {
  const table = new SignatureTable();
  const words = new Int32Array(signatureBytesMax / 6);
  const idOf = (hash: number) => table.idOf(hash, words.fill(hash, 0, 1), 0, words.length);
  expect([idOf(1), idOf(2), idOf(1)]).toEqual([0, noId, 0]);
});
