// The index of only some metrics of a row group.
import { type Columns, gatherColumn } from '@signaldb/columns';
import { metricNameAt, namingColumns } from '../rows/metric.ts';
import { buildIndex } from './build-index.ts';
import { distinctRows } from './distinct-rows.ts';
import { GroupIndex, narrow } from './group-index.ts';

/** The rows of the metrics with these names. */
function rowsOf(table: string, columns: Columns, rows: number, names: ReadonlySet<string>): Uint32Array {
  const { numbers, firstRows } = distinctRows(namingColumns(columns), rows);
  const isWanted = Uint8Array.from(firstRows, (row) => Number(names.has(metricNameAt(table, columns, row))));
  let count = 0;
  for (let row = 0; row < rows; row++) if (isWanted[numbers[row]!] === 1) numbers[count++] = row;
  return numbers.subarray(0, count);
}

/**
 * Builds an index that has only the metrics with these names. Its row numbers are those of the whole group, and its
 * streams of `target_info` are incomplete.
 */
export function buildPartialIndex(
  table: string,
  columns: Columns,
  rows: number,
  names: ReadonlySet<string>,
): GroupIndex {
  const wanted = rowsOf(table, columns, rows, names);
  // Without rows, no further column has to be decoded.
  const some = wanted.length === 0 ? [] : [...columns];
  const gathered = new Map(some.map(([path, column]) => [path, gatherColumn([{ column, rows: wanted }])!]));
  const { summary, data } = buildIndex(table, gathered, wanted.length);
  const order = data.order.length === 0 ? wanted : Uint32Array.from(data.order, (row) => wanted[row]!);
  return new GroupIndex(summary, { ...data, order: narrow(order) }, { isPartial: true });
}
