import { expect, test } from '@jest/globals';
import { finderOf, splitText } from './find-text.ts';

test('finds what indexOf finds, also where long parts overlap', () => {
  // A Fibonacci word is full of near repetitions.
  let [before, text] = ['ä', 'äb'];
  while (text.length < 2000) [before, text] = [text, text + before];
  for (const length of [1, 250, 251, 400, 1000])
    for (const start of [0, 7, 233, text.length - length])
      for (const part of [text.slice(start, start + length), `${text.slice(start, start + length)}b`]) {
        const [bytes, partBytes] = [Buffer.from(text), Buffer.from(part)];
        for (const from of [0, start + 1]) {
          expect(finderOf<string>(part)(text, from)).toBe(text.indexOf(part, from));
          expect(finderOf<Buffer>(partBytes)(bytes, from)).toBe(bytes.indexOf(partBytes, from));
        }
        expect(splitText(text, part)).toEqual(text.split(part));
      }
});

test('finds a long text behind a million near matches', () => {
  // `indexOf` compares 10^11 characters here.
  const part = `ab${'a'.repeat(100_000)}`;
  const text = 'a'.repeat(1_000_000) + part;
  expect(finderOf<string>(part)(text)).toBe(1_000_000);
  expect(finderOf<Buffer>(Buffer.from(part))(Buffer.from(text))).toBe(1_000_000);
});
