import type { Codes } from '@signaldb/columns';
import { PairIndex } from '@signaldb/hash';
import type { LabelColumn } from './label-column.ts';

/** For each of some rows, a number below `count`. Rows with equal numbers have equal codes in all columns. */
export interface Combinations {
  readonly numbers: Codes;
  readonly count: number;
}

/**
 * Numbers the combinations of codes in some rows. The codes are the digits of a mixed-radix number, until it would exceed
 * the number of rows by far. From then on, only the combinations that occur are numbered.
 */
export function combinationsOf(all: readonly Pick<LabelColumn, 'codes' | 'count'>[], rows: Uint32Array): Combinations {
  const columns = all.filter(({ count }) => count > 0);
  const [only] = columns;
  if (only && columns.length === 1 && rows.length === only.codes.length)
    return { numbers: only.codes, count: only.count + 1 };
  const numbers = new Uint32Array(rows.length);
  let count = 1;
  for (const { codes, count: greatest } of columns) {
    const radix = greatest + 1;
    if (count * radix <= 2 * rows.length) {
      for (let i = 0; i < rows.length; i++) numbers[i] = numbers[i]! * radix + codes[rows[i]!]!;
      count *= radix;
      continue;
    }
    const pairs = new PairIndex();
    for (let i = 0; i < rows.length; i++) numbers[i] = pairs.numberOf(numbers[i]!, codes[rows[i]!]!);
    count = pairs.size;
  }
  return { numbers, count };
}
