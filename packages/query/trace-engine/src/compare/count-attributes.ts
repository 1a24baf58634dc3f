// Counts the values of attributes by step and cohort. Rows are counted by their dictionary codes, so each distinct value is
// looked up once.
import { type CodedRows, type Column, pathOf, visitCodes } from '@signaldb/columns';
import { ScratchInts } from '@signaldb/parquet/scan';
import type { Mask } from '@signaldb/query-kit';
import { QueryError } from '@signaldb/query-kit/errors';
import { type Field, type Intrinsic, labelOf } from '@signaldb/traceql';
import { visitOverflow } from '../fields/overflow.ts';
import { mainColumn } from '../fields/read-field.ts';
import { codesOfRows } from '../pipeline/group-rows.ts';
import { isUnsent } from '../spans/sources.ts';
import type { Spans } from '../spans/spans.ts';
import type { BinnedRows, ByCohort } from './binned-rows.ts';
import type { ValueCounts } from './value-counts.ts';
import { hashKeys, type KeyReader, keyReader, ValueKey } from './value-key.ts';

const at = { line: 1, column: 1 };
const intrinsicsOf = (...names: Intrinsic[]) => names.map((intrinsic): Field => ({ node: 'intrinsic', intrinsic, at }));
/** The fields that are compared besides the attributes. Those of the root need all spans of a trace. */
export const spanFields = intrinsicsOf('span:name', 'span:kind', 'span:status', 'span:statusMessage');
export const rootFields = intrinsicsOf('trace:rootName', 'trace:rootService');

const scopes = ['resource', 'span'] as const;
const attribute = (scope: (typeof scopes)[number], name: string): Field => ({ node: 'attribute', scope, name, at });

export const overflowPaths = scopes.flatMap((scope) => ['key', 'value'].map((own) => pathOf(`${scope}_overflow`, own)));

/** The attribute that a column has, if any. */
export function attributeAt(path: string): Field | undefined {
  if (path === 'service_name') return attribute('resource', 'service.name');
  const scope = scopes.find((prefix) => path.startsWith(`${prefix}.`));
  return scope && attribute(scope, path.slice(scope.length + 1));
}

const attributesMax = 10_000;

/** @throws QueryError if the number of attributes exceeds the limit */
export function checkAttributeCount(count: number): void {
  if (count <= attributesMax) return;
  const message = `the spans have more than ${attributesMax} different attributes, too many to compare: narrow the spans down, for instance to one service`;
  throw new QueryError('LIMIT', message);
}

/** The counts of an attribute in the baseline and in the selection. */
export type Cohorts = ByCohort<ValueCounts>;

const pickedCodes = new ScratchInts();
const [pairCounts, numbersOfCodes, hashesOfCodes] = [new ScratchInts(), new ScratchInts(), new ScratchInts()];

/** Counts the values of a field. `cohortsOf` is called only if the spans have a column for it, or a value. */
export function countField(spans: Spans, field: Field, binned: BinnedRows, cohortsOf: () => Cohorts): void {
  const { column, scalars, keyAt } = keyedRows(spans, field, binned.mask);
  if (column === undefined) return;
  const { few, sizes } = binned;
  const { bins } = few ?? binned;
  const codeCount = column.values.count + 1;
  const cohorts = cohortsOf();
  const hashesAll = scalars && codeCount <= 2 * bins.length && cohorts.some((one) => one.hasRareValues);
  const hashes = hashesAll ? hashesOfCodes.take(codeCount) : undefined;
  if (hashes) hashKeys(scalars!.values, hashes);
  const counter = new CodeCounter({ binned, codeCount, keyAt, hashes, cohorts });
  const width = sizes.length + 1;
  // If values repeat, the pairs of a code and a bin are counted in an array first.
  const pairs = codeCount * width <= bins.length ? pairCounts.take(codeCount * width).fill(0) : undefined;
  const add = (codes: Int32Array, from: number, rows: Int32Array | undefined): void => {
    if (pairs === undefined) counter.addRows(codes, rows, bins, from);
    else if (rows === undefined) countPairs(codes, bins, from, width, pairs);
    else countPairsAt(codes, rows, bins, from, width, pairs);
  };
  if (few) add(pickCodes(column, few.rows), 0, undefined);
  else visitCodes(column, add);
  if (pairs) counter.addPairs(pairs, width);
  counter.finish();
}

/** The codes of some rows, which ascend. The result is valid until the next call. */
function pickCodes(column: CodedRows, wanted: Int32Array): Int32Array {
  const picked = pickedCodes.take(wanted.length).fill(0);
  let next = 0;
  visitCodes(column, (codes, from, rows) => {
    next = pickInPage(codes, from, rows, wanted, next, picked);
  });
  return picked;
}

/** Begins with `wanted[next]`, and returns the position of the first row that is after the page's last code. */
function pickInPage(
  codes: Int32Array,
  from: number,
  rows: Int32Array | undefined,
  wanted: Int32Array,
  next: number,
  picked: Int32Array,
): number {
  if (codes.length === 0) return next;
  const last = from + (rows === undefined ? codes.length - 1 : rows[codes.length - 1]!);
  for (let i = 0; next < wanted.length && wanted[next]! <= last; next++) {
    const row = wanted[next]! - from;
    if (rows !== undefined) {
      while (rows[i]! < row) i++;
      if (rows[i] === row) picked[next] = codes[i]!;
    } else if (row >= 0) picked[next] = codes[row]!;
  }
  return next;
}

