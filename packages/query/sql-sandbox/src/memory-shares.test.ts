import { describe, expect, it } from '@jest/globals';
import { fitSqlSettings, memoryShares, processToEnd } from './memory-shares.ts';

const MiB = 2 ** 20;

describe('the memory of SQL processes', () => {
  it.each([
    ['a large budget', {}, 6400, [9600, 1536, 1024, 2, 16]],
    ['a very large one', {}, 16_384, [24_576, 2816, 2048, 2, 16]],
    ['a budget of 3 GiB', {}, 1216, [1824, 1216, 768, 2, 16]],
    ['a budget of 1 GiB', {}, 336, [504, 496, 192, 1, 5]],
    ['a setting for a tenant above the part', { sqlMemoryBytesMax: 256 * MiB }, 336, [576, 576, 256, 2, 9]],
    ['a total above the budget', { sqlTotalMemoryBytesMax: 3072 * MiB, threads: 4 }, 320, [720, 720, 432, 4, 11]],
  ])('with %s', (_, settings, part, expected) => {
    const fitted = fitSqlSettings(settings, part * MiB, 3 * part * MiB);
    const { total, process, duckdb } = memoryShares(fitted);
    expect([total / MiB, process / MiB, duckdb / MiB, fitted.threads, fitted.sqlConcurrentMax]).toEqual(expected);
  });

  it.each([
    [
      'none within the total',
      [
        [100, 1],
        [200, 0],
      ],
      undefined,
    ],
    [
      'the largest idle one',
      [
        [100, 0],
        [200, 0],
        [900, 2],
      ],
      1,
    ],
    [
      'the largest one',
      [
        [100, 1],
        [900, 1],
        [500, 1],
      ],
      1,
    ],
  ] as const)('is kept within the total by ending %s', (_, processes, expected) => {
    const users = processes.map(([residentBytes, inUse]) => ({ residentBytes, inUse }));
    expect(processToEnd(users, 1000)).toBe(expected === undefined ? undefined : users[expected]);
  });
});
