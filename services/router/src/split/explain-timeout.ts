import { GrpcError, Status } from '@signaldb/grpc';
import { countRawHours, type Ticket } from '@signaldb/protocol';
import { splitOf } from '@signaldb/split';
import { type QuerierSource, runAction } from '../querier-pool.ts';

const timeoutMs = 2000;
/** The newest hours never have a roll-up. */
const usualRawHours = 2;

/** Throws an error again. A time-out gets the number of hours that lack a roll-up, if there are many. */
export async function explainTimeout(source: QuerierSource, ticket: Ticket, error: unknown): Promise<never> {
  // The count would tell an account with selectors about hidden rows.
  if (!(error instanceof GrpcError) || error.code !== Status.DEADLINE_EXCEEDED || source.account?.bindings) throw error;
  if (ticket.kind === 'search' || ticket.kind === 'log_search') throw error;
  const rows = (await splitOf(ticket))?.rows;
  const request = rows && { ...rows, tenant: ticket.tenant };
  // Queriers of earlier releases don't know the action.
  const [count] = (request && (await runAction(source, countRawHours, request, { timeoutMs }).catch(() => []))) ?? [];
  if (!count || count.rawHours <= usualRawHours) throw error;
  const cause = `${count.rawHours} of its ${count.hours} hours have no roll-up, so their files were read`;
  throw new GrpcError(error.code, `${error.details}; ${cause}. "signaldb status" shows whether maintenance is behind`);
}
