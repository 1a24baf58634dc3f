import { expect, it } from '@jest/globals';
import type { AggregateName } from '../ast.ts';
import { aggregate } from '../index.ts';
import type { Value } from './values.ts';

const large = 2n ** 62n;

it.each<[AggregateName, Value[], Value]>([
  ['count', [1n, undefined, 'x'], 3n],
  ['min', [2, 2n, 'x', undefined], 2n],
  ['max', [1, 2n, 2, Number.NaN], 2n],
  ['max', [[1n, 7n], 3], 7n],
  ['sum', [0.5, 1n, large, -large, 1n], 2.5],
  ['sum', [large, large, -large], large],
  ['sum', [large, large], 2 ** 63],
  ['avg', [1n, 2n, 'x'], 1.5],
  ['avg', ['x', true], undefined],
])('%s of %p is %p, in any order', (name, values, result) => {
  expect(aggregate(name, values)).toBe(result);
  expect(aggregate(name, values.toReversed())).toBe(result);
});
