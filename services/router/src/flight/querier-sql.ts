// Calls to queriers about SQL: descriptions, tables and rows.

import { selectorsOf } from '@signaldb/access';
import type { QueryResult, SqlStatement, StatementDescription } from '@signaldb/flight-sql';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  callAction,
  cancelQuery,
  describeRestricted,
  describeStatement,
  listRestrictedTables,
  listTenantTables,
  queryOutcome,
  requireComplete,
  rowsText,
  schemaOfText,
  type TableDescription,
  type Ticket,
} from '@signaldb/protocol';
import type { Schema } from 'apache-arrow';
import { beginQuery, recordQuery } from '../audit/record-query.ts';
import { type QuerierSource, runAction, runTicket } from '../querier-pool.ts';
import { readSchema } from './row-batches.ts';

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
  const selectors = source.account && selectorsOf(source.account, tenant);
  const [found] = await recordQuery(source, { kind: 'describe', tenant, sql }, signal, () =>
    selectors
      ? runAction(source, describeRestricted, { tenant, sql, selectors }, { signal })
      : runAction(source, describeStatement, { tenant, sql }, { signal }),
  );
  if (!found) throw new GrpcError(Status.INTERNAL, 'the querier sent no description');
  return {
    ...(found.schema && { schema: schemaOfText(found.schema) }),
    ...(found.parameters && { parameters: schemaOfText(found.parameters) }),
    ...(found.announcement && { announcement: found.announcement }),
  };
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

/** The tables of a tenant as SQL sees them. With `wanted`, all but that table may be left out. */
export async function tables(
  source: QuerierSource,
  tenant: string,
  signal: AbortSignal,
  wanted?: string,
): Promise<QuerierTable[]> {
  const selectors = source.account && selectorsOf(source.account, tenant);
  const found = await (selectors
    ? runAction(source, listRestrictedTables, { tenant, selectors }, { signal })
    : runAction(source, listTenantTables, { tenant, wanted }, { signal }));
  return found.map(({ schema, ...table }) => ({ ...table, columns: schemaOfText(schema) }));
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

/** The rows of a ticket. A result that may lack rows is rejected, unless the caller accepts it. */
export async function rowsOf(
  source: QuerierSource,
  ticket: Ticket,
  options: {
    readonly signal: AbortSignal;
    readonly allowPartial: boolean;
    readonly onPartial?: (reasons: readonly string[]) => void;
  },
): Promise<QueryResult> {
  async function* checked() {
    const end = beginQuery(source, ticket, options.signal);
    let failure: unknown;
    try {
      for await (const message of runTicket(source, ticket, { signal: options.signal })) {
        const outcome = message.appMetadata?.length ? queryOutcome.parse(message.appMetadata) : undefined;
        if (outcome && !options.allowPartial) requireComplete(outcome);
        if (outcome?.status === 'PARTIAL') options.onPartial?.(outcome.reasons);
        yield message;
      }
    } catch (error) {
      failure = error;
      throw error;
    } finally {
      end(failure);
    }
  }
  const { schema, batches } = await readSchema(checked());
  if (!schema) throw new GrpcError(Status.INTERNAL, 'the querier sent no schema');
  return { schema, batches };
}
