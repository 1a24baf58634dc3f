import { quoteIdentifier } from '@signaldb/duckdb';
import type { TimeRange } from '@signaldb/query-kit/time';
import type { WindowedTable } from '@signaldb/sql-sandbox';
import { signalTableOf } from '@signaldb/tables';
import { type ShownColumn, selectList, shownColumns } from '../columns/shown-columns.ts';
import type { TableColumn } from '../columns/table-columns.ts';
import type { LocalFile } from '../files/file-access.ts';
import { currentRowsSql, type TableRows } from '../tables/current-rows.ts';
import { columnsWithValues } from '../tables/read-sql.ts';

/** The columns of a table that a statement can use, and the stored columns from which they are computed. */
export interface ReadColumns {
  /** Whether the statement can use a column of a built-in view. */
  readonly isUsed: (name: string) => boolean;
  readonly shown: ReadonlySet<string>;
  readonly stored: readonly TableColumn[];
}

/** No file has this column. It comes first, because DuckDB reads the first column if it only needs to count rows. */
export const rowColumn: TableColumn = { name: 'signaldb no column', fieldId: undefined, type: 'BOOLEAN' };

/** Which rows of a table an account may see. */
export interface Restriction {
  /** The stored columns that decide. */
  readonly columns: readonly TableColumn[];
  /** The condition for files in which only some of these have values. */
  conditionFor(columns: readonly TableColumn[]): string;
}

/** SQL that reads columns of the permitted rows in some files, which must also have the columns of the restriction. */
export function permittedRowsSql(
  rows: TableRows,
  columns: readonly TableColumn[],
  restriction: Restriction | undefined,
): string {
  if (!restriction) return currentRowsSql(rows, columns);
  const names = columns.map(({ name }) => quoteIdentifier(name)).join(', ');
  const condition = restriction.conditionFor(columnsWithValues(rows.files, restriction.columns));
  return `SELECT ${names} FROM (${currentRowsSql(rows, withTested(columns, restriction))}) WHERE ${condition}`;
}

/** Adds the columns that a restriction tests. */
export const withTested = (columns: readonly TableColumn[], restriction: Restriction | undefined): TableColumn[] => [
  ...columns,
  ...(restriction?.columns ?? []).filter(({ name }) => !columns.some((column) => column.name === name)),
];

/** A table as a session sees it. */
export interface TableView {
  readonly name: string;
  /** The UUID of a user's table, where a replaced table has to be told from an altered one. */
  readonly uuid?: string | undefined;
  /** The columns of the schema, and those that only newer files have. */
  readonly columns: readonly TableColumn[];
  /** How SQL shows the table, if not with exactly these columns. */
  readonly shown?: readonly ShownColumn[];
  readonly files: readonly LocalFile[];
  /** Set if the files may lack the other columns. The view then lacks them too, so that they are never read as NULL. */
  readonly read?: ReadColumns;
  /** Further rows, with `rowColumn` and the columns that are read. */
  readonly windows?: WindowedTable;
  /** Further rows of which only the number matters. `time` stands for their times, the only column that may be read. */
  readonly counted?: { readonly rows: number; readonly time: bigint | undefined } | undefined;
  /** How to find the current rows, if some rows of the files were deleted or replaced. */
  readonly rows?: Omit<TableRows, 'files'>;
  /** Rows with other times may be left out. */
  readonly times: TimeRange;
  /** Set for an account with selectors. */
  readonly restriction?: Restriction | undefined;
  /** Conditions on the stored columns. Each is true, or fails the query. */
  readonly checks?: readonly string[];
}

/** The columns of a view as SQL shows them. */
export const shownOf = ({ name, columns, shown }: TableView): readonly ShownColumn[] =>
  shown ?? shownColumns(name, columns);

/**
 * SQL for a session in which the table is only described. DESCRIBE tells which columns can't be null, and which are the
 * primary key, if the columns come from a table. So the view selects them from an empty one.
 */
export function createDescribedView(view: TableView): string[] {
  const columns = shownOf(view);
  const required = columns.filter(({ isRequired }) => isRequired);
  if (required.length === 0) return [createView(view)];
  const keys = required.filter(({ isKey }) => isKey).map(({ name }) => quoteIdentifier(name));
  const definitions = [
    ...required.map(({ name, type }) => `${quoteIdentifier(name)} ${type} NOT NULL`),
    ...(keys.length > 0 ? [`PRIMARY KEY (${keys.join(', ')})`] : []),
  ];
  const table = quoteIdentifier(`required columns of ${view.name}`);
  const shown = columns.map(
    ({ name, type, isRequired }) => `${isRequired ? '' : `NULL::${type} AS `}${quoteIdentifier(name)}`,
  );
  return [
    `CREATE TEMP TABLE ${table} (${definitions.join(', ')})`,
    `CREATE TEMP VIEW ${quoteIdentifier(view.name)} AS SELECT ${shown.join(', ')} FROM ${table}`,
  ];
}

function rowsSql({ columns: all, files, read, windows, counted, rows, restriction }: TableView): string {
  const columns = read ? [rowColumn, ...read.stored] : all;
  const parts = [permittedRowsSql({ deletes: new Map(), keys: undefined, ...rows, files }, columns, restriction)];
  if (windows) parts.push(`FROM ${quoteIdentifier(windows.name)}`);
  if (counted?.rows) {
    const values = columns.map((column) => `(${column === rowColumn ? 'NULL' : counted.time})::${column.type}`);
    parts.push(`SELECT ${values.join(', ')} FROM repeat(true, ${counted.rows})`);
  }
  return parts.join(' UNION ALL ');
}

/** SQL that creates a view of a table in a session. Without files, it only has the columns. */
export function createView(view: TableView): string {
  const { name, times, checks = [], read } = view;
  const shown = selectList(shownOf(view).filter((column) => read?.shown.has(column.name) ?? true));
  const time = signalTableOf(name)?.timeColumn;
  const conditions = [...checks];
  if (time && times.max !== undefined) conditions.unshift(`${time} <= ${times.max}`);
  if (time && times.min !== undefined) conditions.unshift(`${time} >= ${times.min}`);
  const where = conditions.length === 0 ? '' : ` WHERE ${conditions.join(' AND ')}`;
  const rows = `(${rowsSql(view)})${where}`;
  // DuckDB moves no condition past an OFFSET. Otherwise a user's cast could fail on a hidden row, and print its value.
  const fenced = view.restriction === undefined ? rows : `(SELECT * FROM ${rows} OFFSET 0)`;
  // The statement binds the view anyway. Binding it here too would take a fifth of a small query's time in DuckDB.
  return `CREATE TEMP VIEW ${quoteIdentifier(name)} WITH (DEFER_BINDING) AS SELECT ${shown} FROM ${fenced}`;
}
