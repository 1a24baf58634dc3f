import { expect, it } from '@jest/globals';
import { FirstValues } from './first-values.ts';

it.each([1, 7, 2000])('keeps the first %i of very many values', (limit) => {
  const count = 50_021;
  const numbered = (i: number) => ({ type: i % 2 === 0 ? 'int' : 'string', text: String(i >> 1).padStart(6, '0') });
  const first = new FirstValues(limit);
  let most = 0;
  for (let i = 0; i < 2 * count; i++) {
    first.add(numbered((i * 7919) % count));
    most = Math.max(most, first.size);
  }
  expect(first.sorted()).toEqual(Array.from({ length: limit }, (_, i) => numbered(i)));
  expect(most).toBeLessThan(2 * limit + 2000);
});
