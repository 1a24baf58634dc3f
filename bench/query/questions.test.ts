import { expect, it } from '@jest/globals';
import { variantOf } from './questions.ts';

it('adds a new condition to each pair of braces', () => {
  expect(variantOf('{} >> { .a = 1 || .b = 2 }', 7)).toBe(
    '{ name != "none-7" } >> { (.a = 1 || .b = 2) && name != "none-7" }',
  );
});
