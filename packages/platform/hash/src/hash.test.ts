import { expect, it } from '@jest/globals';
import { fnv1a, fnv1aLowerCase, HashIndex, mix, PairIndex } from './index.ts';

function entriesWith(index: HashIndex, hash: number): number[] {
  const entries: number[] = [];
  for (let entry = index.find(hash); entry >= 0; entry = index.findNext(entry)) entries.push(entry);
  return entries;
}

it.each([0, 1, 3, 5000])('finds the entries of each hash, newest first, with an initial capacity of %i', (capacity) => {
  const index = new HashIndex(capacity);
  const hashes = [0, -1, 2 ** 31, ...Array.from({ length: 997 }, (_, i) => (i + 1) << 20)];
  for (let round = 0; round < 2; round++) {
    expect([...hashes, ...hashes].map((hash) => index.add(hash))).toEqual([...Array(2000).keys()]);
    expect(hashes.map((hash) => entriesWith(index, hash))).toEqual(hashes.map((_, i) => [i + 1000, i]));
    expect(index.find(7)).toBe(-1);
    index.clear();
    expect(hashes.flatMap((hash) => entriesWith(index, hash))).toEqual([]);
  }
});

it('numbers pairs in the order of their first appearance, also if their hashes are equal', () => {
  const pairs = Array.from({ length: 500 }, (_, i): [number, number] => [i % 2 ? mix(i - 250) : i % 7, i - 250]);
  const index = new PairIndex();
  const numbers = [...pairs.keys()];
  expect([...pairs, ...pairs].map((pair) => index.numberOf(...pair))).toEqual([...numbers, ...numbers]);
  expect(numbers.map((pair) => [index.firstOf(pair), index.secondOf(pair)])).toEqual(pairs);
});

it.each([
  ['', 0x811c9dc5],
  ['a', 0xe40c292c],
  ['foobar', 0xbf9cf968],
])('has the standard FNV-1a of "%s"', (string, hash) => {
  expect(fnv1a(Buffer.from(`.${string}.`), 1, string.length + 1) >>> 0).toBe(hash);
  expect(fnv1aLowerCase(Buffer.from(string.toUpperCase()), 0, string.length) >>> 0).toBe(hash);
});

it("has MurmurHash3's finalizer", () => {
  expect([0, 1, -1].map((value) => mix(value) >>> 0)).toEqual([0, 0x514e28b7, 0x81f16f39]);
});
