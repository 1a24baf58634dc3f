import type { Column } from '@signaldb/columns';
import { HashIndex } from '@signaldb/hash';

/** The different lists in a column, numbered from 1. */
export interface DistinctLists {
  /** For each row, the number of its list; 0 if it has no elements. */
  readonly numbers: Uint32Array;
  /** For each list, the first row that has it. */
  readonly rows: Uint32Array;
}

/**
 * Finds the rows of a column that have the same elements. Lists with equal elements get several numbers if the elements
 * have several codes.
 */
export function distinctLists({ lists, codes }: Column): DistinctLists {
  const offsets = lists.reduce((outer, inner) => outer.map((at) => inner[at]!));
  const numbers = new Uint32Array(offsets.length - 1);
  const rows = [0];
  const index = new HashIndex();
  for (let row = 0; row < numbers.length; row++) {
    if (offsets[row] === offsets[row + 1]) continue;
    const hash = hashOf(row);
    let list = index.find(hash);
    while (list >= 0 && !isSame(rows[list + 1]!, row)) list = index.findNext(list);
    if (list < 0) {
      list = index.add(hash);
      rows.push(row);
    }
    numbers[row] = list + 1;
  }
  return { numbers, rows: Uint32Array.from(rows) };

  function hashOf(row: number): number {
    let hash = 0;
    for (let i = offsets[row]!; i < offsets[row + 1]!; i++)
      hash = Math.imul(hash ^ codes[i]!, 0x9e3779b1) ^ (hash >>> 15);
    return hash;
  }

  function isSame(a: number, b: number): boolean {
    const [startA, startB, length] = [offsets[a]!, offsets[b]!, offsets[b + 1]! - offsets[b]!];
    if (offsets[a + 1]! - startA !== length) return false;
    for (let i = 0; i < length; i++) if (codes[startA + i] !== codes[startB + i]) return false;
    return true;
  }
}
