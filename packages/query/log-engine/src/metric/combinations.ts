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

/** A run of rows in one segment is counted at once if it has this many rows for each combination. */
const rowsPerCombination = 4;

/**
 * Counts the rows from `from` on that are in the same segment, by their combination. Returns the end of these rows, or
 * `from` if they are too few to gain from it. `isOneRun` says that all rows are in one segment.
 */
export function countRun(
  numbers: Codes,
  segments: Int16Array,
  from: number,
  counts: Uint32Array,
  isOneRun: boolean,
): number {
  const segment = segments[from];
  const enough = from + rowsPerCombination * counts.length;
  // The probes only save time. The loop below finds the true end.
  if (segments[enough] !== segment || segments[from + 1] !== segment) return from;
  counts.fill(0);
  let to = from;
  if (isOneRun) for (; to < segments.length; to++) counts[numbers[to]!]!++;
  for (; to < segments.length && segments[to] === segment; to++) counts[numbers[to]!]!++;
  return to;
}
