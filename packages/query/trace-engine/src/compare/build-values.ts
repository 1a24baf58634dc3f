// Builds the counts of the values in a file of spans, from which compare() answers.

import { ColumnCache, openRowGroups, type RowGroup } from '@signaldb/columns';
import type { ByteReader } from '@signaldb/parquet';
import { allRows, rowsIn } from '@signaldb/query-kit';
import { QueryError } from '@signaldb/query-kit/errors';
import { labelOf } from '@signaldb/traceql';
import { pathsOfField } from '../run/paths.ts';
import { readSpans, type SpanGroup, spanGroup } from '../run/span-group.ts';
import { Spans } from '../spans/spans.ts';
import { canBeSummarized, isUsual, secondsOfRows } from '../summary/build-summary.ts';
import { CellCounts } from './cell-counts.ts';
import {
  attributesIn,
  type CountedRows,
  countField,
  countOverflow,
  expectRoomBeside,
  ofRoots,
  ofSpans,
  overflowPaths,
} from './count-attributes.ts';
import { classesOf, countedColumns } from './stored-counts.ts';
import { classCount, packCounts, type StoredAttribute, writeValueCounts } from './values-format.ts';

/** The lengths of slices in seconds. Usual steps are multiples of them. */
const sliceSeconds = [1, 5, 15, 60, 300, 3600];
/** The shortest slices are chosen that have this many spans on average. */
const spansPerSliceMin = 1000;
/** These limit the memory of building. The attributes in the overflow columns are counted all at once. */
const [rowsMax, overflowValuesMax] = [262_144, 262_144];
/** Larger counts aren't stored. */
const bytesPerSpanMax = 3;

/** Builds the counts for a Parquet file whose columns have the table's names. Throws ParquetError. */
export async function buildValueCounts(file: ByteReader): Promise<Uint8Array> {
  const groups = await openRowGroups(file, { cache: new ColumnCache({ bytesMax: 1 }), key: '' });
  const packed = new Map<number, Uint8Array>();
  for (const [ordinal, rows] of groups.entries()) {
    try {
      const own = await countGroup(rows);
      if (own !== undefined && own.length <= bytesPerSpanMax * rows.rows) packed.set(ordinal, own);
    } catch (error) {
      if (!(error instanceof QueryError)) throw error;
    }
  }
  return writeValueCounts(packed);
}

async function countGroup(rows: RowGroup): Promise<Uint8Array | undefined> {
  const group = spanGroup('', rows);
  if (rows.rows > rowsMax || !canBeSummarized(group)) return undefined;
  const read = await readSpans(group, [...[...ofSpans, ...ofRoots].flatMap(pathsOfField), ...overflowPaths]);
  // These keep what is derived from them, which the empty cache doesn't.
  const spans = new Spans({ rows: read.rows, epoch: read.epoch, columns: read.columns });
  const inOverflow = overflowPaths.reduce((sum, path) => sum + (spans.columns(path)[0]?.length ?? 0), 0) / 2;
  const sliced = isUsual(spans) && inOverflow <= overflowValuesMax ? slicesOf(spans) : undefined;
  if (sliced === undefined) return undefined;
  const { slices, cells } = sliced;
  const mask = allRows(spans.rows);
  const counted: CountedRows = {
    mask,
    rows: rowsIn(mask),
    cells,
    width: classCount * slices.length,
    first: 0,
    weight: 1,
  };
  return packCounts({
    columns: countedColumns(rows),
    slices,
    attributes: await countAttributes(group, spans, counted),
  });
}

async function countAttributes(group: SpanGroup, spans: Spans, counted: CountedRows): Promise<StoredAttribute[]> {
  const columns = new Set(attributesIn(group.rows).map(labelOf));
  const attributes: StoredAttribute[] = [];
  const open = new Map<string, CellCounts>();
  const countsOf = (label: string): CellCounts => {
    expectRoomBeside(attributes.length + open.size);
    open.set(label, new CellCounts(counted.width));
    return open.get(label)!;
  };
  const store = (): void => {
    for (const [label, counts] of open) attributes.push(counts.stored(label));
    open.clear();
  };
  for (const field of [...ofSpans, ...ofRoots]) countField(spans, field, counted, () => countsOf(labelOf(field)));
  store();
  countOverflow(spans, counted, (label) => (columns.has(label) ? undefined : countsOf(label)));
  // One column is in memory at a time.
  for (const field of attributesIn(group.rows)) {
    store();
    countField(await readSpans(group, pathsOfField(field)), field, counted, () => countsOf(labelOf(field)));
  }
  store();
  return attributes;
}

/** The cell of each span, and the first and last start in each slice. Undefined if even the longest slices have few spans. */
function slicesOf(spans: Spans) {
  const seconds = secondsOfRows(spans);
  const distinct = [...new Set(seconds.filter((second, row) => row === 0 || second !== seconds[row - 1]))].sort(
    (a, b) => a - b,
  );
  const endsOf = (length: number) => [...new Set(distinct.map((second) => Math.ceil(second / length)))];
  const length = sliceSeconds.find((own) => endsOf(own).length * spansPerSliceMin <= spans.rows);
  if (length === undefined) return undefined;
  const numbers = new Map(endsOf(length).map((end, number) => [end, number]));
  const firsts = new Float64Array(numbers.size).fill(Number.POSITIVE_INFINITY);
  const lasts = new Float64Array(numbers.size).fill(Number.NEGATIVE_INFINITY);
  const { starts, epoch } = spans;
  const cells = new Uint32Array(classesOf(spans));
  for (let row = 0, slice = 0; row < cells.length; row++) {
    if (row === 0 || seconds[row] !== seconds[row - 1]) slice = numbers.get(Math.ceil(seconds[row]! / length))!;
    cells[row]! += classCount * slice;
    firsts[slice] = Math.min(firsts[slice]!, starts[row]!);
    lasts[slice] = Math.max(lasts[slice]!, starts[row]!);
  }
  const timeOf = (ns: number): string => `${epoch + BigInt(ns)}`;
  return { cells, slices: Array.from(firsts, (first, i) => [timeOf(first), timeOf(lasts[i]!)] as const) };
}
