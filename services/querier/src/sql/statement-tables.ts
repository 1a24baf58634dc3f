import type { Parameter } from '@signaldb/duckdb';
import { allTime } from '@signaldb/query-kit/time';
import type { Sandbox } from '@signaldb/sql-sandbox';
import type { TableColumn } from '../columns/table-columns.ts';
import type { DuckPool } from '../duckdb/duck-pool.ts';
import { rowsOf } from '../duckdb/rows.ts';
import type { TableFile } from '../files/table-file.ts';
import { Outcome } from '../query/outcome.ts';
import { KeyIndexes } from '../tables/key-indexes.ts';
import { type MarkingQuery, RowMarker } from '../tables/row-marker.ts';
import type { OpenTables, ReadRequest, TableReader } from '../tables/table-reader.ts';
import { type FunctionFacts, factsOf, functionFactsSql } from './bounds/constants.ts';
import { type RowBounds, rowBoundsOf } from './bounds/row-bounds.ts';
import { rowConditionsOf } from './bounds/row-conditions.ts';
import type { StatementAtHand } from './errors/sql-errors.ts';
import type { ListedTable, TableList } from './metadata/table-list.ts';
import { type Announcement, announcedTable } from './schemas/announcement.ts';
import type { OverflowNumbers } from './schemas/overflow-numbers.ts';
import { allUsed } from './schemas/used-columns.ts';
import { rowViews, sessionSql, shownNames } from './session.ts';
import type { CheckedStatement } from './statement/checked-statement.ts';
import { usedColumns } from './statement/find-used-columns.ts';
import type { TableView } from './table-view.ts';
import { type BoundsOf, type RowsRequest, TableViews, type ViewsRequest } from './table-views.ts';
import type { RowsWanted, Session } from './write/write-service.ts';

export interface StatementTablesOptions {
  readonly tables: TableList;
  readonly reader: TableReader;
  readonly duck: DuckPool;
  readonly numbers: OverflowNumbers;
  /** Memory for the keys and current rows of primary-key tables, in bytes. */
  readonly keyBytesMax: number;
}

/** A query that reads rows. */
export interface RowQuery extends MarkingQuery, Pick<RowsRequest, 'announcement' | 'areTypesKnown'> {
  readonly tenant: string;
  readonly outcome: Outcome;
}

/** The tables of a statement without their rows. */
export interface DescribedTables {
  readonly views: readonly TableView[];
  readonly announcement: Announcement;
}

/** Opens the tables that a statement reads, and makes the SQL by which a session sees them. */
export class StatementTables {
  readonly #options: StatementTablesOptions;
  readonly #views: TableViews;
  readonly #marker: RowMarker;
  #facts: Promise<FunctionFacts> | undefined;

  constructor(options: StatementTablesOptions) {
    this.#options = options;
    this.#views = new TableViews(options.numbers);
    const third = options.keyBytesMax / 3;
    this.#marker = new RowMarker(new KeyIndexes(2 * third), third);
  }

