import { expect, test } from '@jest/globals';
import { pooledBytes } from './pooled-bytes.ts';

test('memory that was used before is zeroed', () => {
  // More than the pool has at a time.
  for (let i = 0; i < 1000; i++) {
    const bytes = pooledBytes(100);
    expect(bytes.every((byte) => byte === 0)).toBe(true);
    bytes.fill(255);
  }
});
