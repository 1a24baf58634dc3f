// Builds the summary of a file of spans: for each row group, a GROUP BY with two grouping sets. A group is stored as its
// longest span, with the number of its spans in each second.

import {
  type Column,
  ColumnCache,
  type Columns,
  gatherColumn,
  openRowGroups,
  pathOf,
  type RowGroup,
  toRecordBatch,
} from '@signaldb/columns';
import { PairIndex } from '@signaldb/hash';
import { type ByteReader, createEncoder } from '@signaldb/parquet';
import { textOf } from '@signaldb/query-kit';
import { nsPerSecond } from '@signaldb/query-kit/time';
import { withHeader } from '@signaldb/side-files';
import { bucketNumberOf } from '@signaldb/traceql';
import { Int32, RecordBatch, Utf8, vectorFromArray } from 'apache-arrow';
import { readSpans, type SpanGroup, spanGroup } from '../run/span-group.ts';
import { numbersByValue, type Spans } from '../spans/spans.ts';
import { durationsOf } from '../spans/trace-facts.ts';
import { countsPath, groupingPath, groupings, numbersText, rowGroupPath, secondOf, summaryFormat } from './format.ts';

const required = ['trace_id', 'span_id', 'start_time', 'duration_ns'];
const copied = [...required, 'parent_span_id', 'service_name', 'name', 'kind', 'status_code'];
const resourceKeys = pathOf('resource_overflow', 'key');

/** If the groups have fewer spans on average, a summary saves too little. */
const spansPerGroupMin = 16;
/** Within this time, differences of start times are exact as doubles. */
const extentNsMax = 100n * 86_400n * nsPerSecond;

/** Builds the summary of a Parquet file whose columns have the table's names. Throws ParquetError. */
export async function buildSummary(file: ByteReader): Promise<Uint8Array> {
  const groups = await openRowGroups(file, { cache: new ColumnCache({ bytesMax: 1 }), key: '' });
  const batches: RecordBatch[] = [];
  for (const [i, group] of groups.entries()) batches.push(...(await summarize(group, i)));
  if (batches.length === 0) return withHeader(summaryFormat, new Uint8Array(0));
  const options = { rowGroupRows: batches.map(({ numRows }) => numRows), randomColumns: ['trace_id', 'span_id'] };
  const [encoded] = await createEncoder({ workers: 0 }).encode(batches, options);
  return withHeader(summaryFormat, encoded!.bytes);
}

export const canBeSummarized = ({ times, rows }: SpanGroup): boolean =>
  times.max - times.min <= extentNsMax && required.every((path) => rows.leaves.has(path));

/** The rows of a row group's summary, for each grouping set that is worth it. */
async function summarize(rows: RowGroup, ordinal: number): Promise<RecordBatch[]> {
  const group = spanGroup('', rows);
  if (!canBeSummarized(group)) return [];
  const spans = await readSpans(group, [...copied, resourceKeys]);
  if (!isUsual(spans)) return [];
  const durations = durationsOf(spans);
  const [common, seconds] = [commonGroups(spans), secondsOfRows(spans)];
  return groupings.flatMap((grouping, number) => {
    const groups = divided(
      common,
      grouping === 'name' ? spans.columns('name')[0]?.codes : durations.map(bucketNumberOf),
    );
    if (groups.count * spansPerGroupMin > spans.rows) return [];
    const longest = longestOf(groups, durations);
    const constant = (value: number) => vectorFromArray(new Array(longest.length).fill(value), new Int32()).data[0]!;
    const { schema, data } = toRecordBatch(columnsAt(spans, longest), longest.length);
    return new RecordBatch({
      ...Object.fromEntries(schema.names.map((name, i) => [name, data.children[i]!])),
      [rowGroupPath]: constant(ordinal),
      [groupingPath]: constant(number),
      [countsPath]: vectorFromArray(countsOf(seconds, groups, longest), new Utf8()).data[0]!,
    });
  });
}

