import type { Parameter } from '@signaldb/duckdb';
import { blankText } from '@signaldb/duckdb/syntax';
import type { FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type Catalog, currentSchema, loadTable, type TableMetadata } from '@signaldb/iceberg';
import { schemaText, type TicketOf } from '@signaldb/protocol';
import type { Sandbox, StatementRun } from '@signaldb/sql-sandbox';
import { Schema } from 'apache-arrow';
import type { Outcome } from '../../query/outcome.ts';
import { restarting } from '../../tables/restarts.ts';
import { decodeParameterRows } from '../parameter-values.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';
import { hasParameters } from '../statement/checked-view.ts';
import type { AlterStatement } from './alter-statement.ts';
import { alteredColumns } from './altered-columns.ts';
import { changeAsInsert } from './change-statement.ts';
import type { TypedParameters } from './change-writer.ts';
import { createColumns, createdColumns, storable, type TableColumns, targetInspection } from './created-table.ts';
import { joinedRuns } from './joined-runs.ts';
import { findNamed, type KnownNames } from './named-table.ts';
import { createPlan, type PlanParts, planMessage } from './plan-message.ts';
import { changedTable, targetTable } from './target-table.ts';
import {
  type ChangeStatement,
  type CreateAsStatement,
  type CreateViewStatement,
  type InsertStatement,
  onlyPieces,
  type WriteStatement,
} from './write-statement.ts';
import { runText, targetSql } from './write-text.ts';
import { viewText } from './written-view.ts';

/** What a session needs to run a statement's query: SQL that makes its tables visible. */
export interface Session {
  readonly setup: readonly string[];
  close(): void;
}

/** What is needed to run a query, and not only to describe it. */
export interface RowsWanted {
  readonly outcome: Outcome;
  readonly sandbox: Sandbox;
  readonly signal: AbortSignal;
  /** The query's parameters. Undefined if there are several rows of them. */
  readonly params: readonly Parameter[] | undefined;
}

export interface WriteServiceOptions extends KnownNames {
  readonly catalog: Catalog;
  /** Checks that a query only reads. `view` is the view that it belongs to, which can't read itself. */
  readonly check: (sandbox: Sandbox, tenant: string, sql: string, view?: string) => Promise<CheckedStatement>;
  /** Opens the tables that a query reads, with their rows or with their columns alone. */
  readonly open: (tenant: string, query: CheckedStatement, rows: RowsWanted | undefined) => Promise<Session>;
}

/** The description of a statement that wasn't run. */
export interface WriteDescription {
  readonly statementType: WriteStatement['kind'];
  /** With DuckDB's types. Undefined if there are none. */
  readonly parameters: Schema | undefined;
}

/** A statement whose rows are to be written. */
interface RowWrite {
  readonly sandbox: Sandbox;
  readonly tenant: string;
  readonly statement: CreateAsStatement | InsertStatement;
  /** The table that the statement names, if it exists. */
  readonly existing: string | undefined;
  /** The statement is run once for each row of parameters. */
  readonly params: readonly (readonly Parameter[])[];
  readonly outcome: Outcome;
  readonly signal: AbortSignal;
}

const noSession: Session = { setup: [], close: () => {} };

/**
 * Statements that write. DuckDB runs them on a temporary table with the columns of the table that the statement names. So DuckDB checks
 * types, casts, lists of columns, NOT NULL and parameters. The caller then writes the rows of the temporary table.
 */
export class WriteService {
  readonly #options: WriteServiceOptions;

  constructor(options: WriteServiceOptions) {
    this.#options = options;
  }

