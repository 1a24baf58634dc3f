import { expect, test } from '@jest/globals';
import { partitionPoint } from './sorted.ts';

test('partitionPoint finds every boundary, including both ends and that of an empty list', () => {
  for (let length = 0; length < 10; length++) {
    const items = Array.from({ length }, (_, i) => i);
    for (let limit = 0; limit <= length; limit++) expect(partitionPoint(items, (item) => item < limit)).toBe(limit);
  }
});
