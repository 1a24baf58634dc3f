import { DuckDbError, type Parameter } from '@signaldb/duckdb';
import type { Policy } from '@signaldb/query-kit/policy';
import { allTime } from '@signaldb/query-kit/time';
import type { Sandbox } from '@signaldb/sql-sandbox';
import type { TableColumn } from '../columns/table-columns.ts';
import { Outcome } from '../query/outcome.ts';
import { KeyIndexes } from '../tables/key-indexes.ts';
import { reading } from '../tables/restarts.ts';
import { type MarkingQuery, RowMarker } from '../tables/row-marker.ts';
import type { OpenTables, ReadRequest, TableReader } from '../tables/table-reader.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';
import { factsFor, functionFacts } from './bounds/constants.ts';
import { allRows, endingAt, type RowBounds, rowBoundsOf } from './bounds/row-bounds.ts';
import { rowConditionsOf } from './bounds/row-conditions.ts';
import type { StatementAtHand } from './errors/sql-errors.ts';
import type { ListedTable, TableList } from './metadata/table-list.ts';
import { countedRows, countsRangeOfTime } from './scan/counted-rows.ts';
import { findFirstRows, firstRowsOf } from './scan/first-rows.ts';
import { layersSql, parameterCount } from './scan/layers-sql.ts';
import { readsRowsOf } from './scan/unread-tables.ts';
import { type WantedFiles, wantedFiles } from './scan/wanted-files.ts';
import { type Announcement, announcedTable } from './schemas/announcement.ts';
import type { OverflowKinds } from './schemas/overflow-kinds.ts';
import { allUsed } from './schemas/used-columns.ts';
import { describesOnly, sessionSql, shownNames, withWindows } from './session.ts';
import type { CheckedStatement } from './statement/checked-statement.ts';
import { usedColumns } from './statement/find-used-columns.ts';
import type { TableView } from './table-view.ts';
import { columnsToRead, type RowsRequest, type ScanRequest, TableViews, type ViewsRequest } from './table-views.ts';

export interface StatementTablesOptions {
  readonly tables: TableList;
  readonly reader: TableReader;
  readonly numbers: OverflowKinds;
  /** Memory for the keys and current rows of primary-key tables, in bytes. */
  readonly keyBytesMax: number;
  /** Set if statements may see only some rows of the signals' tables, and no other table. */
  readonly policy?: Policy | undefined;
}

