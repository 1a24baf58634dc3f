import type { Codes } from '@signaldb/columns';
import type { Mask } from '@signaldb/query-kit';
import { type Field, keyOfLabels, type Labels, labelOf, type Value } from '@signaldb/traceql';
import { codesOfRows } from '../pipeline/group-rows.ts';
import type { Spans } from '../spans/spans.ts';

/** The greatest number of samples in an answer, over all of its series. They take about 100 MB as JSON. */
export const samplesMax = 2 ** 21;

/** Up to this many combinations of codes, a table has the series of each. */
const combinationsMax = 2 ** 20;

/** A query would result in too many series. */
export class TooManySeriesError extends Error {
  constructor(seriesMax: number) {
    super(
      `the query results in more than ${seriesMax} series, the limit for this number of samples: group by fields with fewer values, add conditions, or choose a longer step`,
    );
  }
}

/** Numbers the series of a query by their labels. */
export class SeriesTable {
  readonly labels: Labels[] = [];
  readonly #numbers = new Map<string, number>();
  readonly #seriesMax: number;

  constructor(seriesMax: number) {
    this.#seriesMax = seriesMax;
  }

  /** @throws TooManySeriesError */
  numberOf(labels: Labels): number {
    const key = keyOfLabels(labels);
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    if (this.labels.length >= this.#seriesMax) throw new TooManySeriesError(this.#seriesMax);
    this.#numbers.set(key, this.labels.length);
    return this.labels.push(labels) - 1;
  }

  /** The series of each selected row, based on the values of some fields. */
  seriesOfRows(spans: Spans, fields: readonly Field[], mask: Mask): Uint32Array {
    const series = new Uint32Array(mask.length);
    if (fields.length === 0) return series.fill(this.numberOf([]));
    const columns = fields.map((field) => {
      const { codes = new Uint8Array(mask.length), codeMax, valueAt } = codesOfRows(spans, field, mask);
      return { name: labelOf(field), codes, count: codeMax + 1, valueAt };
    });
    const numberOf = (row: number): number =>
      this.numberOf(columns.map(({ name, codes, valueAt }): [string, Value] => [name, valueAt(codes[row]!)]));
    const combinations = columns.reduce((product, { count }) => product * count, 1);
    if (combinations > combinationsMax) numberByMap(series, columns, mask, numberOf);
    else numberByTable(series, columns, mask, numberOf, combinations);
    return series;
  }
}

/** The values of a field as codes less than `count`. */
type Columns = readonly { readonly codes: Codes; readonly count: number }[];

function numberByTable(
  series: Uint32Array,
  columns: Columns,
  mask: Mask,
  numberOf: (row: number) => number,
  combinations: number,
): void {
  // Each row first gets the number of its combination.
  for (const { codes, count } of columns)
    for (let row = 0; row < mask.length; row++) series[row] = series[row]! * count + codes[row]!;
  const known = new Int32Array(combinations).fill(-1);
  for (let row = 0; row < mask.length; row++) {
    if (mask[row] === 0) continue;
    const combination = series[row]!;
    if (known[combination] === -1) known[combination] = numberOf(row);
    series[row] = known[combination]!;
  }
}

function numberByMap(series: Uint32Array, columns: Columns, mask: Mask, numberOf: (row: number) => number): void {
  const known = new Map<number | string, number>();
  const hasNumericKeys = columns.reduce((keys, { count }) => keys * count, 1) <= Number.MAX_SAFE_INTEGER;
  for (let row = 0; row < mask.length; row++) {
    if (mask[row] === 0) continue;
    let key: number | string = 0;
    if (hasNumericKeys) for (const { codes, count } of columns) key = key * count + codes[row]!;
    else key = columns.map(({ codes }) => codes[row]).join();
    const number = known.get(key) ?? numberOf(row);
    known.set(key, number);
    series[row] = number;
  }
}
