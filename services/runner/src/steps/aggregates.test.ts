import { expect, it } from '@jest/globals';
import { aggregatesOf } from './aggregates.ts';

it.each([
  ["COUNT(*) filter (where (a > 1) AND b = ')')", ['x']],
  ['max(coalesce(a, 0))', ['x']],
  ['avg(a / 1e6)', ['x', 'x_sum', 'x_count']],
  ['count(DISTINCT a)', undefined],
  ['median(a)', undefined],
  ['sum(a) / count(*)', undefined],
  ['max(a) - min(a)', undefined],
  ['sum(a) OVER ()', undefined],
  ['sum(a', undefined],
])('a rollup takes only what can be merged: %s', (text, columns) => {
  expect(aggregatesOf('x', text)?.map(({ name }) => name)).toEqual(columns);
});
