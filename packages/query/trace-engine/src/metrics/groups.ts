// The groups of `by()`: spans with equal values of its fields. Rows are grouped by the dictionary codes of these values,
// so labels are built once for each combination of codes, not for each row.
import type { Codes } from '@signaldb/columns';
import { PairIndex } from '@signaldb/hash';
import type { Mask } from '@signaldb/query-kit';
import { SeriesTable } from '@signaldb/query-kit/series';
import { type Field, keyOf, type Labels, labelOf } from '@signaldb/traceql';
import { codesOfRows } from '../pipeline/group-rows.ts';
import type { Spans } from '../spans/spans.ts';

/** Up to this many combinations of codes, an array has room for all of them. With more, those that occur are hashed. */
const combinationsMax = 2 ** 20;

/** An aggregation has exceeded its limits. The engine then aggregates fewer groups, so users never see it. */
export class TooManySeriesError extends Error {}

export function undefinedIfTooMany(error: unknown): undefined {
  if (!(error instanceof TooManySeriesError)) throw error;
}

/** Numbers groups from 0. */
export class Groups {
  readonly #table = new SeriesTable<Labels>();
  readonly #fields: readonly Field[];
  readonly #groupsMax: number;

  constructor(fields: readonly Field[], groupsMax = Number.POSITIVE_INFINITY) {
    this.#fields = fields;
    this.#groupsMax = groupsMax;
  }

  /** The labels of each group. */
  get labels(): readonly Labels[] {
    return this.#table.labels;
  }

  /** @throws TooManySeriesError */
  numberOf(labels: Labels): number {
    const key = [labels.map(([, value]) => keyOf(value)).join()];
    const known = this.#table.find(key);
    if (known >= 0) return known;
    if (this.labels.length >= this.#groupsMax) throw new TooManySeriesError();
    return this.#table.add(key, labels);
  }

  /** The group of each row. It is valid for selected rows only. @throws TooManySeriesError */
  ofRows(spans: Spans, mask: Mask): Uint32Array {
    const groups = new Uint32Array(mask.length);
    if (this.#fields.length === 0) return groups.fill(this.numberOf([]));
    const columns = this.#fields.map((field) => {
      const { codes = new Uint8Array(mask.length), codeMax, valueAt } = codesOfRows(spans, field, mask);
      return { name: labelOf(field), codes, count: codeMax + 1, valueAt };
    });
    // Each row first gets the number of its combination of codes, which is then replaced by its group.
    const combinations = columns.reduce((count, column) => addColumn(groups, count, column, mask), 1);
    const known = new Int32Array(combinations).fill(-1);
    const labelsOf = (row: number): Labels => columns.map(({ name, codes, valueAt }) => [name, valueAt(codes[row]!)]);
    for (let row = 0; row < mask.length; row++) {
      if (mask[row] === 0) continue;
      const combination = groups[row]!;
      if (known[combination] === -1) known[combination] = this.numberOf(labelsOf(row));
      groups[row] = known[combination]!;
    }
    return groups;
  }
}

/** Extends the combination of each row by its code in a column. Returns the new number of combinations. */
function addColumn(
  ofRows: Uint32Array,
  combinations: number,
  { codes, count }: { readonly codes: Codes; readonly count: number },
  mask: Mask,
): number {
  if (combinations * count <= combinationsMax) {
    for (let row = 0; row < mask.length; row++) ofRows[row] = ofRows[row]! * count + codes[row]!;
    return combinations * count;
  }
  const pairs = new PairIndex();
  for (let row = 0; row < mask.length; row++)
    if (mask[row] === 1) ofRows[row] = pairs.numberOf(ofRows[row]!, codes[row]!);
  return pairs.size;
}
