import type { Parameter } from '@signaldb/duckdb';
import { type FlightMessage, fittingBatches } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import type { Catalog } from '@signaldb/iceberg';
import type { PlanRequest, StatementPlan, TableDescription, TicketOf } from '@signaldb/protocol';
import { policyOf } from '@signaldb/query-kit/policy';
import { allTime } from '@signaldb/query-kit/time';
import { disposable } from '@signaldb/runtime/async';
import { Cache } from '@signaldb/runtime/cache';
import type { FirstRuns, Sandbox, Sandboxes, SandboxResult } from '@signaldb/sql-sandbox';
import type { Schema } from 'apache-arrow';
import type { QuerierConfig } from '../config.ts';
import { isFileGone } from '../files/fetch-file.ts';
import { Outcome } from '../query/outcome.ts';
import { readError } from '../tables/table-reader.ts';
import { factsFor, functionFacts } from './bounds/constants.ts';
import { type StatementAtHand, sqlError } from './errors/sql-errors.ts';
import type { TableList } from './metadata/table-list.ts';
import { decodeParameters } from './parameter-values.ts';
import type { ReceivedStep } from './receive-step.ts';
import { wantedFiles } from './scan/wanted-files.ts';
import { announcementOf, announcementText } from './schemas/announcement.ts';
import { describesOnly, sessionSql, withWindows } from './session.ts';
import { canBeShared, planOf, shareView, sizeOf } from './split/share-plan.ts';
import { isUnfiltered, splitTableOf } from './split/split-table.ts';
import type { CheckedStatement } from './statement/checked-statement.ts';
import { hasParameters } from './statement/checked-view.ts';
import { usedColumns } from './statement/find-used-columns.ts';
import type { QueryPlace } from './statement-reader.ts';
import { StatementReader } from './statement-reader.ts';
import type { RowQuery, Started, StatementTablesOptions } from './statement-tables.ts';
import { StatementTables } from './statement-tables.ts';
import { TableListing } from './table-listing.ts';
import type { TableView } from './table-view.ts';
import { withUtcParameters } from './times/offset-times.ts';
import type { StoredViews } from './views/stored-views.ts';
import { WriteService } from './write/write-service.ts';

export interface SqlServiceOptions extends StatementTablesOptions {
  readonly config: QuerierConfig;
  readonly restrictedTables: TableList;
  readonly catalog: Catalog;
  readonly views: StoredViews;
  readonly sandboxes: Sandboxes;
}

/** The description of a statement for clients, without running it. */
export interface Description {
  readonly statementType: string;
  /** Absent for a statement that writes. */
  readonly schema: Schema | undefined;
  readonly parameters: Schema | undefined;
  /** With this in its ticket, a query has the described columns, even if its tables and views change. */
  readonly announcement?: string;
}

/** Runs the SQL of users, in a process for each tenant. */
export class SqlService {
  readonly #options: SqlServiceOptions;
  readonly #statements: StatementReader;
  readonly #tables: StatementTables;
  readonly #writes: WriteService;
  readonly #listing: TableListing;
  readonly #restricted = new Cache<SqlService>({ entriesMax: 256 });

  constructor(options: SqlServiceOptions) {
    this.#options = options;
    this.#tables = new StatementTables(options);
    this.#statements = new StatementReader({ ...options, sessions: this.#tables });
    this.#listing = new TableListing({ list: options.tables, statements: this.#statements, tables: this.#tables });
    this.#writes = new WriteService({ ...options, statements: this.#statements, sessions: this.#tables });
  }

  /** The service for an account with these selectors, or for one without any. */
  restrictedTo(selectors: readonly string[] | undefined): Pick<SqlService, 'query' | 'describe' | 'tables'> {
    const policy = policyOf(selectors);
    if (!policy) return this;
    const options = { ...this.#options, policy, tables: this.#options.restrictedTables };
    return this.#restricted.memo(policy.key, () => new SqlService(options));
  }

  close(): Promise<void> {
    return this.#options.sandboxes.close();
  }

  /** Runs a query. The first message has the schema, and says if rows may be missing. For `onTurn`, see `Sandboxes.lend`. */
  async *query(
    ticket: TicketOf<'sql'>,
    outcome: Outcome,
    signal: AbortSignal,
    onTurn?: () => Promise<void>,
  ): AsyncGenerator<FlightMessage> {
    const announcement = ticket.announcement === undefined ? undefined : announcementOf(ticket.announcement);
    yield* this.#streamed({ ...ticket, announcement, onTurn }, outcome, signal, (query) =>
      this.#start({ ...query, announcement }),
    );
  }

  /** Runs the query of a pipeline's step, over its batches or a part of a table. It may read other tables too. */
  async *step(
    { tenant, sql, part, tables, nanosecondInputs }: ReceivedStep,
    outcome: Outcome,
    signal: AbortSignal,
  ): AsyncGenerator<FlightMessage> {
    const ticket = { tenant, sql, inputs: tables.map(({ name }) => name), nanosecondInputs };
    yield* this.#streamed(ticket, outcome, signal, (query) => this.#start({ ...query, part }, { tables, runs: [] }));
  }