/** The row of the longest span of each group. */
function longestOf({ count, ofRow }: Groups, durations: Float64Array): Uint32Array {
  const rows = new Uint32Array(count);
  const longest = new Float64Array(count).fill(Number.NEGATIVE_INFINITY);
  for (let row = 0; row < ofRow.length; row++) {
    if (durations[row]! <= longest[ofRow[row]!]!) continue;
    longest[ofRow[row]!] = durations[row]!;
    rows[ofRow[row]!] = row;
  }
  return rows;
}

/** Whether every span has its times, and its service nowhere but in the column. Other engines may write other rows. */
export function isUsual(spans: Spans): boolean {
  const keys = spans.columns(resourceKeys)[0]?.values;
  for (let key = 1; keys?.kind === 'text' && key <= keys.count; key++)
    if (textOf(keys, key) === 'service.name') return false;
  return ['start_time', 'duration_ns'].every((path) => {
    const column = spans.required(path);
    return column.values.kind === 'long' && (column.isIdentity || !column.codes.includes(0));
  });
}

/** The values of a column of integers. Null counts as 0. */
function numbersOfRows({ values, codes }: Column): Float64Array {
  const byValue = numbersByValue(values as Extract<Column['values'], { kind: 'long' }>);
  const numbers = new Float64Array(codes.length);
  for (let row = 0; row < numbers.length; row++) numbers[row] = byValue[codes[row]!]!;
  return numbers;
}

/** Rows of one group have the same number, from 0 to `count` - 1. */
interface Groups {
  readonly count: number;
  readonly ofRow: Uint32Array;
}

/** Groups by service, kind, status and having a parent. */
function commonGroups(spans: Spans): Groups {
  // Equal numbers have equal codes only if the column has a dictionary.
  const [kinds, statuses] = ['kind', 'status_code'].map((path) => spans.columns(path).map(numbersOfRows)[0]);
  const hasParent = spans.columns('parent_span_id')[0]?.codes.map((code) => Math.min(code, 1));
  const all: Groups = { count: 1, ofRow: new Uint32Array(spans.rows) };
  return [spans.columns('service_name')[0]?.codes, kinds, statuses, hasParent].reduce(divided, all);
}

/** Divides groups further, so that their rows have equal codes. */
function divided(groups: Groups, codes: ArrayLike<number> | undefined): Groups {
  if (codes === undefined) return groups;
  const pairs = new PairIndex();
  const ofRow = new Uint32Array(codes.length);
  for (let row = 0; row < ofRow.length; row++) ofRow[row] = pairs.numberOf(codes[row]!, groups.ofRow[row]!);
  return { count: pairs.size, ofRow };
}

/** The second of each span since 1970, see `secondOf`. */
export function secondsOfRows({ epoch, starts }: Spans): Float64Array {
  const [first, beforeNs] = [Number(secondOf(epoch)), Number(secondOf(epoch) * nsPerSecond - epoch)];
  const seconds = new Float64Array(starts.length);
  for (let row = 0; row < seconds.length; row++) {
    const afterNs = starts[row]! - beforeNs;
    // The remainder is exact, whereas a quotient could round a nanosecond away.
    const rest = afterNs % 1e9;
    seconds[row] = first + (afterNs - rest) / 1e9 + (rest > 0 ? 1 : 0);
  }
  return seconds;
}

/** For each group, the text of the column `counts`. */
function countsOf(secondAt: Float64Array, { count, ofRow }: Groups, longest: Uint32Array): string[] {
  const bySecond = Array.from({ length: count }, () => new Map<number, number>());
  for (let row = 0; row < ofRow.length; row++) {
    const [counts, second] = [bySecond[ofRow[row]!]!, secondAt[row]!];
    counts.set(second, (counts.get(second) ?? 0) + 1);
  }
  return bySecond.map((counts, number) => {
    const seconds = [...counts.keys()].sort((a, b) => a - b);
    const first = secondAt[longest[number]!]! - seconds[0]!;
    return numbersText(
      seconds.flatMap((second, i) => [i === 0 ? first : second - seconds[i - 1]!, counts.get(second)!]),
    );
  });
}

function columnsAt(spans: Spans, rows: Uint32Array): Columns {
  return new Map(
    copied.flatMap((path) => spans.columns(path).map((column) => [path, gatherColumn([{ column, rows }])!] as const)),
  );
}