  functionFacts(): Promise<FunctionFacts> {
    this.#facts ??= this.#readFacts().catch((error: unknown) => {
      this.#facts = undefined; // The next statement tries again.
      throw error;
    });
    return this.#facts;
  }

  async #readFacts(): Promise<FunctionFacts> {
    return factsOf(rowsOf(await this.#options.duck.rows(functionFactsSql, {})));
  }

  /** Which rows of each table the statement can use, by the conditions in it. */
  async boundsOf(
    sandbox: Sandbox,
    statement: CheckedStatement,
    params: readonly Parameter[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, RowBounds>> {
    const facts = await this.functionFacts();
    return rowBoundsOf(rowConditionsOf(statement), { facts, sandbox, params, signal, nowMs: statement.ruleTimeMs });
  }

  /** The caller closes what is returned. When `signal` aborts, no further file is fetched. */
  open(
    tenant: string,
    { tables, part }: Pick<CheckedStatement, 'tables'> & Pick<ReadRequest, 'part'>,
    bounds: ReadonlyMap<string, RowBounds>,
    outcome: Outcome,
    signal?: AbortSignal,
  ): Promise<OpenTables> {
    const timesOf = new Map([...bounds].map(([table, { times }]) => [table, times]));
    const request = { tenant, tables, times: allTime, timesOf, reader: 'sandbox', ...(signal && { signal }) } as const;
    return this.#options.reader.open({ ...request, part }, outcome);
  }

  /** The tables with the rows that the statement can use. */
  async rowViews(
    open: OpenTables,
    statement: CheckedStatement,
    bounds: ReadonlyMap<string, RowBounds>,
    query: RowQuery,
  ): Promise<TableView[]> {
    const views = await rowViews(open, bounds, query.outcome, (rows, columns) =>
      this.#marker.mark(open.files, rows, columns, query),
    );
    return this.#views.forRows(views, { ...query, open, used: usedColumns(statement) });
  }

  /** The columns of a table for a statement that reads some of its files, which needn't be on this machine. */
  columnsFor(
    open: OpenTables,
    statement: CheckedStatement,
    table: Pick<TableView, 'name' | 'columns'> & { readonly files: readonly TableFile[] },
  ): Promise<readonly TableColumn[]> {
    return this.#views.withNumbers(table, { open, used: usedColumns(statement) }, async () => table.files);
  }

  /**
   * The tables of a statement with their columns only.
   * @param boundsOf finds the rows that the statement will read, if they are known
   */
  async described(
    tenant: string,
    statement: CheckedStatement,
    signal?: AbortSignal,
    boundsOf?: BoundsOf,
  ): Promise<DescribedTables> {
    const used = usedColumns(statement);
    const views = await this.#describedViews(tenant, statement.tables, { used, signal }, boundsOf);
    const tables = views.map((view) => announcedTable(view, used));
    const stored = statement.storedViews.map(({ name, query }) => ({ name, sql: query.sql }));
    return { views, announcement: { tables, views: stored } };
  }

  /** The columns that `SELECT *` of a table has now. */
  async currentColumns(
    tenant: string,
    table: string,
    signal: AbortSignal,
  ): Promise<readonly TableColumn[] | undefined> {
    const [view] = await this.#describedViews(tenant, [table], { used: allUsed, signal });
    return view?.columns;
  }

  #describedViews(
    tenant: string,
    tables: readonly string[],
    request: Omit<ViewsRequest, 'open'>,
    boundsOf?: BoundsOf,
  ): Promise<TableView[]> {
    const { signal } = request;
    const wanted = { tenant, tables, times: allTime, reader: 'sandbox', ...(signal && { signal }) } as const;
    return this.#options.reader.use([wanted], new Outcome(), ([open]) =>
      this.#views.described({ ...request, open: open! }, boundsOf),
    );
  }

  /**
   * The SQL that prepares a session for the statement. Notes the names of the columns in `at`, for errors.
   * @param listed what the information schema shows. Default: the catalog's tables and columns
   */
  async sessionSql(
    tenant: string,
    statement: CheckedStatement,
    views: readonly TableView[],
    at?: StatementAtHand,
    listed?: readonly ListedTable[],
  ): Promise<string[]> {
    if (at !== undefined) at.columns = shownNames(statement, views);
    const tables = listed ?? (statement.schemaViews.length === 0 ? [] : await this.#options.tables.list(tenant));
    return sessionSql(statement, views, { tenant, tables });
  }

  /** A session for the query of a statement that writes: with the rows of its tables, or with their columns only. */
  async openSession(tenant: string, query: CheckedStatement, rows: RowsWanted | undefined): Promise<Session> {
    if (rows === undefined) {
      const views = await this.#describedViews(tenant, query.tables, { used: usedColumns(query) });
      return { setup: await this.sessionSql(tenant, query, views), close: () => {} };
    }
    const bounds = rows.params ? await this.boundsOf(rows.sandbox, query, rows.params, rows.signal) : new Map();
    const open = await this.open(tenant, query, bounds, rows.outcome, rows.signal);
    try {
      const views = await this.rowViews(open, query, bounds, { ...rows, tenant });
      return { setup: await this.sessionSql(tenant, query, views), close: () => open.close() };
    } catch (error) {
      open.close();
      throw error;
    }
  }
}