function keyedRows(
  spans: Spans,
  field: Field,
  mask: Mask,
): { column?: CodedRows | undefined; scalars?: Column | undefined; keyAt: KeyReader } {
  const main = field.node === 'attribute' ? mainColumn(spans, field) : undefined;
  if (main && main.exceptions === undefined)
    return { column: main.column, scalars: main.scalars, keyAt: keyReader(main) };
  const { codes, codeMax, valueAt } = codesOfRows(spans, field, mask);
  const sentValueAt = (code: number) => {
    const value = valueAt(code);
    return isUnsent(field, value) ? undefined : value;
  };
  return { column: codes && { codes, values: { count: codeMax } }, keyAt: keyReader({ valueAt: sentValueAt }) };
}

/** Adds each row to `counts`, at its code × `width` + its bin. */
function countPairs(codes: Int32Array, bins: Int32Array, from: number, width: number, counts: Int32Array): void {
  for (let i = 0; i < codes.length; i++) counts[(Math.imul(codes[i]!, width) + bins[(from + i) | 0]!) | 0]!++;
}

/** The same for a page with nulls. */
function countPairsAt(
  codes: Int32Array,
  rows: Int32Array,
  bins: Int32Array,
  from: number,
  width: number,
  counts: Int32Array,
): void {
  for (let i = 0; i < codes.length; i++) counts[(Math.imul(codes[i]!, width) + bins[(from + rows[i]!) | 0]!) | 0]!++;
}

interface CodeCounterOptions {
  readonly binned: BinnedRows;
  readonly codeCount: number;
  readonly keyAt: KeyReader;
  /** By code, if many values are rare. */
  readonly hashes: Int32Array | undefined;
  readonly cohorts: Cohorts;
}

/** Passes the counts of a column's codes on to those of the values. */
class CodeCounter {
  readonly #options: CodeCounterOptions;
  /** At twice a code plus the cohort: the number of its value, or -1. */
  readonly #numbers: Int32Array;
  /** By bin: the rows that were added, and those of them that have no value. */
  readonly #added: Int32Array;
  readonly #absent: Int32Array;

  constructor(options: CodeCounterOptions) {
    this.#options = options;
    this.#numbers = numbersOfCodes.take(2 * options.codeCount).fill(-1);
    this.#added = new Int32Array(options.binned.sizes.length);
    this.#absent = new Int32Array(options.binned.sizes.length);
  }

  addRows(codes: Int32Array, rows: Int32Array | undefined, bins: Int32Array, from: number): void {
    const { binned, hashes, cohorts } = this.#options;
    const { weights } = binned;
    const added = this.#added;
    for (let i = 0; i < codes.length; i++) {
      const bin = bins[from + (rows === undefined ? i : rows[i]!)]!;
      const code = codes[i]!;
      if (bin >= added.length || code === 0) continue;
      if (hashes !== undefined && cohorts[bin & 1]!.addIfRare(hashes[code]!, weights[bin & 1]!)) added[bin]!++;
      else this.#add(code, bin, 1);
    }
  }

  addPairs(counts: Int32Array, width: number): void {
    for (let code = 1, at = width; at < counts.length; code++, at += width)
      for (let bin = 0; bin < width - 1; bin++) if (counts[at + bin] !== 0) this.#add(code, bin, counts[at + bin]!);
  }

  /** Adds the other rows, which are null. For some fields, that is a value. */
  finish(): void {
    const { binned, cohorts } = this.#options;
    for (let bin = 0; bin < binned.sizes.length; bin++) {
      const size = binned.sizes[bin]!;
      if (size > this.#added[bin]!) this.#add(0, bin, size - this.#added[bin]!);
      if (size > this.#absent[bin]!)
        cohorts[bin & 1]!.addTotal(
          binned.firstStep + (bin >> 1),
          (size - this.#absent[bin]!) * binned.weights[bin & 1]!,
        );
    }
  }

  #add(code: number, bin: number, count: number): void {
    const { binned, keyAt, cohorts } = this.#options;
    const step = binned.firstStep + (bin >> 1);
    const at = 2 * code + (bin & 1);
    const spans = count * binned.weights[bin & 1]!;
    this.#added[bin]! += count;
    const known = this.#numbers[at]!;
    const key = known < 0 ? keyAt(code) : undefined;
    if (known >= 0) cohorts[bin & 1]!.addAgain(known, step, spans);
    else if (key === undefined) this.#absent[bin]! += count;
    else this.#numbers[at] = cohorts[bin & 1]!.add(key, step, spans);
  }
}

/** Counts the attributes in the overflow columns, except for those for whose label `cohortsOf` returns undefined. */
export function countOverflow(
  spans: Spans,
  { mask, bins, firstStep, weights }: BinnedRows,
  cohortsOf: (label: string) => Cohorts | undefined,
): void {
  const key = new ValueKey();
  for (const scope of scopes)
    visitOverflow(spans, `${scope}_overflow`, mask, (name) => {
      const cohorts = cohortsOf(labelOf(attribute(scope, name)));
      if (cohorts === undefined) return undefined;
      /** Like those of `CodeCounter`. */
      const numbers = new Map<number, number>();
      return (row, value, code) => {
        const [cohort, step] = [bins[row]! & 1, firstStep + (bins[row]! >> 1)];
        const counts = cohorts[cohort]!;
        const known = code === undefined ? -1 : (numbers.get(2 * code + cohort) ?? -1);
        const weight = weights[cohort]!;
        counts.addTotal(step, weight);
        if (known >= 0) return counts.addAgain(known, step, weight);
        const number = counts.add(key.set(value()!), step, weight);
        if (code !== undefined && number >= 0) numbers.set(2 * code + cohort, number);
      };
    });
}
