// Reads the stored counts of a row group for a query. They are binned by time interval and category of span, and a query
// by step and cohort. So they fit if each interval is within one step, and each category within one cohort.
import type { RowGroup } from '@signaldb/columns';
import { ScratchInts } from '@signaldb/parquet/scan';
import { type Compare, labelOf, planOf, statusCodes, stepOf, type TimeSteps } from '@signaldb/traceql';
import { selectSpans } from '../filter/select-spans.ts';
import { pathsOfField } from '../run/paths.ts';
import type { SpanGroup } from '../run/span-group.ts';
import { partNames } from '../run/summary-format.ts';
import type { Spans } from '../spans/spans.ts';
import { parentIdTest } from '../spans/trace-facts.ts';
import { covers, needsOf, setsFor, spansOfGroups } from '../summary/read-summary.ts';
import { attributesIn } from './count-attributes.ts';
import { binOf, type Cohort, cohorts, type ValueCounts } from './value-counts.ts';
import { otherValues } from './value-dictionary.ts';
import {
  categoryCount,
  errorFlag,
  readNumbers,
  rootFlag,
  type StoredAttribute,
  unpackCounts,
  valueOfStored,
} from './values-format.ts';

/** In place of a query's bin. */
export const notCounted = -1;

interface FetchedCounts {
  readonly packed: Uint8Array;
  /** The cohort of each category. Undefined for those that the query doesn't count. */
  readonly cohortOf: readonly (Cohort | undefined)[];
}

/** The counts of a row group, and where a query counts them. */
export interface MappedCounts extends Pick<FetchedCounts, 'cohortOf'> {
  readonly attributes: readonly StoredAttribute[];
  /** The query's bin for each stored bin. */
  readonly queryBins: Int32Array;
}

/** See `StoredCounts.columns`. */
export const countedColumns = (rows: RowGroup): string[] =>
  attributesIn(rows)
    .map((field) => `${labelOf(field)} ${rows.fieldIds?.get(pathsOfField(field)[0]!) ?? ''}`)
    .sort();

/** The category of each span. */
export function categoriesOf(spans: Spans): Uint32Array {
  const categories = new Uint32Array(spans.rows);
  const hasParent = parentIdTest(spans);
  for (let row = 0; row < categories.length; row++) if (!hasParent(row)) categories[row] = rootFlag;
  const [statuses] = spans.columns('status_code');
  if (statuses?.values.kind !== 'long') return categories;
  const { codes, values } = statuses;
  for (let row = 0; row < categories.length; row++)
    if (values.words[2 * codes[row]!] === statusCodes.error) categories[row]! |= errorFlag;
  return categories;
}

/** Whether summaries can tell if a query's conditions put each category into one cohort. */
export function mayUseStoredCounts({ pipeline, selection, within }: Compare): boolean {
  const { isOfSpanAlone, found } = planOf(pipeline);
  return isOfSpanAlone && within === undefined && needsOf([found, selection]) !== undefined;
}

/**
 * Fetches the stored counts of a row group, and evaluates the query's conditions over its summary. Undefined if it has no
 * counts, or if the conditions divide a category.
 */
export async function fetchCounts(
  group: SpanGroup,
  { pipeline, selection }: Compare,
): Promise<FetchedCounts | undefined> {
  const conditions = [planOf(pipeline).found, selection];
  const [packed, summary] = await Promise.all([group.valueCounts?.(), group.summary?.()]);
  const block = summary?.blocks.find((one) => covers(one, group.ordinal!));
  const [set] = block ? setsFor(summary!, block, needsOf(conditions)!) : [];
  if (packed === undefined || set === undefined) return undefined;
  const [groups] = (await summary!.read(partNames.groups(set), [block!])) ?? [];
  if (groups === undefined) return undefined;
  const spans = spansOfGroups(block!, set, groups);
  const [found, selected] = conditions.map((condition) => selectSpans(spans, condition));
  const known = new Map<number, Cohort | undefined>();
  for (const [row, category] of categoriesOf(spans).entries()) {
    const cohort = found![row] === 1 ? (selected![row] as Cohort) : undefined;
    if (known.has(category) && known.get(category) !== cohort) return undefined;
    known.set(category, cohort);
  }
  return { packed, cohortOf: Array.from({ length: categoryCount }, (_, category) => known.get(category)) };
}

/** Undefined if a step begins within an interval, or if the table's columns have changed since they were counted. */
export function mapToBins(
  { packed, cohortOf }: FetchedCounts,
  rows: RowGroup,
  steps: TimeSteps,
): MappedCounts | undefined {
  const { columns, slices: intervals, attributes } = unpackCounts(packed);
  const stepAt = (time: string): number => Math.max(-1, Math.min(steps.count, stepOf(steps, BigInt(time))));
  if (intervals.some(([from, to]) => stepAt(from) !== stepAt(to))) return undefined;
  if (columns.join('\0') !== countedColumns(rows).join('\0')) return undefined;
  const queryBins = intervals.flatMap(([from]) => {
    const step = stepAt(from);
    const isCounted = step >= 0 && step < steps.count;
    return cohortOf.map((cohort) => (isCounted && cohort !== undefined ? binOf(step, cohort) : notCounted));
  });
  return { attributes, cohortOf, queryBins: Int32Array.from(queryBins) };
}

const scratch = new ScratchInts();

/** Adds the counts of an attribute. `countsOf` is called only if any of them belongs to the query. */
export function addStored(
  { values, everywhere, lacking, counts: encoded }: StoredAttribute,
  { cohortOf, queryBins }: MappedCounts,
  countsOf: () => ValueCounts,
): void {
  const numbers = scratch.take(encoded.length);
  const end = readNumbers(Buffer.from(encoded, 'latin1'), numbers, 0);
  let counts: ValueCounts | undefined;
  // The first list is that of the omitted values.
  for (let at = 0, index = -1; at < end; index++) {
    let value = index < 0 ? otherValues : undefined;
    for (let entries = numbers[at++]!, storedBin = 0; entries > 0; entries--) {
      storedBin += numbers[at++]!;
      const count = numbers[at++]!;
      if (queryBins[storedBin] === notCounted) continue;
      counts ??= countsOf();
      value ??= counts.values.numberOf(valueOfStored(values[index]!));
      counts.add(value, queryBins[storedBin]!, count);
    }
  }
  for (const cohort of cohorts) {
    const omittedMax = lacking.reduce((sum, count, category) => (cohortOf[category] === cohort ? sum + count : sum), 0);
    if (omittedMax > 0) counts?.noteOmitted(cohort, omittedMax, values.slice(0, everywhere).map(valueOfStored));
  }
}
