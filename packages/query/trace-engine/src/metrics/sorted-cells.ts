import type { CellNumbers } from './rank-in-cells.ts';

/** The numbers of cells in ascending order. Those of a cell are from `starts[cell]` to `starts[cell + 1]`, exclusive. */
export interface SortedCells {
  readonly starts: Uint32Array;
  readonly numbers: Float64Array;
}

export function sortCells(parts: readonly CellNumbers[]): SortedCells {
  let last = -1;
  for (const { cells } of parts) for (let i = 0; i < cells.length; i++) if (cells[i]! > last) last = cells[i]!;
  const starts = new Uint32Array(last + 2);
  for (const { cells } of parts) for (let i = 0; i < cells.length; i++) starts[cells[i]! + 1]!++;
  for (let cell = 0; cell <= last; cell++) starts[cell + 1]! += starts[cell]!;
  const numbers = new Float64Array(starts[last + 1]!);
  const next = starts.slice();
  for (const part of parts)
    for (let i = 0; i < part.cells.length; i++) numbers[next[part.cells[i]!]!++] = part.numbers[i]!;
  for (let cell = 0; cell <= last; cell++) numbers.subarray(starts[cell], starts[cell + 1]).sort();
  return { starts, numbers };
}

/** Copies the numbers of some cells. `newCells` has the new number of each cell, or -1 for those to leave out. */
export function numbersIn({ starts, numbers }: SortedCells, newCells: Int32Array): CellNumbers {
  const found = { cells: new Uint32Array(numbers.length), numbers: new Float64Array(numbers.length) };
  let count = 0;
  for (let cell = 0; cell < starts.length - 1; cell++) {
    if (newCells[cell]! < 0) continue;
    for (let i = starts[cell]!; i < starts[cell + 1]!; i++) {
      found.cells[count] = newCells[cell]!;
      found.numbers[count++] = numbers[i]!;
    }
  }
  return { cells: found.cells.subarray(0, count), numbers: found.numbers.subarray(0, count) };
}

/** Joins sorted lists with `length` numbers in total. For many short lists this takes less time than `rankedIn`. */
export function joinSorted(lists: readonly Float64Array[], length: number): Float64Array {
  const all = new Float64Array(length);
  let next = 0;
  for (const list of lists) {
    all.set(list, next);
    next += list.length;
  }
  return all.sort();
}

/**
 * Finds the number of a rank, counted from 1, among the numbers of several sorted lists. In each round, the first numbers
 * of one list are left out, because none of them can have a higher rank.
 */
export function rankedIn(lists: readonly Float64Array[], rank: number): number {
  if (lists.length === 1) return lists[0]![rank - 1]!;
  const starts = new Uint32Array(lists.length);
  for (let left = rank; ; ) {
    const step = Math.max(1, Math.floor(left / lists.length));
    let [list, least] = [-1, Number.POSITIVE_INFINITY];
    for (let i = 0; i < lists.length; i++) {
      const number = lists[i]![starts[i]! + step - 1];
      if (number !== undefined && (list < 0 || number < least)) [list, least] = [i, number];
    }
    if (left === 1) return least;
    starts[list]! += step;
    left -= step;
  }
}
