import { expect, it } from '@jest/globals';
import { foldCase, foldLetter } from './value-list.ts';

it('folds a whole text as it would fold each of its letters', () => {
  const { fromCodePoint } = String;
  const all = Array.from({ length: 0x20000 }, (_, code) => fromCodePoint(code)).join('');
  const letters = all.match(/\p{Changes_When_Casemapped}/gu)!;
  expect(letters.filter((letter) => foldCase(`A${letter} ’`) !== `a${foldLetter(letter)} ’`)).toEqual([]);
  expect(foldCase(letters.join(''))).toBe(letters.map(foldLetter).join(''));
});
