// A GROUP BY of rows by group and time interval. A cell is a pair of these that has rows. Cells are ordered by group and
// then by time, so a query skips the groups that it doesn't select.
import type { Numbers } from './part.ts';

/** The arrays of a part that say which cells there are. Its other arrays have a measure for each cell. */
export type Cells = {
  /** For each group, the number of its cells. */
  readonly lengths: Numbers;
  /** For each cell, its interval minus that of the group's previous cell, or minus 0. */
  readonly distances: Numbers;
  /** For each cell, the number of its rows. */
  readonly counts: Numbers;
};

export interface RowCells {
  readonly cells: Cells;
  readonly cellOfRow: Uint32Array;
}

/** Cells are found in a matrix of all groups and intervals, which may have this many elements. */
const matrixMax = 1 << 23;

/**
 * Finds the cells of some rows. Undefined if there are too many groups and intervals.
 * @param groups for each row, a number less than `groupCount`
 * @param intervals for each row, a number from 0, such as the minutes since the first row's hour
 */
export function numberCells(groups: Uint32Array, groupCount: number, intervals: Uint32Array): RowCells | undefined {
  let width = 0;
  for (let row = 0; row < intervals.length; row++) if (intervals[row]! >= width) width = intervals[row]! + 1;
  if (groupCount * width > matrixMax) return undefined;
  const matrix = new Uint32Array(groupCount * width);
  const cellOfRow = new Uint32Array(groups.length);
  let size = 0;
  for (let row = 0; row < groups.length; row++) {
    const at = groups[row]! * width + intervals[row]!;
    cellOfRow[row] = at;
    if (matrix[at]!++ === 0) size++;
  }
  const [lengths, distances, counts] = [new Uint32Array(groupCount), new Uint32Array(size), new Uint32Array(size)];
  // From here on, the matrix has the number of each cell instead of its count.
  for (let group = 0, cell = 0; group < groupCount; group++) {
    for (let interval = 0, previous = 0, at = group * width; interval < width; interval++, at++) {
      if (matrix[at] === 0) continue;
      lengths[group]!++;
      distances[cell] = interval - previous;
      counts[cell] = matrix[at]!;
      matrix[at] = cell++;
      previous = interval;
    }
  }
  for (let row = 0; row < cellOfRow.length; row++) cellOfRow[row] = matrix[cellOfRow[row]!]!;
  return { cells: { lengths, distances, counts }, cellOfRow };
}

/** A measure: for each cell, the sum of its rows' values. */
export function sumByCell({ cells, cellOfRow }: RowCells, values: ArrayLike<number>): Float64Array {
  const sums = new Float64Array(cells.counts.length);
  for (let row = 0; row < cellOfRow.length; row++) sums[cellOfRow[row]!]! += values[row]!;
  return sums;
}
