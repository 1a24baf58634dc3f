import { expect, it } from '@jest/globals';
import { numberPattern } from './number-pattern.ts';

const unsigned = '0.0 0.001 0.05 0.1 0.25 0.250 0.3 1 1.05 007 9 9.99 10 99 100 499 499.9 500 500.0 500.01 509 1000';
const numbers = ['0', ...unsigned.split(' ').flatMap((text) => (Number(text) ? [text, `-${text}`] : text))];
const comparisons = {
  '<': (a: number, b: number) => a < b,
  '<=': (a: number, b: number) => a <= b,
  '>': (a: number, b: number) => a > b,
  '>=': (a: number, b: number) => a >= b,
};

it.each(['<', '<=', '>', '>='] as const)('matches the numbers for which %s holds', (operator) => {
  for (const constant of [...numbers, '.5']) {
    const pattern = new RegExp(`^${numberPattern(operator, constant)}$`);
    expect([constant, numbers.filter((text) => pattern.test(text))]).toEqual([
      constant,
      numbers.filter((text) => comparisons[operator](Number(text), Number(constant))),
    ]);
  }
});

it.each(['', '-', '1s', '1e3', '1.', '1.2.3', '9'.repeat(21)])('rejects the constant %j', (constant) => {
  expect(numberPattern('>', constant)).toBeUndefined();
});
