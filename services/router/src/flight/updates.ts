// Runs statements that write. A querier runs them on temporary tables and returns what has to be done. The router does
// this through an acceptor.
import type { CallContext, FlightMessage } from '@signaldb/flight';
import type { SqlStatement } from '@signaldb/flight-sql';
import { GrpcError, Status } from '@signaldb/grpc';
import { rowsText, type Ticket, type WritePlan, writePlan } from '@signaldb/protocol';
import type { RecordBatch } from 'apache-arrow';
import { type QuerierSource, runTicket } from '../querier-pool.ts';
import { inSteps } from './row-batches.ts';
import { writeRows } from './row-writer.ts';
import { tableActions } from './table-actions.ts';
import { acceptorOf, writeOptions } from './write-options.ts';
import type { AcceptorFor } from './writes.ts';

export interface UpdateDeps {
  readonly tenant: string;
  readonly source: QuerierSource;
  readonly acceptorFor: AcceptorFor;
}

/**
 * Runs statements that write, once for each row of parameters. Nothing is sent to the acceptor before the statement has
 * succeeded for all rows of parameters. Up to 8 MiB of rows are written in one step, so either all of them or none.
 * More rows are written in several steps, each exactly once. Returns the number of written rows, which is 0 for
 * statements that create, change or drop a table or view.
 */
export function updateHandler({ tenant, source, acceptorFor }: UpdateDeps) {
  return async (statement: SqlStatement, context: Pick<CallContext, 'metadata' | 'signal'>): Promise<number> => {
    const { signal } = context;
    const { durability, idempotencyKey } = writeOptions(context);
    const acceptor = acceptorOf(acceptorFor, tenant);
    const messages = runTicket(source, ticketOf(tenant, statement), { signal })[Symbol.asyncIterator]();
    try {
      const first = await messages.next();
      const plan = planOf(first.done ? undefined : first.value);
      const tables = tableActions(acceptor, tenant, { signal, key: idempotencyKey });
      const { action, table } = plan;
      if (action === 'none') return 0;
      if (action === 'drop_table') {
        if (!(await tables.drop(table))) throw new GrpcError(Status.NOT_FOUND, `there is no table ${table} any more`);
        return 0;
      }
      if (action === 'create_view') {
        const { sql = '', schemaIpc, orReplace } = plan;
        if (!(await tables.createView({ name: table, sql, schemaIpc, orReplace })))
          throw new GrpcError(Status.ALREADY_EXISTS, `there is a table or view ${table} already`);
        return 0;
      }
      if (action === 'drop_view') {
        if (!(await tables.dropView(table)))
          throw new GrpcError(Status.NOT_FOUND, `there is no view ${table} any more`);
        return 0;
      }
      if (action === 'alter_table') {
        await tables.alter(table, plan.changes ?? {});
        return 0;
      }
      if (action !== 'insert') {
        const { schemaIpc, primaryKey, orReplace } = plan;
        const tableType = primaryKey.length > 0 ? 'primary_key' : 'append_only';
        if (!(await tables.create({ name: table, schemaIpc, primaryKey, tableType, orReplace })))
          throw new GrpcError(Status.ALREADY_EXISTS, `there is a table ${table} already`);
        if (action === 'create_table') return 0;
      }
      const batches = inSteps(batchesOf(messages));
      return await writeRows({
        acceptor,
        tenant,
        table,
        // It stays if its rows can't be stored, because others may have written to it since.
        isNewTable: action === 'create_table_as',
        durability,
        idempotencyKey,
        schemaId: plan.schemaId,
        batches,
        signal,
      });
    } finally {
      await messages.return?.(undefined);
    }
  };
}

function ticketOf(tenant: string, { sql, parameters }: SqlStatement): Ticket {
  return { kind: 'write', tenant, sql, parameters: parameters && rowsText(parameters) };
}

function planOf(message: FlightMessage | undefined): WritePlan {
  if (!message?.appMetadata?.length)
    throw new GrpcError(Status.INTERNAL, 'the querier did not say what is to be written');
  return writePlan.parse(message.appMetadata);
}

async function* batchesOf(messages: AsyncIterator<FlightMessage>): AsyncGenerator<RecordBatch> {
  for (let next = await messages.next(); !next.done; next = await messages.next())
    if (next.value.batch) yield next.value.batch;
}
