// The index of only some metrics of a row group.
import { type Codes, type Columns, gatherColumn } from '@signaldb/columns';
import { metricNameAt } from '../rows/metric.ts';
import { buildIndex } from './build-index.ts';
import { distinctRows } from './distinct-rows.ts';
import { GroupIndex, narrow } from './group-index.ts';

/** The name of each row's metric is `names[numbers[row]]`. */
export interface RowNames {
  readonly names: readonly string[];
  readonly numbers: Codes;
}

/** @param columns those of `namingPaths` */
export function rowNamesOf(table: string, columns: Columns, rows: number): RowNames {
  const { numbers, firstRows } = distinctRows([...columns.values()], rows);
  return { names: firstRows.map((row) => metricNameAt(table, columns, row)), numbers: narrow(numbers) };
}

/** The rows of the metrics with some names. */
function rowsOf({ names, numbers }: RowNames, wanted: ReadonlySet<string>): Uint32Array {
  const isWanted = Uint8Array.from(names, (name) => Number(wanted.has(name)));
  const rows = new Uint32Array(numbers.length);
  let count = 0;
  for (let row = 0; row < numbers.length; row++) if (isWanted[numbers[row]!] === 1) rows[count++] = row;
  return rows.subarray(0, count);
}

/**
 * Builds an index that has only the metrics with these names. Its row numbers are those of the whole group, and its
 * streams of `target_info` are incomplete.
 */
export function buildPartialIndex(
  table: string,
  columns: Columns,
  rowNames: RowNames,
  names: ReadonlySet<string>,
): GroupIndex {
  const wanted = rowsOf(rowNames, names);
  const gathered = new Map([...columns].map(([path, column]) => [path, gatherColumn([{ column, rows: wanted }])!]));
  const { summary, data } = buildIndex(table, gathered, wanted.length);
  const order = data.order.length === 0 ? wanted : new Uint32Array(wanted.length);
  for (let i = 0; i < data.order.length; i++) order[i] = wanted[data.order[i]!]!;
  return new GroupIndex(summary, { ...data, order: narrow(order) }, { isPartial: true });
}
