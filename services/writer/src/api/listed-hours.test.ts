import { expect, it } from '@jest/globals';
import { listedHours } from './listed-hours.ts';

it.each([
  [3600e9, 2, false],
  [3600e9 + 1, 2, true],
  [1e18, 256, true],
  [1e18, 257, false],
])('rows that span %d ns in %i hours name these hours: %s', (spanNs, length, areNamed) => {
  const hours = Array.from({ length }, (_, i) => i);
  expect(listedHours({ minTime: 5n, maxTime: 5n + BigInt(spanNs) }, { hours: new Set(hours) })).toEqual(
    areNamed ? { hours } : {},
  );
});
