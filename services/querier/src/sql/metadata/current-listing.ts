// The catalog lags behind what queries return: attributes get their columns with the next commit, and a view with `*`
// follows its tables. Listings of columns have to agree with the queries.
import { createHash } from 'node:crypto';
import { signalTableOf } from '@signaldb/tables';
import { type ShownColumn, shownColumns } from '../../columns/shown-columns.ts';
import type { TableColumn } from '../../columns/table-columns.ts';
import { builtinViewOf } from '../builtins/builtins.ts';
import type { ListedTable } from './table-list.ts';

/** Finds what queries return now. Undefined stands for a table or view that can't be read. */
export interface CurrentColumns {
  readonly ofSignal: (name: string) => Promise<readonly TableColumn[] | undefined>;
  /** @param version changes whenever a table or view of the tenant does */
  readonly ofView: (name: string, version: string) => Promise<CurrentView | undefined>;
}

export interface CurrentView {
  readonly columns: readonly Pick<ShownColumn, 'name' | 'type'>[];
  /** See `announcementText`. */
  readonly announcement: string;
}

const hashOf = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('base64');

/** The listing with the columns that a query of each table and view has now. */
export async function currentListing(listed: readonly ListedTable[], current: CurrentColumns): Promise<ListedTable[]> {
  const withTables = await Promise.all(listed.map((table) => currentSignal(table, current)));
  const version = hashOf(withTables.map((table) => [table.name, table.version]));
  const all: ListedTable[] = [];
  for (const table of withTables) {
    if (table.type === 'TABLE') all.push(table);
    else if (table.definition === undefined) all.push(currentBuiltinView(table, withTables));
    else all.push(currentStoredView(table, version, await current.ofView(table.name, version)));
  }
  return all;
}

async function currentSignal(table: ListedTable, { ofSignal }: CurrentColumns): Promise<ListedTable> {
  const hasAttributes = table.type === 'TABLE' && signalTableOf(table.name) !== undefined && table.rows !== 0;
  const columns = hasAttributes ? await ofSignal(table.name) : undefined;
  if (columns === undefined) return table;
  const version = `${table.version}/${hashOf(columns.map(({ name, type }) => [name, type]))}`;
  return { ...table, version, columns, shown: shownColumns(table.name, columns) };
}

function currentBuiltinView(view: ListedTable, tables: readonly ListedTable[]): ListedTable {
  const { reads, columns } = builtinViewOf(view.name)!;
  const { version, shown } = tables.find(({ name }) => name === reads)!;
  return { ...view, version, shown: columns(shown) };
}

function currentStoredView(view: ListedTable, version: string, found: CurrentView | undefined): ListedTable {
  if (found === undefined) return view;
  const stored = new Map(view.shown.map((column) => [column.name, column]));
  const shown = found.columns.map((column) => ({ ...stored.get(column.name), ...column, fieldId: undefined }));
  return { ...view, version, shown, announcement: found.announcement };
}