  /** Runs a query on some of the files of its table. */
  async *share(ticket: TicketOf<'share'>, outcome: Outcome, signal: AbortSignal): AsyncGenerator<FlightMessage> {
    yield* this.#streamed(ticket, outcome, signal, async ({ sandbox, statement, params, signal: stop }) => {
      const open = this.#options.reader.openFiles(ticket.tenant, stop);
      try {
        const view = await shareView(open.files, ticket, statement);
        outcome.addFiles(ticket.files);
        const session = withWindows(sessionSql(statement, [view], { tenant: ticket.tenant, tables: [] }), [view]);
        return { result: await sandbox.query(session, statement.sql, params, stop), [Symbol.dispose]: open.close };
      } catch (error) {
        open.close();
        if (!isFileGone(error)) throw error;
        throw new GrpcError(
          Status.ABORTED,
          'files that contain this part of the result have been replaced since the statement was planned; run the statement again',
        );
      }
    });
  }

  /** Runs a statement that writes. The first message says what to write where, and the rows to write follow. */
  async *write(ticket: TicketOf<'write'>, outcome: Outcome, signal: AbortSignal): AsyncGenerator<FlightMessage> {
    const { sandbox, release } = await this.#options.sandboxes.lend(ticket.tenant, signal);
    try {
      const write = this.#statements.readWrite(ticket.tenant, ticket.sql);
      if (write === undefined) throw new GrpcError(Status.INVALID_ARGUMENT, 'the statement writes nothing');
      yield* this.#writes.run(sandbox, write, ticket, outcome, signal);
    } catch (error) {
      throw this.#errorOf(error, { sql: ticket.sql });
    } finally {
      release();
    }
  }

  /** Describes a statement without running it. Refuses what `query` would refuse. */
  async describe(tenant: string, sql: string, signal: AbortSignal): Promise<Description> {
    const at: StatementAtHand = { sql };
    return this.#lent(tenant, at, signal, async (sandbox) => {
      const write = this.#statements.readWrite(tenant, sql);
      if (write !== undefined) {
        if (this.#options.policy)
          throw new GrpcError(Status.PERMISSION_DENIED, 'an account with selectors can only read');
        return { ...(await this.#writes.describe(sandbox, tenant, write)), schema: undefined };
      }
      const statement = await this.#statements.readQuery(sandbox, tenant, sql);
      at.statement = statement;
      return this.#describe(sandbox, tenant, statement, at, signal);
    });
  }

  /** The tables and views of a tenant, or only the wanted table. */
  async tables(tenant: string, signal: AbortSignal, wanted?: string): Promise<TableDescription[]> {
    const listed = await this.#listing.of(
      tenant,
      (work) => this.#lent(tenant, { sql: '' }, signal, work),
      signal,
      wanted,
    );
    return this.#options.tables.describe(tenant, listed);
  }

  /**
   * Splits the rows of a statement into shares. Returns undefined if it can't be split, if it isn't worth it, or if rows would be missing.
   * All shares name files of the same snapshot, so each row is in one of them, whatever is committed meanwhile.
   */
  async plan(request: PlanRequest, signal: AbortSignal): Promise<StatementPlan | undefined> {
    const { tenant, sql, parameters } = request;
    if (request.sharesMax < 2) return undefined;
    const at: StatementAtHand = { sql };
    return this.#lent(tenant, at, signal, async (sandbox) => {
      const statement = await this.#statements.readQuery(sandbox, tenant, sql);
      at.statement = statement;
      const table = splitTableOf(statement, await factsFor(statement.tree, () => functionFacts(sandbox)));
      if (table === undefined) return undefined;
      const query = {
        sandbox,
        tenant,
        statement,
        params: parametersOf(statement, parameters),
        outcome: new Outcome(),
        signal,
      };
      const bounds = await this.#tables.boundsOf(query);
      await using open = disposable(await this.#tables.open(query, bounds));
      const snapshot = open.tables.get(table);
      if (snapshot === undefined || query.outcome.reasons.length > 0) return undefined;
      const { files, times } = await wantedFiles(open, snapshot, bounds.get(table) ?? { times: allTime });
      if (!canBeShared({ columns: snapshot.columns, files })) return undefined;
      // Other files decide which of these rows still exist.
      if (snapshot.keys !== undefined || files.some((file) => file.deletes !== undefined)) return undefined;
      const { splitRowsMin, splitBytesMin, splitFilesMax } = this.#options.config;
      const { rows, bytes } = sizeOf(files);
      if (files.length < 2 || files.length > splitFilesMax || (rows < splitRowsMin && bytes < splitBytesMin))
        return undefined;
      const needs = { open, used: usedColumns(statement) };
      const stored = await this.#tables.views.columnsOf(snapshot, needs);
      const columns = await this.#tables.views.withOverflowValues(
        { name: table, columns: stored },
        needs,
        async () => files,
      );
      const view = { name: table, columns, files: [], times: allTime };
      const session = sessionSql(statement, [view], { tenant, tables: [] });
      const [described] = await sandbox.describe(session, [statement.sql]);
      const answer = { schema: described!.schema, hasAllRows: isUnfiltered(statement) };
      return planOf(request, { name: table, columns, files, times }, answer);
    });
  }

  async *#streamed(
    ticket: Pick<TicketOf<'sql'>, 'tenant' | 'sql' | 'parameters' | 'origin'> &
      QueryPlace & { readonly onTurn?: (() => Promise<void>) | undefined },
    outcome: Outcome,
    signal: AbortSignal,
    start: (query: QueryToStart) => Promise<Started<SandboxResult>>,
  ): AsyncGenerator<FlightMessage> {
    const { sandbox, release } = await this.#options.sandboxes.lend(
      ticket.tenant,
      signal,
      ticket.origin,
      ticket.onTurn,
    );
    const left = new AbortController();
    const leaveToOthers = (reason: GrpcError) => {
      left.abort(reason);
      release();
    };
    const at: StatementAtHand = { sql: ticket.sql };
    try {
      const statement = await this.#statements.readQuery(sandbox, ticket.tenant, ticket.sql, ticket);
      at.statement = statement;
      const params = parametersOf(statement, ticket.parameters);
      const stop = AbortSignal.any([signal, left.signal]);
      using started = await start({ sandbox, tenant: ticket.tenant, statement, params, outcome, signal: stop, at });
      const { schema, batches } = started.result;
      yield outcome.reasons.length === 0 ? { schema } : { schema, appMetadata: outcome.toBytes() };
      for await (const whole of batches) {
        for (const batch of fittingBatches(whole)) {
          const readsAgain = this.#options.sandboxes.unread(ticket.tenant, leaveToOthers, ticket.origin);
          try {
            yield { batch };
          } finally {
            readsAgain();
          }
        }
      }
      yield { appMetadata: outcome.toBytes() };
    } catch (error) {
      throw this.#errorOf(error, at);
    } finally {
      release();
    }
  }

  /** Lends a process for a call that reads no rows. Planning can't be interrupted, so if it takes too long, the process is ended. */
  async #lent<T>(
    tenant: string,
    at: StatementAtHand,
    signal: AbortSignal,
    work: (sandbox: Sandbox) => Promise<T>,
  ): Promise<T> {
    const { sqlTimeoutMs } = this.#options.config;
    const { sandbox, release } = await this.#options.sandboxes.lendBriefly(tenant, signal, this.#options.policy?.key);
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      sandbox.kill();
    }, sqlTimeoutMs);
    try {
      return await work(sandbox);
    } catch (error) {
      if (!isLate) throw this.#errorOf(error, at);
      const message = `planning the statement took longer than ${sqlTimeoutMs} ms (setting querier.sqlTimeoutMs)`;
      throw new GrpcError(Status.DEADLINE_EXCEEDED, message);
    } finally {
      clearTimeout(timer);
      release();
    }
  }

  async #describe(
    sandbox: Sandbox,
    tenant: string,
    statement: CheckedStatement,
    at: StatementAtHand,
    signal: AbortSignal,
  ): Promise<Description> {
    const areRowsKnown = !hasParameters(statement) && !describesOnly(statement);
    const query = areRowsKnown
      ? { sandbox, tenant, statement, params: [], outcome: new Outcome(), signal, at }
      : undefined;
    const { views, announcement } = await this.#tables.described(tenant, statement, signal, query);
    const session = await this.#tables.sessionSql(tenant, statement, views, at);
    const { statementType, schema, parameters } = (await sandbox.describe(session, [statement.sql]))[0]!;
    return {
      statementType,
      schema,
      parameters: parameters.fields.length === 0 ? undefined : parameters,
      announcement: announcementText(announcement),
    };
  }

  /** Opens the tables and starts the query. */
  async #start(query: QueryToStart, first?: FirstRuns): Promise<Started<SandboxResult>> {
    const { sandbox, tenant, statement, params, signal, at } = query;
    const listed = statement.schemaViews.includes('columns')
      ? await this.#listing.of(tenant, (work) => work(sandbox), signal)
      : undefined;
    const run = async (views: readonly TableView[]) => {
      const session = await this.#tables.sessionSql(tenant, statement, views, at, listed);
      return sandbox.query(withWindows(session, views), statement.sql, params, signal, first);
    };
    // The types of a query with parameters aren't announced, because they may depend on the values.
    if (!describesOnly(statement)) return this.#tables.start({ ...query, areTypesKnown: params.length === 0 }, run);
    const { views } = await this.#tables.described(tenant, statement, signal);
    return { result: await run(views), [Symbol.dispose]() {} };
  }

  /** The error as clients see it. */
  #errorOf(error: unknown, at: StatementAtHand): unknown {
    return sqlError(readError(error), this.#options.config, at);
  }
}

const parametersOf = (statement: CheckedStatement, parameters: string | undefined): readonly Parameter[] =>
  parameters === undefined ? [] : withUtcParameters(statement, decodeParameters(parameters, statement.sql));

interface QueryToStart extends RowQuery {
  readonly sandbox: Sandbox;
  readonly params: readonly Parameter[];
  readonly at: StatementAtHand;
}
