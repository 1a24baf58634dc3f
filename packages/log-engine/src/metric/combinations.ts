import type { Codes } from '@signaldb/columns';
import type { LabelColumn } from '../labels/index.ts';
import type { Rows } from '../select/rows.ts';

/** Numbers up to this one index an array. Greater ones are renumbered. */
const directMax = 1 << 18;

/**
 * Gives each of the rows a number below `count`, so that rows with equal numbers have equal codes in all columns.
 * Undefined if there are almost as many combinations as rows.
 */
export function combinationsOf(all: readonly LabelColumn[], rows: Rows): { numbers: Codes; count: number } | undefined {
  const columns = all.filter(({ count }) => count > 0);
  const [only] = columns;
  if (only && columns.length === 1 && rows.length === only.codes.length)
    return { numbers: only.codes, count: only.count + 1 };
  const numbers = new Uint32Array(rows.length);
  let count = 1;
  for (const { codes, count: greatest } of columns) {
    const base = greatest + 1;
    if (count * base <= directMax) {
      for (let i = 0; i < rows.length; i++) numbers[i] = numbers[i]! * base + codes[rows[i]!]!;
      count *= base;
      continue;
    }
    const known = new Map<number, number>();
    for (let i = 0; i < rows.length; i++) {
      const pair = numbers[i]! * base + codes[rows[i]!]!;
      if (!known.has(pair)) known.set(pair, known.size);
      numbers[i] = known.get(pair)!;
    }
    count = known.size;
    if (count > rows.length / 2) return undefined;
  }
  return { numbers, count };
}
