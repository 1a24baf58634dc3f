import type { Parameter } from '@signaldb/duckdb';
import { blankText } from '@signaldb/duckdb/syntax';
import type { FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type Catalog, currentSchema, loadTable, type TableMetadata } from '@signaldb/iceberg';
import { schemaText, type TicketOf } from '@signaldb/protocol';
import type { Sandbox, SandboxResult, SessionStep, StatementRun } from '@signaldb/sql-sandbox';
import { Schema } from 'apache-arrow';
import type { Outcome } from '../../query/outcome.ts';
import { decodeParameterRows } from '../parameter-values.ts';
import { withWindows } from '../session.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';
import { hasParameters } from '../statement/checked-view.ts';
import type { StatementReader } from '../statement-reader.ts';
import type { StatementTables } from '../statement-tables.ts';
import type { AlterStatement } from './alter-statement.ts';
import { alteredColumns } from './altered-columns.ts';
import { changeAsInsert } from './change-statement.ts';
import type { TypedParameters } from './change-writer.ts';
import { createColumns, createdColumns, createTarget, storable, type TableColumns } from './created-table.ts';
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
import { runText } from './write-text.ts';
import { viewText } from './written-view.ts';

export interface WriteServiceOptions extends KnownNames {
  readonly catalog: Catalog;
  readonly statements: StatementReader;
  readonly sessions: StatementTables;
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
      // An operand may need another type than its column, as in `day = day + ?`, and not all kinds of times can be compared.
      return described('operands')
        .catch(() => described('intervals'))
        .catch(() => described('values'));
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
    const setup = query ? await this.#options.sessions.describedSql(tenant, query) : [];
    // DuckDB knows the types of CREATE TABLE AS's parameters only when they are bound. Those of its query are the same.
    const isCreate = statement.kind === 'CREATE_TABLE_AS';
    const text = isCreate ? undefined : runText(statement, query?.sql);
    const target = isCreate ? [] : [targetTable(await this.#load(tenant, existing!), existing!, statement).sql];
    const [found] = await sandbox.describe([...setup, ...target], [text?.sql ?? query!.sql]).catch((error: unknown) => {
      throw text ? text.errorOf(error) : error;
    });
    if (isCreate) storable(found!.schema);
    const { parameters } = found!;
    return { statementType, parameters: parameters.fields.length === 0 ? undefined : parameters };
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
    else if (ticket.isLocked === false && isChange(statement)) yield planMessage({ action: 'lock', table: existing! });
    else if (statement.kind === 'DROP_TABLE') yield planMessage({ action: 'drop_table', table: existing! });
    else if (statement.kind === 'DROP_VIEW') yield planMessage({ action: 'drop_view', table: existing! });
    else if (statement.kind === 'CREATE_VIEW') {
      const columns = await this.#viewColumns(sandbox, tenant, statement, existing);
      yield planMessage({ ...createPlan('create_view', statement, columns), sql: viewText(statement, ticket.sql) });
    } else if (statement.kind === 'ALTER_TABLE')
      yield planMessage(await this.#alteration(sandbox, tenant, existing!, statement));
    else if (isChange(statement)) {
      const table = changedTable(await this.#load(tenant, existing!), existing!, statement.kind);
      if (table.keys.length === 0 && ticket.isLocked === undefined)
        throw new GrpcError(Status.UNAVAILABLE, 'DELETE without a primary key works once the routers are upgraded');
      const insert = changeAsInsert(statement, table);
      try {
        yield* this.run(sandbox, insert.statement, ticket, outcome, signal);
      } catch (error) {
        throw insert.errorOf(error);
      }
    } else if (statement.kind === 'CREATE_TABLE') {
      yield planMessage(createPlan('create_table', statement, await createColumns(sandbox, statement)));
    } else {
      const params = ticket.parameters === undefined ? [[]] : decodeParameterRows(ticket.parameters, statement.sql);
      if (statement.kind === 'CREATE_TABLE_AS' && params.length > 1)
        throw new GrpcError(Status.INVALID_ARGUMENT, 'CREATE TABLE AS takes one row of parameters');
      const query = await this.#query(sandbox, tenant, statement);
      // Rows that are computed from the table's own rows could undo another write.
      if (ticket.isLocked === false && existing !== undefined && query?.tables.includes(existing))
        yield planMessage({ action: 'lock', table: existing });
      else yield* this.#rows({ sandbox, tenant, statement, existing, params, outcome, signal }, query);
    }
  }

  /** Answers with the plan and the rows to write. */
  async *#rows(write: RowWrite, query: CheckedStatement | undefined): AsyncGenerator<FlightMessage> {
    const { tenant, params } = write;
    const { sessions } = this.#options;
    using started =
      query &&
      (await sessions.start(
        { ...write, statement: query, params: params.length === 1 ? params[0] : undefined },
        async (views) =>
          this.#runRows(write, withWindows(await sessions.sessionSql(tenant, query, views), views), query),
      ));
    const { plan, rows } = started?.result ?? (await this.#runRows(write, [], undefined));
    yield planMessage(plan, rows.schema);
    for await (const batch of rows.batches) yield { batch };
  }

  async #runRows(
    { sandbox, tenant, statement, existing, params, outcome, signal }: RowWrite,
    setup: readonly SessionStep[],
    query: CheckedStatement | undefined,
  ): Promise<{ readonly plan: PlanParts; readonly rows: SandboxResult }> {
    if (outcome.reasons.length > 0) {
      const why = outcome.reasons.join('; ');
      throw new GrpcError(
        Status.UNAVAILABLE,
        `nothing was written, because the query’s result would be incomplete: ${why}`,
      );
    }
    const text = runText(statement, query?.sql);
    if (statement.kind === 'CREATE_TABLE_AS') {
      const rows = await createTarget(sandbox, text, { setup, params, signal });
      return { plan: createPlan('create_table_as', statement, { ...createdColumns(rows), primaryKey: [] }), rows };
    }
    const target = targetTable(await this.#load(tenant, existing!), existing!, statement);
    const insert = (runs: readonly StatementRun[]) =>
      sandbox.query([...setup, target.sql], target.rows, [], signal, { runs });
    const inserted = await insert(joinedRuns(statement, text, params))
      .catch((error: unknown) => {
        if (params.length === 1 || statement.row === undefined) throw error;
        // The error of a joined run doesn't say which row caused it.
        return insert([{ type: 'INSERT', sql: text.sql, params }]);
      })
      .catch((error: unknown) => {
        throw text.errorOf(error);
      });
    return { plan: { ...target.plan, table: existing! }, rows: inserted };
  }

  /** The query of the statement, after checking that it only reads. Undefined if there is nothing to check. */
  async #query(
    sandbox: Sandbox,
    tenant: string,
    { sql, query, isLiteral }: Pick<InsertStatement, 'sql' | 'query' | 'isLiteral'>,
    view?: string,
  ): Promise<CheckedStatement | undefined> {
    if (query.length === 0 || isLiteral) return undefined;
    const text = onlyPieces(sql, query);
    const checked = await this.#options.statements.readQuery(sandbox, tenant, text, { view });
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
    const setup = await this.#options.sessions.describedSql(tenant, query);
    return createColumns(sandbox, statement, { setup, query: query.sql });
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
