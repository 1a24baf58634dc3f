import type { Parameter } from '@signaldb/duckdb';
import { allTime } from '@signaldb/query-kit/time';
import type { TableColumn } from '../columns/table-columns.ts';
import type { OwnDatabase } from '../duckdb/own-database.ts';
import { rowsOf } from '../duckdb/rows.ts';
import { Outcome } from '../query/outcome.ts';
import { KeyIndexes } from '../tables/key-indexes.ts';
import { restarting } from '../tables/restarts.ts';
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
import { sessionSql, shownNames } from './session.ts';
import type { CheckedStatement } from './statement/checked-statement.ts';
import { usedColumns } from './statement/find-used-columns.ts';
import type { TableView } from './table-view.ts';
import { type BoundsOf, type RowsRequest, TableViews, type ViewsRequest } from './table-views.ts';

export interface StatementTablesOptions {
  readonly tables: TableList;
  readonly reader: TableReader;
  readonly duck: OwnDatabase;
  readonly numbers: OverflowNumbers;
  /** Memory for the keys and current rows of primary-key tables, in bytes. */
  readonly keyBytesMax: number;
}

/** A query that reads rows. */
export interface RowQuery
  extends MarkingQuery,
    Pick<RowsRequest, 'announcement' | 'areTypesKnown'>,
    Pick<ReadRequest, 'part'> {
  readonly tenant: string;
  readonly statement: CheckedStatement;
  readonly outcome: Outcome;
  /** Undefined if there are several rows of them. */
  readonly params: readonly Parameter[] | undefined;
}

/** What has been started, with the files that it reads. Dispose of it when the query has ended. */
export interface Started<T> extends Disposable {
  readonly result: T;
}

/** The tables of a statement without their rows. */
export interface DescribedTables {
  readonly views: readonly TableView[];
  readonly announcement: Announcement;
}

/** Opens the tables that a statement reads, and makes the SQL by which a session sees them. */
export class StatementTables {
  readonly #options: StatementTablesOptions;
  readonly views: TableViews;
  #facts: Promise<FunctionFacts> | undefined;

  constructor(options: StatementTablesOptions) {
    this.#options = options;
    const third = options.keyBytesMax / 3;
    this.views = new TableViews(options.numbers, new RowMarker(new KeyIndexes(2 * third), third));
  }

  functionFacts(): Promise<FunctionFacts> {
    this.#facts ??= this.#options.duck.rows(functionFactsSql, {}).then((batches) => factsOf(rowsOf(batches)));
    this.#facts.catch(() => {
      this.#facts = undefined; // The next statement tries again.
    });
    return this.#facts;
  }

  /** Which rows of each table the statement can use, by the conditions in it. */
  async boundsOf({
    sandbox,
    statement,
    params,
    signal,
  }: Omit<RowQuery, 'tenant' | 'outcome'>): Promise<ReadonlyMap<string, RowBounds>> {
    if (params === undefined) return new Map();
    const facts = await this.functionFacts();
    return rowBoundsOf(rowConditionsOf(statement), { facts, sandbox, params, signal, nowMs: statement.ruleTimeMs });
  }

  /** The caller closes what is returned. When `signal` aborts, no further file is fetched. */
  open(
    { tenant, statement: { tables }, part, outcome, signal }: RowQuery,
    bounds: ReadonlyMap<string, RowBounds>,
  ): Promise<OpenTables> {
    const timesOf = new Map([...bounds].map(([table, { times }]) => [table, times]));
    return this.#options.reader.open({ tenant, tables, times: allTime, timesOf, part, signal }, outcome);
  }

  /** Calls `run` with the rows that a query can use. If a file was replaced after it was listed, it does so again. */
  async start<T>(query: RowQuery, run: (views: readonly TableView[]) => Promise<T>): Promise<Started<T>> {
    const bounds = await this.boundsOf(query);
    return restarting(['fileGone'], async () => {
      const open = await this.open(query, bounds);
      try {
        const views = await this.views.forRows(bounds, { ...query, open, used: usedColumns(query.statement) });
        return { result: await run(views), [Symbol.dispose]: open.close };
      } catch (error) {
        open.close();
        throw error;
      }
    });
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
    const wanted = { tenant, tables, times: allTime, signal: request.signal };
    return this.#options.reader.use([wanted], new Outcome(), ([open]) =>
      this.views.described({ ...request, open: open! }, boundsOf),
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

  /** The same with the columns of the tables only. */
  async describedSql(tenant: string, query: CheckedStatement): Promise<string[]> {
    return this.sessionSql(
      tenant,
      query,
      await this.#describedViews(tenant, query.tables, { used: usedColumns(query) }),
    );
  }
}
