// Collects the cells of a summary or a roll-up. A cell is a group and a slot of time that have lines. Cells are ordered
// by group and then by time, so a query skips the groups that it doesn't select.

/** Converts the arrays of a part for `encodePart`. */
export const typed = <Name extends string>(arrays: Record<Name, number[]>) =>
  Object.fromEntries(Object.entries<number[]>(arrays).map(([name, all]) => [name, new Float64Array(all)])) as Record<
    Name,
    Float64Array
  >;

/** The caller adds a group to `lines` and `bytes`, and then ends it. */
export class CellWriter {
  /** The current group, by slot. */
  readonly lines: Float64Array;
  readonly bytes: Float64Array;
  /** For each group, the number of its cells. For each cell, its slot minus that of the group's previous one, and its sums. */
  readonly arrays: Record<'lengths' | 'distances' | 'counts' | 'bytes', number[]> = {
    lengths: [],
    distances: [],
    counts: [],
    bytes: [],
  };

  constructor(slots: number) {
    this.lines = new Float64Array(slots);
    this.bytes = new Float64Array(slots);
  }

  endGroup(): void {
    const { lengths, distances, counts, bytes } = this.arrays;
    const first = counts.length;
    for (let slot = 0, previous = 0; slot < this.lines.length; slot++) {
      if (this.lines[slot] === 0) continue;
      distances.push(slot - previous);
      counts.push(this.lines[slot]!);
      bytes.push(this.bytes[slot]!);
      this.lines[slot] = this.bytes[slot] = 0;
      previous = slot;
    }
    lengths.push(counts.length - first);
  }
}
