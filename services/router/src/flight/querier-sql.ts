// Calls to queriers about SQL: descriptions, tables and rows.
import type { FlightMessage } from '@signaldb/flight';
import type { QueryResult, SqlStatement, StatementDescription } from '@signaldb/flight-sql';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  callAction,
  cancelQuery,
  describeStatement,
  listTenantTables,
  planStatement,
  queryOutcome,
  requireComplete,
  rowsText,
  schemaOfText,
  type TableDescription,
  type Ticket,
  type TicketOf,
} from '@signaldb/protocol';
import type { RecordBatch, Schema } from 'apache-arrow';
import { type QuerierSource, runAction, runTicket } from '../querier-pool.ts';

export interface QuerierTable
  extends Pick<TableDescription, 'name' | 'type' | 'rows' | 'bytes' | 'primaryKey' | 'announcement'> {
  /** Comments and similar facts are in the metadata of the fields. */
  readonly columns: Schema;
}

/** Describes a statement. Throws the errors that running it would throw. */
export async function describe(
  source: QuerierSource,
  tenant: string,
  sql: string,
  signal: AbortSignal,
): Promise<StatementDescription> {
  const [found] = await runAction(source, describeStatement, { tenant, sql }, { signal });
  if (!found) throw new GrpcError(Status.INTERNAL, 'the querier sent no description');
  return {
    ...(found.schema && { schema: schemaOfText(found.schema) }),
    ...(found.parameters && { parameters: schemaOfText(found.parameters) }),
    ...(found.announcement && { announcement: found.announcement }),
  };
}

/** How a query is divided among queriers. */
export interface SplitQuery {
  readonly schema: Schema;
  readonly shares: readonly TicketOf<'share'>[];
  readonly totalRecords: number;
  readonly totalBytes: number;
}

const unplanned: ReadonlySet<number> = new Set([Status.INVALID_ARGUMENT, Status.NOT_FOUND, Status.UNIMPLEMENTED]);

/** Asks how to divide a query into at most `sharesMax` parts. Undefined if its result is small or can't be divided. */
export async function split(
  source: QuerierSource,
  query: { readonly tenant: string; readonly sql: string; readonly sharesMax: number },
  signal: AbortSignal,
): Promise<SplitQuery | undefined> {
  const [found] = await runAction(source, planStatement, query, { signal }).catch((error) => {
    // If planning fails, the statement is described next, which reports the error. During an upgrade, a querier of the
    // previous version doesn't know this action.
    if (error instanceof GrpcError && unplanned.has(error.code)) return [];
    throw error;
  });
  if (!found?.schema || found.shares.length === 0) return undefined;
  return { ...found, schema: schemaOfText(found.schema) };
}

/** Cancels a query on every querier. Returns whether all of them have confirmed that they won't run it any more. */
export async function cancelEverywhere(
  source: QuerierSource,
  query: { readonly tenant: string; readonly queryId: string },
  signal: AbortSignal,
): Promise<boolean> {
  const outcomes = await Promise.allSettled(
    source.queriers().map((querier) => callAction(querier, cancelQuery, query, { signal })),
  );
  return outcomes.length > 0 && outcomes.every(({ status }) => status === 'fulfilled');
}

/** The tables of a tenant as SQL sees them. */
export async function tables(source: QuerierSource, tenant: string, signal: AbortSignal): Promise<QuerierTable[]> {
  const found = await runAction(source, listTenantTables, { tenant }, { signal });
  return found.map(({ schema, ...table }) => ({ ...table, columns: schemaOfText(schema) }));
}

/** Runs a query. An answer that may lack rows is refused, unless the caller accepts it. */
export async function query(
  source: QuerierSource,
  tenant: string,
  statement: SqlStatement,
  options: { readonly signal: AbortSignal; readonly allowPartial: boolean },
): Promise<QueryResult> {
  return rowsOf(source, sqlTicket(tenant, statement), options);
}

/** The ticket for a statement. */
export function sqlTicket(tenant: string, statement: SqlStatement): Ticket {
  return {
    kind: 'sql',
    tenant,
    sql: statement.sql,
    queryId: statement.id,
    announcement: statement.announcement,
    parameters: statement.parameters && rowsText(statement.parameters),
  };
}

/** The rows of a ticket. Throws the errors of `query`. */
export async function rowsOf(
  source: QuerierSource,
  ticket: Ticket,
  options: { readonly signal: AbortSignal; readonly allowPartial: boolean },
): Promise<QueryResult> {
  const messages = runTicket(source, ticket, { signal: options.signal })[Symbol.asyncIterator]();
  const waiting: RecordBatch[] = [];
  for (;;) {
    const next = await messages.next();
    if (next.done) throw new GrpcError(Status.INTERNAL, 'the querier sent no schema');
    checkWhole(next.value, options.allowPartial);
    const schema = next.value.schema ?? next.value.batch?.schema;
    if (next.value.batch) waiting.push(next.value.batch);
    if (schema) return { schema, batches: rest(waiting, messages, options.allowPartial) };
  }
}

function checkWhole(message: FlightMessage, allowPartial: boolean): void {
  if (!allowPartial && message.appMetadata?.length) requireComplete(queryOutcome.parse(message.appMetadata));
}

async function* rest(
  first: readonly RecordBatch[],
  messages: AsyncIterator<FlightMessage>,
  allowPartial: boolean,
): AsyncGenerator<RecordBatch> {
  try {
    yield* first;
    for (let next = await messages.next(); !next.done; next = await messages.next()) {
      checkWhole(next.value, allowPartial);
      if (next.value.batch) yield next.value.batch;
    }
  } finally {
    await messages.return?.();
  }
}
