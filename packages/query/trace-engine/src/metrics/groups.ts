// The groups of `by()`: spans with equal values of its fields. Rows are grouped by the dictionary codes of these values,
// so labels are built once for each combination of codes, not for each row.
import type { Codes } from '@signaldb/columns';
import { PairIndex } from '@signaldb/hash';
import type { Mask } from '@signaldb/query-kit';
import { type Field, keyOf, type Labels, labelOf, type Value } from '@signaldb/traceql';
import { codesOfRows } from '../pipeline/group-rows.ts';
import type { Spans } from '../spans/spans.ts';
import { scratchOf } from './scratch.ts';
import type { SteppedRows } from './steps-of-rows.ts';

/** Up to this many combinations of codes, an array has room for all of them. With more, those that occur are hashed. */
const combinationsMax = 2 ** 20;

const [takeGroups, takeKnown] = [scratchOf(Uint32Array), scratchOf(Int32Array)];
const takeFirsts = scratchOf(Uint32Array);

interface GroupedColumn {
  readonly name: string;
  readonly codes: Codes;
  /** The greatest code plus 1. */
  readonly count: number;
  readonly valueAt: (code: number) => Value;
}

/** Rows with their groups, and how many rows each stands for. Default: one. */
interface Tally extends SteppedRows {
  readonly groups: Uint32Array;
  readonly counts: Uint32Array | undefined;
}

/** An aggregation has exceeded its limits. The engine then aggregates fewer groups, so users never see it. */
export class TooManySeriesError extends Error {}

export function undefinedIfTooMany(error: unknown): undefined {
  if (!(error instanceof TooManySeriesError)) throw error;
}

const keyPartOf = (value: Value): string => (value === undefined ? ',' : `${keyOf(value)},`);

/** Numbers groups from 0. */
export class Groups {
  readonly #labels: Labels[] = [];
  /** The number of each group. The map's key joins the keys of the labels' values, each followed by a comma. */
  readonly #numbers = new Map<string, number>();
  readonly #fields: readonly Field[];
  readonly #groupsMax: number;

  constructor(fields: readonly Field[], groupsMax = Number.POSITIVE_INFINITY) {
    this.#fields = fields;
    this.#groupsMax = groupsMax;
  }

  /** The labels of each group. */
  get labels(): readonly Labels[] {
    return this.#labels;
  }

  /** @throws TooManySeriesError */
  numberOf(labels: Labels): number {
    const key = labels.map(([, value]) => keyPartOf(value)).join('');
    return this.#numbers.get(key) ?? this.#add(key, labels);
  }

  #add(key: string, labels: Labels): number {
    if (this.#labels.length >= this.#groupsMax) throw new TooManySeriesError();
    this.#numbers.set(key, this.#labels.length);
    return this.#labels.push(labels) - 1;
  }

  /** The group of each of `rows`, which are in the mask. The result is valid until the next call. @throws TooManySeriesError */
  ofRows(spans: Spans, mask: Mask, rows: Uint32Array): Uint32Array {
    return this.#ofRows(this.#columnsOf(spans, mask), rows);
  }

  /**
   * Counts the rows of each step and combination of codes, and keeps only the first of them. If there may be nearly as
   * many combinations as rows, all rows are kept. The result is valid until the next call. @throws TooManySeriesError
   */
  tally(spans: Spans, mask: Mask, { rows, steps }: SteppedRows, stepCount: number): Tally {
    const columns = this.#columnsOf(spans, mask);
    const combinations = columns.reduce((product, { count }) => product * count, stepCount);
    if (combinations > rows.length) return { rows, steps, groups: this.#ofRows(columns, rows), counts: undefined };
    const keys = takeGroups(rows.length);
    keys.set(steps);
    columns.reduce((count, column) => addColumn(keys, count, column, rows), stepCount);
    const byKey = takeKnown(combinations).fill(0);
    const room = takeFirsts(combinations);
    const firsts = room.subarray(0, countKeys(keys, byKey, room));
    const counts = firsts.map((i) => byKey[keys[i]!]!);
    const kept = firsts.map((i) => rows[i]!);
    return { rows: kept, steps: firsts.map((i) => steps[i]!), groups: this.#ofRows(columns, kept), counts };
  }

  #columnsOf(spans: Spans, mask: Mask): GroupedColumn[] {
    return this.#fields.map((field) => {
      const { codes = new Uint8Array(mask.length), codeMax, valueAt } = codesOfRows(spans, field, mask);
      return { name: labelOf(field), codes, count: codeMax + 1, valueAt };
    });
  }

  #ofRows(columns: readonly GroupedColumn[], rows: Uint32Array): Uint32Array {
    const groups = takeGroups(rows.length);
    if (this.#fields.length === 0) return groups.fill(this.numberOf([]));
    // Each row first gets the number of its combination of codes, which is then replaced by its group.
    groups.fill(0);
    const combinations = columns.reduce((count, column) => addColumn(groups, count, column, rows), 1);
    const known = takeKnown(combinations).fill(-1);
    const keyParts = columns.map((): string[] => []);
    const labelsAt = (row: number): Labels => columns.map(({ name, codes, valueAt }) => [name, valueAt(codes[row]!)]);
    for (let i = replaceKnown(groups, known, 0); i < rows.length; i = replaceKnown(groups, known, i)) {
      let key = '';
      for (let at = 0; at < columns.length; at++) {
        const code = columns[at]!.codes[rows[i]!]!;
        keyParts[at]![code] ??= keyPartOf(columns[at]!.valueAt(code));
        key += keyParts[at]![code];
      }
      known[groups[i]!] = this.#numbers.get(key) ?? this.#add(key, labelsAt(rows[i]!));
    }
    return groups;
  }
}

/** Counts each key, and writes the positions at which keys first occur. Returns the number of different keys. */
function countKeys(keys: Uint32Array, counts: Int32Array, firsts: Uint32Array): number {
  let size = 0;
  for (let i = 0; i < keys.length; i++) if (counts[keys[i]!]!++ === 0) firsts[size++] = i;
  return size;
}

/** Replaces combinations by their groups, beginning at `from`. Returns the position of the first one that has none yet. */
function replaceKnown(groups: Uint32Array, known: Int32Array, from: number): number {
  let i = from;
  for (; i < groups.length && known[groups[i]!]! >= 0; i++) groups[i] = known[groups[i]!]!;
  return i;
}

/** Extends the combination of each row by its code in a column. Returns the new number of combinations. */
function addColumn(
  ofRows: Uint32Array,
  combinations: number,
  { codes, count }: GroupedColumn,
  rows: Uint32Array,
): number {
  if (count === 1) return combinations;
  if (combinations * count < combinationsMax) {
    for (let i = 0; i < rows.length; i++) ofRows[i] = Math.imul(ofRows[i]!, count) + codes[rows[i]!]!;
    return combinations * count;
  }
  const pairs = new PairIndex();
  for (let i = 0; i < rows.length; i++) ofRows[i] = pairs.numberOf(ofRows[i]!, codes[rows[i]!]!);
  return pairs.size;
}
