import { type ColumnCache, openRowGroups } from '@signaldb/columns';
import { bytesReader } from '@signaldb/parquet';
import type { TextValues } from '@signaldb/query-kit';
import { withoutHeader } from '@signaldb/side-files';
import { startReader } from '../spans/column-readers.ts';
import type { Spans } from '../spans/spans.ts';
import {
  countsPath,
  groupingPath,
  groupings,
  readNumbers,
  rowGroupPath,
  type Summaries,
  secondOf,
  summaryFormat,
} from './format.ts';

/** For the querier. The result is for `openSummary`. */
export const summaryKind = {
  name: 'spanSummary',
  open: (bytes: Uint8Array): Uint8Array => withoutHeader(summaryFormat, bytes),
};

/** The summaries of a file's row groups, by the numbers of these. Some row groups may have none. */
export async function openSummary(
  parquet: Uint8Array,
  options: { readonly cache: ColumnCache; readonly key: string },
): Promise<ReadonlyMap<number, Summaries>> {
  const groups = parquet.length === 0 ? [] : await openRowGroups(bytesReader(parquet), options);
  const summaries = new Map<number, Summaries>();
  for (const group of groups) {
    const [ordinal, grouping] = [rowGroupPath, groupingPath].map((path) => Number(group.range(path)!.min));
    summaries.set(ordinal!, { ...summaries.get(ordinal!), [groupings[grouping!]!]: group });
  }
  return summaries;
}

/** Entry i says that `counts[i]` spans like the row `rows[i]` start in the second that ends at `seconds[i]`. */
export interface CountedSeconds {
  readonly rows: Uint32Array;
  /** Since 1970. */
  readonly seconds: Float64Array;
  readonly counts: Uint32Array;
}

/** What the rows of a summary stand for. Undefined for the spans of a data file. */
export function countedSeconds(spans: Spans): CountedSeconds | undefined {
  const [column] = spans.columns(countsPath);
  if (column === undefined) return undefined;
  return spans.derived('counted seconds', () => {
    const { bytes, starts, ends } = column.values as TextValues;
    const texts = Array.from(column.codes, (code) => bytes.subarray(starts[code], ends[code]));
    const numbers = new Float64Array(texts.reduce((sum, { length }) => sum + length, 0));
    let end = 0;
    const rowEnds = texts.map((text) => (end = readNumbers(text, numbers, end)));
    const size = end >> 1;
    const value = { rows: new Uint32Array(size), seconds: new Float64Array(size), counts: new Uint32Array(size) };
    const startOf = startReader(spans);
    for (const [row, to] of rowEnds.entries()) {
      const from = rowEnds[row - 1] ?? 0;
      value.rows.fill(row, from >> 1, to >> 1);
      addEntries(value, numbers, from, to, Number(secondOf(startOf(row))) - 2 * numbers[from]!);
    }
    return { value, bytes: 16 * size };
  });
}

function addEntries(
  { seconds, counts }: CountedSeconds,
  numbers: Float64Array,
  from: number,
  to: number,
  second: number,
) {
  for (let i = from; i < to; i += 2) {
    second += numbers[i]!;
    seconds[i >> 1] = second;
    counts[i >> 1] = numbers[i + 1]!;
  }
}
