// Builds the side file from which compare() reads counts instead of spans. For each row group, it counts the values of
// each attribute by time interval and by category of span.
import { openRowGroups, type RowGroup } from '@signaldb/columns';
import type { ByteReader } from '@signaldb/parquet';
import { allRows, rowsIn } from '@signaldb/query-kit';
import { QueryError } from '@signaldb/query-kit/errors';
import { labelOf } from '@signaldb/traceql';
import { pathsOfField } from '../run/paths.ts';
import { readSpans, type SpanGroup, spanGroup } from '../run/span-group.ts';
import { Spans } from '../spans/spans.ts';
import { canBeSummarized, hasTimes } from '../summary/build-summary.ts';
import { secondsOfRows } from '../summary/seconds.ts';
import { AttributeBuilder } from './attribute-builder.ts';
import {
  attributesIn,
  type BinnedRows,
  checkAttributeCount,
  countField,
  countOverflow,
  overflowPaths,
  rootFields,
  spanFields,
} from './count-attributes.ts';
import { categoriesOf, countedColumns } from './stored-counts.ts';
import { categoryCount, packCounts, type StoredAttribute, writeValueCounts } from './values-format.ts';

/** The possible lengths of intervals. Usual steps are multiples of them. */
const intervalSeconds = [1, 5, 15, 60, 300, 3600];
/** The shortest intervals are chosen that have this many spans on average. */
const spansPerIntervalMin = 1000;
/** These two limit the memory of building. The attributes in the overflow columns are counted all at once. */
const rowsMax = 262_144;
const overflowValuesMax = 262_144;
/** Larger counts aren't stored. */
const bytesPerSpanMax = 3;

const builtInFields = [...spanFields, ...rootFields];

/** Builds the counts for a Parquet file whose columns have the table's names. Throws ParquetError. */
export async function buildValueCounts(file: ByteReader): Promise<Uint8Array> {
  const groups = await openRowGroups(file);
  const packed = new Map<number, Uint8Array>();
  for (const [ordinal, rows] of groups.entries()) {
    try {
      const own = await countRowGroup(rows);
      if (own !== undefined && own.length <= bytesPerSpanMax * rows.rows) packed.set(ordinal, own);
    } catch (error) {
      // A row group with too many attributes gets no counts.
      if (!(error instanceof QueryError)) throw error;
    }
  }
  return writeValueCounts(packed);
}

async function countRowGroup(rows: RowGroup): Promise<Uint8Array | undefined> {
  const group = spanGroup('', rows);
  if (rows.rows > rowsMax || !canBeSummarized(group)) return undefined;
  const read = await readSpans(group, [...builtInFields.flatMap(pathsOfField), ...overflowPaths]);
  // These keep what is derived from them, which the empty cache doesn't.
  const spans = new Spans({ rows: read.rows, epoch: read.epoch, columns: read.columns });
  const overflowValues = overflowPaths.reduce((sum, path) => sum + (spans.columns(path)[0]?.length ?? 0), 0) / 2;
  if (!hasTimes(spans) || overflowValues > overflowValuesMax) return undefined;
  const { bins, intervals } = binsOf(spans) ?? {};
  if (bins === undefined || intervals === undefined) return undefined;
  const mask = allRows(spans.rows);
  const binCount = categoryCount * intervals.length;
  const binned = { mask, rows: rowsIn(mask), bins, firstBin: 0, binCount, weight: 1 } as const;
  const attributes = await countAttributes(group, spans, binned);
  return packCounts({ columns: countedColumns(rows), slices: intervals, attributes });
}

/** Finishes each attribute as soon as it is counted, so that one column is in memory at a time. */
async function countAttributes(group: SpanGroup, spans: Spans, binned: BinnedRows): Promise<StoredAttribute[]> {
  const attributes: StoredAttribute[] = [];
  const builders = new Map<string, AttributeBuilder>();
  const builderOf = (label: string): AttributeBuilder => {
    builders.set(label, new AttributeBuilder(binned.binCount));
    checkAttributeCount(attributes.length + builders.size);
    return builders.get(label)!;
  };
  const finish = (): void => {
    for (const [label, builder] of builders) attributes.push(builder.finish(label));
    builders.clear();
  };
  for (const field of builtInFields) countField(spans, field, binned, () => builderOf(labelOf(field)));
  finish();
  const inColumns = new Set(attributesIn(group.rows).map(labelOf));
  countOverflow(spans, binned, (label) => (inColumns.has(label) ? undefined : builderOf(label)));
  finish();
  for (const field of attributesIn(group.rows)) {
    countField(await readSpans(group, pathsOfField(field)), field, binned, () => builderOf(labelOf(field)));
    finish();
  }
  return attributes;
}

/** The bin of each span, and the first and last start in each interval. Undefined if even the longest intervals have few spans. */
function binsOf(spans: Spans) {
  const seconds = secondsOfRows(spans);
  const isNewSecond = (row: number): boolean => row === 0 || seconds[row] !== seconds[row - 1];
  const distinct = [...new Set(seconds.filter((_, row) => isNewSecond(row)))].sort((a, b) => a - b);
  const endsOf = (length: number) => [...new Set(distinct.map((second) => Math.ceil(second / length)))];
  const length = intervalSeconds.find((own) => endsOf(own).length * spansPerIntervalMin <= spans.rows);
  if (length === undefined) return undefined;
  const intervalOfEnd = new Map(endsOf(length).map((end, interval) => [end, interval]));
  const firsts = new Float64Array(intervalOfEnd.size).fill(Number.POSITIVE_INFINITY);
  const lasts = new Float64Array(intervalOfEnd.size).fill(Number.NEGATIVE_INFINITY);
  const { starts, epoch } = spans;
  const bins = categoriesOf(spans);
  for (let row = 0, interval = 0; row < bins.length; row++) {
    if (isNewSecond(row)) interval = intervalOfEnd.get(Math.ceil(seconds[row]! / length))!;
    bins[row]! += categoryCount * interval;
    firsts[interval] = Math.min(firsts[interval]!, starts[row]!);
    lasts[interval] = Math.max(lasts[interval]!, starts[row]!);
  }
  const timeOf = (ns: number): string => `${epoch + BigInt(ns)}`;
  return { bins, intervals: Array.from(firsts, (first, i) => [timeOf(first), timeOf(lasts[i]!)] as const) };
}