  /** Refuses what `run` would refuse, except for errors that depend on values. */
  async describe(sandbox: Sandbox, tenant: string, statement: WriteStatement): Promise<WriteDescription> {
    const { kind: statementType } = statement;
    await checkTableName(sandbox, statement);
    const existing = await findNamed(statement, tenant, this.#options);
    if (isChange(statement)) {
      const table = changedTable(await this.#load(tenant, existing!), existing!, statement.kind);
      const described = async (typed: TypedParameters): Promise<WriteDescription> => {
        const insert = changeAsInsert(statement, table, typed);
        const { parameters } = await this.describe(sandbox, tenant, insert.statement).catch((error: unknown) => {
          throw insert.errorOf(error);
        });
        return { statementType, parameters };
      };
      // An operand may need another type than its column, as in `day = day + ?`.
      return described('operands').catch(() => described('values'));
    }
    if (statement.kind === 'DROP_TABLE' || statement.kind === 'DROP_VIEW')
      return { statementType, parameters: undefined };
    if (statement.kind === 'CREATE_VIEW') {
      if (!isNothingToDo(statement, existing)) await this.#viewColumns(sandbox, tenant, statement, existing);
      return { statementType, parameters: undefined };
    }
    if (statement.kind === 'CREATE_TABLE' || statement.kind === 'ALTER_TABLE') {
      const hasTypes = statement.kind === 'CREATE_TABLE' || statement.change !== 'other';
      if (hasTypes && !isNothingToDo(statement, existing)) await createColumns(sandbox, statement);
      return { statementType, parameters: undefined };
    }
    const query = await this.#query(sandbox, tenant, statement);
    const session = query ? await this.#options.open(tenant, query, undefined) : noSession;
    try {
      // DuckDB knows the types of CREATE TABLE AS's parameters only when they are bound. Those of its query are the same.
      const isCreate = statement.kind === 'CREATE_TABLE_AS';
      const text = isCreate ? undefined : runText(statement, query?.sql);
      const target = isCreate ? [] : [targetTable(await this.#load(tenant, existing!), existing!, statement).sql];
      const [found] = await sandbox
        .describe([...session.setup, ...target], [text?.sql ?? query!.sql])
        .catch((error: unknown) => {
          throw text ? text.errorOf(error) : error;
        });
      if (isCreate) storable(found!.schema);
      const { parameters } = found!;
      return { statementType, parameters: parameters.fields.length === 0 ? undefined : parameters };
    } finally {
      session.close();
    }
  }

  /** Runs a statement. The first message is a `WritePlan`, which says what to do with which table. The rows to write follow. */
  async *run(
    sandbox: Sandbox,
    statement: WriteStatement,
    ticket: TicketOf<'write'>,
    outcome: Outcome,
    signal: AbortSignal,
  ): AsyncGenerator<FlightMessage> {
    const { tenant } = ticket;
    await checkTableName(sandbox, statement);
    const existing = await findNamed(statement, tenant, this.#options);
    if (isNothingToDo(statement, existing)) yield planMessage({ action: 'none' });
    else if (statement.kind === 'DROP_TABLE') yield planMessage({ action: 'drop_table', table: existing! });
    else if (statement.kind === 'DROP_VIEW') yield planMessage({ action: 'drop_view', table: existing! });
    else if (statement.kind === 'CREATE_VIEW') {
      const columns = await this.#viewColumns(sandbox, tenant, statement, existing);
      yield planMessage({ ...createPlan('create_view', statement, columns), sql: viewText(statement, ticket.sql) });
    } else if (statement.kind === 'ALTER_TABLE')
      yield planMessage(await this.#alteration(sandbox, tenant, existing!, statement));
    else if (isChange(statement)) {
      const table = changedTable(await this.#load(tenant, existing!), existing!, statement.kind);
      const insert = changeAsInsert(statement, table);
      try {
        yield* this.run(sandbox, insert.statement, ticket, outcome, signal);
      } catch (error) {
        throw insert.errorOf(error);
      }
    } else if (statement.kind === 'CREATE_TABLE') {
      yield planMessage(createPlan('create_table', statement, await createColumns(sandbox, statement)));
    } else {
      const params = ticket.parameters === undefined ? [[]] : decodeParameterRows(ticket.parameters);
      if (statement.kind === 'CREATE_TABLE_AS' && params.length > 1)
        throw new GrpcError(Status.INVALID_ARGUMENT, 'CREATE TABLE AS takes one row of parameters');
      yield* this.#rows({ sandbox, tenant, statement, existing, params, outcome, signal });
    }
  }

  /** Answers with the plan and the rows to write. */
  async *#rows(write: RowWrite): AsyncGenerator<FlightMessage> {
    const { sandbox, tenant, statement, params, outcome, signal } = write;
    const query = await this.#query(sandbox, tenant, statement);
    const wanted = { outcome, sandbox, signal, params: params.length === 1 ? params[0] : undefined };
    // A file may have been replaced after it was listed. This shows before the first message, so the query can start again.
    const { session, messages, first } = await restarting(['fileGone'], async () => {
      const session = query ? await this.#options.open(tenant, query, wanted) : noSession;
      const messages = this.#rowsIn(session, query, write);
      const first = await messages.next().catch((error) => {
        session.close();
        throw error;
      });
      return { session, messages, first };
    });
    try {
      yield first.value;
      yield* messages;
    } finally {
      await messages.return(undefined);
      session.close();
    }
  }

  async *#rowsIn(
    session: Session,
    query: CheckedStatement | undefined,
    { sandbox, tenant, statement, existing, params, outcome, signal }: RowWrite,
  ): AsyncGenerator<FlightMessage> {
    if (outcome.reasons.length > 0) {
      const why = outcome.reasons.join('; ');
      throw new GrpcError(
        Status.UNAVAILABLE,
        `nothing was written, because the query’s result would be incomplete: ${why}`,
      );
    }
    const text = runText(statement, query?.sql);
    if (statement.kind === 'CREATE_TABLE_AS') {
      const runs = [{ type: 'CREATE', sql: text.sql, params }] as const;
      const created = await sandbox
        .query(session.setup, `FROM ${targetSql}`, [], signal, { runs, inspect: targetInspection })
        .catch((error: unknown) => {
          throw text.errorOf(error);
        });
      const { schema } = createdColumns(created);
      yield planMessage(createPlan('create_table_as', statement, { schema, primaryKey: [] }), created.schema);
      for await (const batch of created.batches) yield { batch };
      return;
    }
    const target = targetTable(await this.#load(tenant, existing!), existing!, statement);
    const insert = (runs: readonly StatementRun[]) =>
      sandbox.query([...session.setup, target.sql], target.rows, [], signal, { runs });
    const inserted = await insert(joinedRuns(statement, text, params))
      .catch((error: unknown) => {
        if (params.length === 1 || statement.row === undefined) throw error;
        // The error of a joined run doesn't say which row caused it.
        return insert([{ type: 'INSERT', sql: text.sql, params }]);
      })
      .catch((error: unknown) => {
        throw text.errorOf(error);
      });
    yield planMessage({ action: 'insert', table: existing!, schemaId: target.schemaId }, inserted.schema);
    for await (const batch of inserted.batches) yield { batch };
  }

  /** The query of the statement, after checking that it only reads. */
  async #query(
    sandbox: Sandbox,
    tenant: string,
    { sql, query }: Pick<InsertStatement, 'sql' | 'query'>,
    view?: string,
  ): Promise<CheckedStatement | undefined> {
    if (query.length === 0) return undefined;
    const text = onlyPieces(sql, query);
    const checked = await this.#options.check(sandbox, tenant, text, view);
    if (checked.isExplain || checked.sql.length !== text.length)
      throw new GrpcError(
        Status.INVALID_ARGUMENT,
        'the result of this query can’t be written; select from a table instead',
      );
    return checked;
  }

  /** The columns of a new view. Its query must be one that everybody who reads the view may run. */
  async #viewColumns(
    sandbox: Sandbox,
    tenant: string,
    statement: CreateViewStatement,
    existing: string | undefined,
  ): Promise<TableColumns> {
    const query = (await this.#query(sandbox, tenant, statement, existing ?? statement.table.name))!;
    if (hasParameters(query))
      throw new GrpcError(Status.INVALID_ARGUMENT, 'the query of a view can’t have parameters; write the values');
    const session = await this.#options.open(tenant, query, undefined);
    try {
      return await createColumns(sandbox, statement, { setup: session.setup, query: query.sql });
    } finally {
      session.close();
    }
  }

  async #alteration(sandbox: Sandbox, tenant: string, name: string, statement: AlterStatement): Promise<PlanParts> {
    const { change, changes } = statement;
    const plan = { action: 'alter_table', table: name } as const;
    if (change === 'other' && !statement.ifColumnExists) return { ...plan, changes };
    const columns = currentSchema(await this.#load(tenant, name)).fields;
    if (change === 'other') {
      const names = new Set(columns.map((column) => column.name.toLowerCase()));
      const dropsAny = changes.dropColumns!.some((column) => names.has(column.toLowerCase()));
      return dropsAny ? { ...plan, changes } : { action: 'none' };
    }
    const altered = alteredColumns(statement, { name, columns }, await createColumns(sandbox, statement));
    if (altered.length === 0) return { action: 'none' };
    return { ...plan, changes: { ...changes, schemaIpc: schemaText(new Schema(altered)) } };
  }

  async #load(tenant: string, name: string): Promise<TableMetadata> {
    const metadata = await loadTable(this.#options.catalog, tenant, name);
    if (metadata === undefined) throw new GrpcError(Status.NOT_FOUND, `the table ${name} was dropped`);
    return metadata;
  }
}

/**
 * Checks the table's name by parsing it alone, because the statement that runs has another name in its place.
 * @throws DuckDbError with the place in the user's text
 */
async function checkTableName(sandbox: Sandbox, { sql, table }: WriteStatement): Promise<void> {
  const from = 'FROM ';
  const before = blankText(sql.slice(0, table.start - from.length));
  await sandbox.parse(`${before}${from}${sql.slice(table.start, table.end)}`);
}

const isChange = (statement: WriteStatement): statement is ChangeStatement =>
  ['UPDATE', 'DELETE', 'MERGE'].includes(statement.kind);

const isNothingToDo = (statement: WriteStatement, existing: string | undefined): boolean =>
  'ifExists' in statement
    ? existing === undefined
    : 'ifNotExists' in statement && statement.ifNotExists && existing !== undefined;
