// Converts nested columns to levels and values (Dremel; https://parquet.apache.org/docs/file-format/nestedencoding/).
import { getBit } from '../format/bits.ts';
import type { ColumnNode } from '../format/column-tree.ts';
import type { PackedColumn } from './pack.ts';

/** The values of a leaf in some rows, in the form of a column chunk. */
export interface LeafValues {
  readonly column: PackedColumn;
  /** The number of levels, which is the number of values and nulls. */
  readonly count: number;
  /** Absent if every level is `maxDefinition`. */
  readonly definition?: Uint8Array;
  /** Absent if the leaf isn't inside a list. */
  readonly repetition?: Uint8Array;
  /** The positions in `column` of the values that aren't null, in order. */
  readonly positions: Int32Array;
}

/**
 * The state at one depth: for each level, the position of the element in its column, or -1 if it ended with a null or
 * an empty list.
 */
interface Slots {
  readonly positions: Int32Array;
  readonly definition: Uint8Array;
  readonly repetition: Uint8Array;
  /** The state one level deeper, for children that are never null. Siblings share it. */
  present?: Slots;
  /** `positions` without the elements that are -1. */
  values?: Int32Array;
}

/** Converts columns that have the same rows, in the order of `leafColumns`. */
export type Shredder = (node: ColumnNode, column: PackedColumn) => LeafValues[];

/**
 * Attributes of one kind of span are present in the same rows. So the results for such a pattern are calculated once.
 */
interface Pattern {
  readonly validity: Uint8Array;
  readonly definition: Uint8Array;
  readonly positions: Int32Array;
}
const patternsMax = 32;

export function createShredder(rows: Int32Array): Shredder {
  const patterns: Pattern[] = [];

  function flatLeaf(column: PackedColumn): LeafValues {
    const { validity } = column;
    if (!validity) return { column, count: rows.length, positions: rows };
    let pattern = patterns.find((known) => Buffer.compare(known.validity, validity) === 0);
    if (!pattern) {
      pattern = patternOf(validity, rows);
      if (patterns.length < patternsMax) patterns.push(pattern);
    }
    const { definition, positions } = pattern;
    return { column, count: rows.length, ...(positions.length < rows.length && { definition }), positions };
  }

  return (node, column) => {
    if (node.kind === 'leaf') return [flatLeaf(column)];
    const leaves: LeafValues[] = [];
    const none = new Uint8Array(rows.length);
    visit(node, column, { positions: rows, definition: none, repetition: none }, 0, 0, leaves);
    return leaves;
  };
}

function patternOf(validity: Uint8Array, rows: Int32Array): Pattern {
  const definition = new Uint8Array(rows.length);
  const positions = new Int32Array(rows.length);
  let n = 0;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const valid = (validity[row >> 3]! >> (row & 7)) & 1;
    definition[i] = valid;
    positions[n] = row; // overwritten if the row was null
    n += valid;
  }
  return { validity, definition, positions: positions.subarray(0, n) };
}

function visit(
  node: ColumnNode,
  column: PackedColumn,
  slots: Slots,
  definition: number,
  repetition: number,
  leaves: LeafValues[],
): void {
  const present = node.required ? slots : keepValid(column, slots, definition + 1);
  const own = definition + (node.required ? 0 : 1);
  if (node.kind === 'leaf') leaves.push(nestedLeaf(column, present, repetition));
  else if (node.kind === 'struct') {
    node.children.forEach((child, i) => {
      visit(child, column.children[i]!, present, own, repetition, leaves);
    });
  } else {
    const elements = expand(column, present, own + 1, repetition + 1);
    node.children.forEach((child, i) => {
      visit(child, column.children[i]!, elements, own + 1, repetition + 1, leaves);
    });
  }
}

function keepValid(column: PackedColumn, slots: Slots, level: number): Slots {
  const { validity } = column;
  if (!validity) {
    slots.present ??= { positions: slots.positions, definition: raised(slots, level), repetition: slots.repetition };
    return slots.present;
  }
  const positions = slots.positions.slice();
  const definition = slots.definition.slice();
  for (let i = 0; i < positions.length; i++) {
    if (positions[i]! < 0) continue;
    if (!getBit(validity, positions[i]!)) positions[i] = -1;
    else definition[i] = level;
  }
  return { positions, definition, repetition: slots.repetition };
}

function raised({ positions, definition }: Slots, level: number): Uint8Array {
  const levels = definition.slice();
  for (let i = 0; i < levels.length; i++) if (positions[i]! >= 0) levels[i] = level;
  return levels;
}

/** Replaces lists by their elements. A null or empty list keeps its single level. */
function expand(column: PackedColumn, slots: Slots, level: number, repetitionLevel: number): Slots {
  const offsets = column.offsets!;
  let count = 0;
  for (const at of slots.positions) count += at < 0 ? 1 : Math.max(1, offsets[at + 1]! - offsets[at]!);
  const positions = new Int32Array(count);
  const definition = new Uint8Array(count);
  const repetition = new Uint8Array(count);
  let n = 0;
  for (let i = 0; i < slots.positions.length; i++) {
    const at = slots.positions[i]!;
    const start = at < 0 ? 0 : offsets[at]!;
    const end = at < 0 ? 0 : offsets[at + 1]!;
    repetition[n] = slots.repetition[i]!;
    if (start === end) {
      positions[n] = -1;
      definition[n++] = slots.definition[i]!;
      continue;
    }
    for (let p = start; p < end; p++, n++) {
      positions[n] = p;
      definition[n] = level;
      if (p > start) repetition[n] = repetitionLevel;
    }
  }
  return { positions, definition, repetition };
}

function nestedLeaf(column: PackedColumn, slots: Slots, repetition: number): LeafValues {
  slots.values ??= withoutGaps(slots.positions);
  return {
    column,
    count: slots.positions.length,
    definition: slots.definition,
    ...(repetition > 0 && { repetition: slots.repetition }),
    positions: slots.values,
  };
}

/** The positions without those that are -1. */
function withoutGaps(positions: Int32Array): Int32Array {
  const kept = new Int32Array(positions.length);
  let n = 0;
  for (let i = 0; i < positions.length; i++) {
    kept[n] = positions[i]!; // overwritten if it was -1
    n += 1 + (positions[i]! >> 31);
  }
  return kept.slice(0, n);
}

/** A chunk with only nulls has one level per row, whatever the depth of the leaf. */
export const isAllNull = (column: PackedColumn): boolean => column.length > 0 && column.nullCount === column.length;
