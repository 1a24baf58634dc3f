import { selectRanked } from './select-ranked.ts';

/** Numbers, and the cell of each. */
export interface CellNumbers {
  readonly cells: Uint32Array;
  readonly numbers: Float64Array;
}

/** Gets the number at one of the wanted positions of a cell. */
export type GiveNumber = (cell: number, index: number, value: number) => void;

/** The counts of this many buckets fit into a processor's cache. */
const bucketsMax = 2 ** 19;
/** With this shift, there are eight buckets between a power of two and the next one. */
const shiftMin = 17;

/**
 * Finds numbers by their position among the numbers of their cell. `positionsOf` gets how many numbers a cell has, and
 * returns the wanted positions, counted from 0 in ascending order of the numbers. Changes the arrays of cells.
 *
 * Sorting the numbers of each cell would take much longer. Instead, all numbers are counted in coarse buckets, and only
 * those in a bucket with a wanted position are compared with each other.
 */
export function rankInCells(
  parts: readonly CellNumbers[],
  positionsOf: (total: number) => readonly number[],
  give: GiveNumber,
): void {
  const { counts, width } = countInBuckets(parts);
  /** For each bucket with a wanted position, the place of its next number, plus 1. */
  const next = new Uint32Array(counts.length);
  const wanted: { cell: number; index: number; start: number; end: number; position: number }[] = [];
  let room = 0;
  for (let first = 0; first < counts.length; first += width) {
    let total = 0;
    for (let bucket = first; bucket < first + width; bucket++) total += counts[bucket]!;
    if (total === 0) continue;
    for (const [index, position] of positionsOf(total).entries()) {
      let [bucket, left] = [first, position];
      while (left >= counts[bucket]!) left -= counts[bucket++]!;
      if (next[bucket] === 0) {
        next[bucket] = room + 1;
        room += counts[bucket]!;
      }
      const start = next[bucket]! - 1;
      wanted.push({ cell: first / width, index, start, end: start + counts[bucket]!, position: left });
    }
  }
  const compared = new Float64Array(room);
  for (const { cells: buckets, numbers } of parts) {
    for (let i = 0; i < buckets.length; i++) {
      const place = next[buckets[i]!]!;
      if (place === 0) continue;
      compared[place - 1] = numbers[i]!;
      next[buckets[i]!] = place + 1;
    }
  }
  for (const { cell, index, start, end, position } of wanted)
    give(cell, index, selectRanked(compared.subarray(start, end), position));
}

/** The upper half of a double, as an integer that is greater for greater doubles. */
const orderOf = (upper: number): number => upper ^ ((upper >> 31) & 0x7fffffff);

const upperHalves = ({ numbers }: CellNumbers): Int32Array =>
  new Int32Array(numbers.buffer, numbers.byteOffset, 2 * numbers.length);

/**
 * Divides the numbers of each cell into `width` buckets and counts them. The buckets of cell c are numbered from
 * c × `width`. Replaces each cell in `parts` by the bucket of its number.
 */
function countInBuckets(parts: readonly CellNumbers[]): { readonly counts: Uint32Array; readonly width: number } {
  let last = -1;
  let [least, greatest] = [0x7fffffff, -0x80000000];
  for (const part of parts) {
    const words = upperHalves(part);
    const { cells } = part;
    for (let i = 0; i < cells.length; i++) {
      const order = orderOf(words[2 * i + 1]!);
      if (cells[i]! > last) last = cells[i]!;
      if (order < least) least = order;
      if (order > greatest) greatest = order;
    }
  }
  if (last < 0) return { counts: new Uint32Array(0), width: 1 };
  const widthWith = (shift: number): number => (greatest >> shift) - (least >> shift) + 1;
  let shift = shiftMin;
  while (shift < 31 && widthWith(shift) * (last + 1) > bucketsMax) shift++;
  const [width, first] = [widthWith(shift), least >> shift];
  const counts = new Uint32Array((last + 1) * width);
  for (const part of parts) {
    const words = upperHalves(part);
    const { cells } = part;
    for (let i = 0; i < cells.length; i++) {
      const bucket = cells[i]! * width + (orderOf(words[2 * i + 1]!) >> shift) - first;
      counts[bucket]!++;
      cells[i] = bucket;
    }
  }
  return { counts, width };
}
