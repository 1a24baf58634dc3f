import { expect, it } from '@jest/globals';
import type { SpanFile } from '../run/span-file.ts';
import { TenantSpans } from '../run/tenant-spans.ts';
import { smallSteps } from './step-sizes.ts';

const file = (rows: number, min: bigint, max: bigint, showsAllRows = true) =>
  ({ rows, times: { min, max }, showsAllRows }) as SpanFile;

it.each([
  ['small files', [file(60, 1n, 10n), file(40, 5n, 15n)], [1, 1, 0], []],
  ['files that are large together', [file(60, 11n, 15n), file(41, 15n, 20n)], [0, 0, 0], []],
  ['a large file in two steps', [file(101, 10n, 11n)], [0, 0, 0], [{ from: 0, to: 2 }]],
  ['a large file that ends after the steps', [file(101, 25n, 31n)], [0, 0, 0], [{ from: 2, to: 3 }]],
  ['a large file with hidden rows', [file(101, 11n, 20n, false)], [0, 0, 0], [{ from: 1, to: 2 }]],
])('bounds the spans of steps with %s', (_, files, isSmall, undecided) => {
  const found = smallSteps([new TenantSpans({ groups: [], files })], { first: 10n, stepNs: 10n, count: 3 }, 100);
  expect([[...found.isSmall], found.undecided]).toEqual([isSmall, undecided]);
});
