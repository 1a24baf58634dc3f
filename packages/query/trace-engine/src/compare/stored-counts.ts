// Decides whether the stored counts of a row group answer a comparison, and adds them.
import type { RowGroup } from '@signaldb/columns';
import { ScratchInts } from '@signaldb/parquet/scan';
import { type Compare, labelOf, planOf, statusCodes, type TimeSteps } from '@signaldb/traceql';
import { selectSpans } from '../filter/select-spans.ts';
import { isOfClass, needsNames } from '../metrics/use-summaries.ts';
import { pathsOfExpression, pathsOfField } from '../run/paths.ts';
import { readSpans, type SpanGroup, spanGroup } from '../run/span-group.ts';
import { hasValue } from '../spans/span-links.ts';
import type { Spans } from '../spans/spans.ts';
import { readNumbers } from '../summary/format.ts';
import { attributesIn, sideOf } from './count-attributes.ts';
import { others, type Side, sides, type ValueCounts } from './value-counts.ts';
import { classCount, type StoredAttribute, unpackCounts, valueOfStored } from './values-format.ts';

/** The counts of a row group, and where a query counts their cells. */
export interface StoredCells {
  readonly attributes: readonly StoredAttribute[];
  /** Undefined for a class whose spans aren't compared. */
  readonly sideOfClass: readonly (Side | undefined)[];
  /** For each cell, twice its step, plus 1 if it is in the selection. -1 if it isn't counted. */
  readonly targets: Int32Array;
}

/** See `StoredCounts.columns`. */
export const countedColumns = (rows: RowGroup): string[] =>
  attributesIn(rows)
    .map((field) => `${labelOf(field)} ${rows.fieldIds?.get(pathsOfField(field)[0]!) ?? ''}`)
    .sort();

/** The class of each span, see `classCount`. */
export function classesOf(spans: Spans): Uint8Array {
  const classes = new Uint8Array(spans.rows);
  const [[parents], [statuses]] = [spans.columns('parent_span_id'), spans.columns('status_code')];
  const hasParent = parents ? hasValue(parents) : () => false;
  for (let row = 0; row < classes.length; row++) classes[row] = hasParent(row) ? 0 : 2;
  if (statuses?.values.kind !== 'long') return classes;
  const { codes, values } = statuses;
  for (let row = 0; row < classes.length; row++)
    if (values.words[2 * codes[row]!] === statusCodes.error) classes[row]!++;
  return classes;
}

/** Whether stored counts can answer a comparison, if the spans of each class turn out to be on the same side. */
export function mayUseStoredCounts({ pipeline, selection, within }: Compare): boolean {
  const { isPerSpan, found, facts } = planOf(pipeline);
  return isPerSpan && facts.size === 0 && within === undefined && isOfClass(found) && isOfClass(selection);
}

/**
 * Fetches a group's stored counts, and finds out from its summary whether each class of spans is in the selection or in
 * the baseline. Undefined if the group has no counts, or if the query's conditions divide a class.
 */
export async function fetchCounts(group: SpanGroup, { pipeline, selection }: Compare, signal?: AbortSignal) {
  const conditions = [planOf(pipeline).found, selection];
  const [packed, { name, duration } = {}] = await Promise.all([group.valueCounts?.(), group.examples?.()]);
  const rows = needsNames(conditions) ? name : (name ?? duration);
  if (packed === undefined || rows === undefined) return undefined;
  const paths = ['parent_span_id', 'status_code', ...conditions.flatMap(pathsOfExpression)];
  const examples = await readSpans(spanGroup('', rows), paths, signal);
  const [found, selected] = conditions.map((condition) => selectSpans(examples, condition));
  const sideOfClass = new Map<number, Side | undefined>();
  for (const [row, own] of classesOf(examples).entries()) {
    const side = found![row] === 0 ? undefined : selected![row] === 1 ? 'selection' : 'baseline';
    if (sideOfClass.has(own) && sideOfClass.get(own) !== side) return undefined;
    sideOfClass.set(own, side);
  }
  return { packed, sideOfClass: Array.from({ length: classCount }, (_, own) => sideOfClass.get(own)) };
}

/**
 * Unpacks stored counts and assigns their slices of time to the query's steps. Undefined if a step begins within a slice,
 * or the group's columns have changed since they were counted.
 */
export function storedCells(
  { packed, sideOfClass }: NonNullable<Awaited<ReturnType<typeof fetchCounts>>>,
  rows: RowGroup,
  { first, stepNs, count }: TimeSteps,
): StoredCells | undefined {
  const { columns, slices, attributes } = unpackCounts(packed);
  const stepOf = (time: string): number => {
    const after = BigInt(time) - first;
    return Math.max(-1, Math.min(count, Number(after / stepNs + (after % stepNs > 0n ? 1n : 0n))));
  };
  if (slices.some(([from, to]) => stepOf(from) !== stepOf(to))) return undefined;
  if (columns.join('\0') !== countedColumns(rows).join('\0')) return undefined;
  const steps = slices.map(([from]) => stepOf(from));
  const targets = Int32Array.from({ length: slices.length * classCount }, (_, cell) => {
    const [step, side] = [steps[Math.floor(cell / classCount)]!, sideOfClass[cell % classCount]];
    return side === undefined || step < 0 || step >= count ? -1 : 2 * step + (side === 'selection' ? 1 : 0);
  });
  return { attributes, sideOfClass, targets };
}

const scratch = new ScratchInts();

/** Adds the counts of an attribute. `countsOf` is called if any of them belongs to the query. */
export function addStored(
  { values, everywhere, lacking, counts: text }: StoredAttribute,
  { sideOfClass, targets }: StoredCells,
  countsOf: () => ValueCounts,
): void {
  const numbers = scratch.take(text.length);
  const end = readNumbers(Buffer.from(text, 'latin1'), numbers, 0);
  let counts: ValueCounts | undefined;
  for (let at = 0, place = -1; at < end; place++) {
    const next = at + 1 + 2 * numbers[at]!;
    const found = addUp(numbers, at + 1, next, targets);
    at = next;
    if (found === 0) continue;
    counts ??= countsOf();
    const value = place < 0 ? others : counts.numberOf(valueOfStored(values[place]!));
    for (let i = next - 2 * found; i < next; i += 2)
      counts.add(sideOf(numbers[i]!), value, numbers[i]! >> 1, numbers[i + 1]!);
  }
  for (const side of sides) {
    const most = lacking.reduce((sum, own, i) => sum + (sideOfClass[i] === side ? own : 0), 0);
    if (most > 0) counts?.noteLacking(side, most, values.slice(0, everywhere).map(valueOfStored));
  }
}

/**
 * Replaces the pairs of a cell's distance and its count by pairs of a target and its count, which end at `to`. Returns their
 * number. Most neighbouring slices are in the same step, so there are far fewer.
 */
function addUp(numbers: Int32Array, from: number, to: number, targets: Int32Array): number {
  let cell = 0;
  for (let at = from; at < to; at += 2) cell += numbers[at]!;
  let first = to;
  for (let at = to - 2; at >= from; at -= 2) {
    const [target, count] = [targets[cell]!, numbers[at + 1]!];
    cell -= numbers[at]!;
    if (target < 0) continue;
    // The pair before the last may be the same side's.
    if (first < to && numbers[first] === target) numbers[first + 1]! += count;
    else if (first + 2 < to && numbers[first + 2] === target) numbers[first + 3]! += count;
    else {
      first -= 2;
      numbers[first] = target;
      numbers[first + 1] = count;
    }
  }
  return (to - first) / 2;
}
