import { expect, it } from '@jest/globals';
import { seriesKey } from './stored-series.ts';

it('gives a series the same key if SQL shows a label both in its column and in the overflow', () => {
  const labels = Object.entries({ pod: 'a', job: 'b' });
  expect(seriesKey([...labels, ['pod', 'a'], ['job', null]])).toBe(seriesKey(labels));
});
