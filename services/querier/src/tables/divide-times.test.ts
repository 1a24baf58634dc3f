import { expect, it } from '@jest/globals';
import { divideRange, divideRows } from './divide-times.ts';

const file = (rows: number, min?: bigint, max?: bigint) => ({ rows, times: { min, max } });

it.each([
  ['one file', [file(100, 0n, 99n)], {}, 4, [25n, 50n, 75n]],
  ['rows at the end of the range', [file(100, 900n, 999n)], { min: 0n, max: 1000n }, 2, [950n]],
  ['a busy time', [file(10, 0n, 99n), file(90, 100n, 189n)], {}, 2, [140n]],
  ['a part of a file', [file(100, 0n, 99n)], { min: 60n }, 2, [80n]],
  ['times before 1970', [file(100, -100n, -1n)], {}, 2, [-50n]],
  ['rows of one moment', [file(100, 5n, 5n)], {}, 3, []],
  ['no rows in the range', [file(100, 0n, 99n)], { min: 100n }, 2, []],
  ['a file without bounds', [file(100)], {}, 2, []],
])('divides %s', (_, files, range, parts, borders) => {
  expect(divideRows(files, range, () => parts)).toEqual(borders);
});

it('keeps a border at a whole hour while the range moves', () => {
  const minute = 60_000_000_000n;
  const files = [file(1e6, 0n, 20_000n * minute)];
  const bordersAt = (start: bigint) =>
    divideRows(files, { min: start * minute, max: (start + 10_080n) * minute }, () => 2);
  expect([5n, 19n, 33n].map(bordersAt)).toEqual(Array(3).fill([85n * 60n * minute]));
});

it('divides a month by its manifests, without reading them', async () => {
  const dayNs = 86_400_000_000_000n;
  const manifests = Array.from({ length: 30 }, (_, day) => ({
    ...{ path: `${day}`, fileCount: 500, rows: day < 10 ? 1_001_000 : 0, sequenceNumber: day },
    times: { min: BigInt(day) * dayNs, max: BigInt(day + 1) * dayNs - 1n },
    files: () => Promise.reject(new Error('a manifest was read')),
  }));
  const request = { tenant: 'a', signal: 'logs', start: 0n, end: 30n * dayNs, partsOf: () => 2 } as const;
  expect(await divideRange({ committedManifests: async () => manifests }, request)).toEqual([10n * dayNs]);
});
