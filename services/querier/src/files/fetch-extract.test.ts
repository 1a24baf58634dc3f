import { expect, it } from '@jest/globals';
import { planReads } from './fetch-extract.ts';

it.each<[name: string, ranges: string, footerBytes: number, reads: string]>([
  ['joins neighbours', '0-10 10-20', 0, '0-20'],
  ['reads the smallest gaps, until the bytes have doubled', '0-10 35-45 55-65', 0, '0-10 35-65'],
  ['reads all gaps if the footer is larger', '0-10 35-45 55-65', 35, '0-65'],
  ['divides a large range', '0-1500000', 0, '0-1048576 1048576-1500000'],
  ['keeps the order of chunks that a file has in another one', '10-20 0-10', 100, '10-20 0-10'],
])('%s', (_, ranges, footerBytes, reads) => {
  const parsed = [...ranges.matchAll(/(\d+)-(\d+)/g)].map(([, start, end]) => ({
    start: Number(start),
    end: Number(end),
  }));
  expect(
    planReads(parsed, footerBytes)
      .map((parts) => `${parts[0]!.start}-${parts.at(-1)!.end}`)
      .join(' '),
  ).toBe(reads);
});
