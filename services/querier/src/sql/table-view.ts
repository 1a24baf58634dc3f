import { quoteIdentifier } from '@signaldb/duckdb';
import type { TimeRange } from '@signaldb/query-kit/time';
import { signalTableOf } from '@signaldb/tables';
import { type ShownColumn, shownColumns } from '../columns/shown-columns.ts';
import type { TableColumn } from '../columns/table-columns.ts';
import type { LocalFile } from '../files/file-access.ts';
import { currentRowsSql, type TableRows } from '../tables/current-rows.ts';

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
  /** How to find the current rows, if some rows of the files were deleted or replaced. */
  readonly rows?: Omit<TableRows, 'files'>;
  /** Rows with other times may be left out. */
  readonly times: TimeRange;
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

/** SQL that creates a view of a table in a session. Without files, it only has the columns. */
export function createView(view: TableView): string {
  const { name, columns, files, times, checks = [], rows = { deletes: new Map(), keys: undefined } } = view;
  const shown = shownOf(view).map(({ name: column, expression }) =>
    expression === undefined ? quoteIdentifier(column) : `${expression} AS ${quoteIdentifier(column)}`,
  );
  const time = signalTableOf(name)?.timeColumn;
  const conditions = [...checks];
  if (time && times.max !== undefined) conditions.unshift(`${time} <= ${times.max}`);
  if (time && times.min !== undefined) conditions.unshift(`${time} >= ${times.min}`);
  const where = conditions.length === 0 ? '' : ` WHERE ${conditions.join(' AND ')}`;
  return `CREATE TEMP VIEW ${quoteIdentifier(name)} AS SELECT ${shown.join(', ')} FROM (${currentRowsSql({ files, ...rows }, columns)})${where}`;
}