/** A query that reads rows. */
export interface RowQuery
  extends MarkingQuery,
    Pick<RowsRequest, 'announcement' | 'areTypesKnown'>,
    Pick<ReadRequest, 'part'> {
  readonly sandbox: Pick<Sandbox, 'query' | 'parse'>;
  readonly tenant: string;
  readonly statement: CheckedStatement;
  readonly outcome: Outcome;
  /** Undefined if there are several rows of them. */
  readonly params: readonly Parameter[] | undefined;
  /** Absent for the query within a statement that writes, which can't run by itself. */
  readonly at?: StatementAtHand;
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

  constructor(options: StatementTablesOptions) {
    this.#options = options;
    const third = options.keyBytesMax / 3;
    this.views = new TableViews(options.numbers, new RowMarker(new KeyIndexes(2 * third), third), options.policy);
  }

  /** Which rows of each table the statement can use, by the conditions in it. */
  async boundsOf({
    sandbox,
    statement,
    params,
    signal,
  }: Omit<RowQuery, 'tenant' | 'outcome'>): Promise<ReadonlyMap<string, RowBounds>> {
    if (params === undefined) return new Map();
    const conditions = rowConditionsOf(statement);
    const facts = await factsFor([...conditions.values()], () => functionFacts(sandbox));
    const bounds = await rowBoundsOf(conditions, {
      facts,
      sandbox,
      params,
      signal,
      nowMs: statement.ruleTimeMs ?? statement.nowMs,
    });
    return statement.rowsUntilMs === undefined ? bounds : endingAt(bounds, statement.tables, statement.rowsUntilMs);
  }

  /** The caller closes what is returned. When `signal` aborts, no further file is fetched. */
  open(
    { tenant, statement: { tables }, part, outcome, signal }: RowQuery,
    bounds: ReadonlyMap<string, RowBounds>,
    storeFailure?: string,
  ): Promise<OpenTables> {
    const timesOf = new Map([...bounds].map(([table, { times }]) => [table, times]));
    return this.#options.reader.open(
      { tenant, tables, times: allTime, timesOf, part, signal, storeFailure, isLazy: true },
      outcome,
    );
  }

  /** Calls `run` with the rows that a query can use. If a file was replaced after it was listed, it does so again. */
  async start<T>(query: RowQuery, run: (views: readonly TableView[]) => Promise<T>): Promise<Started<T>> {
    const bounds = await this.boundsOf(query);
    return reading(async (storeFailure) => {
      const open = await this.open(query, bounds, storeFailure);
      try {
        const request = { ...query, open, used: usedColumns(query.statement) };
        const views = await Promise.all(
          [...open.tables.values()].map(async (table) => {
            const wanted = await this.#wantedOf(table, bounds.get(table.name) ?? allRows, request);
            query.outcome.addFiles(wanted.files);
            return this.views.forRows(table, wanted, request);
          }),
        );
        return { result: await run(views), [Symbol.dispose]: open.close };
      } catch (error) {
        open.close();
        throw error;
      }
    });
  }

  /** The smallest part of a table that is known to give the statement its right result. */
  async #wantedOf(table: TableSnapshot, bounds: RowBounds, query: RowQuery & ScanRequest): Promise<WantedFiles> {
    const { statement, open } = query;
    if (table.keys !== undefined || bounds.traceIds || query.part) return wantedFiles(open, table, bounds);
    const isQuery = query.at !== undefined && !statement.isExplain;
    if (isQuery && !readsRowsOf(statement, table.name)) return { files: [], times: bounds.times };
    // Manifests count hidden rows too.
    const used = this.#options.policy ? undefined : await this.views.usedOf(table, query);
    if (used?.length === 0) return countedRows(table, bounds.times, bounds.times);
    if (used?.length === 1 && bounds.certainTimes && countsRangeOfTime(statement))
      return countedRows(table, bounds.times, bounds.certainTimes);
    const found = isQuery ? await this.#firstRows(table, bounds, query) : undefined;
    return found ?? wantedFiles(open, table, bounds);
  }

  async #firstRows(
    table: TableSnapshot,
    { times }: RowBounds,
    query: RowQuery & ScanRequest,
  ): Promise<WantedFiles | undefined> {
    const { statement, sandbox, signal } = query;
    const first = await firstRowsOf(statement, table, times, () => functionFacts(sandbox));
    if (first === undefined) return undefined;
    const isFiltered = first.isFiltered || this.#options.policy !== undefined;
    const find = (sql: string, params = query.params) =>
      findFirstRows(table, times, { ...first, isFiltered }, (part) =>
        this.#try(sql, table, part, { ...query, params }),
      );
    const isWhole = first.layers[0]!.select === statement.tree && statement.tables.length === 1;
    try {
      if (isWhole) return await find(statement.sql);
      const sql = await layersSql(first.layers, (text) => sandbox.parse(text));
      return sql === undefined ? undefined : await find(sql, query.params?.slice(0, parameterCount(first.layers)));
    } catch (error) {
      // A subquery may depend on the rest of the statement, which reports any real error at its own position. And in a
      // part of the table, an attribute may have a narrower type than the statement needs.
      const mayRun = !isWhole || query.used.named?.some((name) => name.includes('.'));
      if (mayRun && error instanceof DuckDbError && !signal.aborted) return undefined;
      throw error;
    }
  }

  /** Runs a SELECT of a query on a part of its only table, and counts the rows of the result. */
  async #try(sql: string, table: TableSnapshot, part: WantedFiles, query: RowQuery & ScanRequest): Promise<number> {
    const { tenant, statement, sandbox, params = [], signal, at } = query;
    const files = query.open.files.part();
    try {
      const views = [await this.views.forRows(table, part, { ...query, open: { ...query.open, files } })];
      const session = withWindows(await this.sessionSql(tenant, statement, views, at), views);
      let rows = 0;
      for await (const batch of (await sandbox.query(session, sql, params, signal)).batches) rows += batch.numRows;
      return rows;
    } finally {
      files.close();
    }
  }

  /**
   * The tables of a statement with their columns only.
   * @param query how the statement will run, if the rows that it will read are known
   */
  async described(
    tenant: string,
    statement: CheckedStatement,
    signal?: AbortSignal,
    query?: RowQuery,
  ): Promise<DescribedTables> {
    const used = usedColumns(statement);
    const whole = await this.#describedViews(tenant, statement.tables, { used, signal }, query);
    const tables = whole.map((view) => announcedTable(view, used));
    // As in the query itself. DuckDB takes longer to bind the hundreds of columns of a signal than to run a small query.
    const isWhole = used.areAll || describesOnly(statement);
    const views = isWhole ? whole : whole.map((view) => ({ ...view, read: columnsToRead(view, { statement, used }) }));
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
    query?: RowQuery,
  ): Promise<TableView[]> {
    const wanted = { tenant, tables, times: allTime, signal: request.signal, isLazy: true };
    let bounds: Promise<ReadonlyMap<string, RowBounds>> | undefined;
    return this.#options.reader.use([wanted], new Outcome(), ([open]) => {
      const opened = { ...request, open: open! };
      if (query === undefined) return this.views.described(opened);
      return this.views.described(opened, async (table) => {
        bounds ??= this.boundsOf(query);
        return this.#wantedOf(table, (await bounds).get(table.name) ?? allRows, { ...opened, ...query });
      });
    });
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
