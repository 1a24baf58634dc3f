import type { FlightActionHandlers, FlightInfo } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { decodeCommand, encodeCommand } from '../wire/command.ts';
import type { FlightSqlHandlers } from './handlers.ts';
import { metadataResult } from './metadata-commands.ts';
import type { RunningQueries } from './running-queries.ts';
import { ticketOf } from './statement-handle.ts';
import type { TicketSeal } from './ticket-seal.ts';

/** Cancels queries and extends the lifetime of their endpoints. */
export function endpointActions(
  handlers: FlightSqlHandlers,
  running: RunningQueries,
  seal: TicketSeal,
): FlightActionHandlers {
  return {
    /**
     * Cancels a query by the tickets of its endpoints, or by its descriptor if it has no endpoints yet. Results that are
     * being sent from here end with CANCELLED. The handlers cancel everything else.
     */
    async cancel(info, context) {
      const { id, tickets } = queryOf(info, seal);
      const stopped = id !== undefined && running.cancel(id);
      if (!handlers.cancel || (id === undefined && tickets.length === 0))
        return stopped ? 'CANCELLED' : 'NOT_CANCELLABLE';
      const outcome = await handlers.cancel({ ...(id !== undefined && { id }), tickets }, context);
      return stopped && outcome === 'NOT_CANCELLABLE' ? 'CANCELLED' : outcome;
    },

    /** Creates a new ticket for a statement whose ticket is still valid. Tickets of metadata commands never expire. */
    async renew(endpoint, context) {
      const command = decodeCommand(endpoint.ticket);
      if (command?.name === 'TicketStatementQuery') {
        const statementHandle = Buffer.from(seal.seal(seal.open(command.message.statementHandle)));
        const { expirationTime: _, ...rest } = endpoint;
        const expirationTime = seal.expirationTime?.();
        const ticket = encodeCommand('TicketStatementQuery', { statementHandle });
        return { ...rest, ticket, ...(expirationTime && { expirationTime }) };
      }
      if (command && metadataResult(command)) return endpoint;
      if (!command && handlers.renew) return handlers.renew(endpoint, context);
      throw new GrpcError(Status.INVALID_ARGUMENT, 'the endpoint has no ticket to renew');
    },
  };
}

/** The id in this package's own tickets (or in the descriptor of a poll), and the tickets that the handlers created. */
function queryOf({ endpoints, descriptor }: FlightInfo, seal: TicketSeal) {
  let id: string | undefined;
  const tickets: Uint8Array[] = [];
  for (const { ticket } of endpoints) {
    const command = decodeCommand(ticket);
    if (command) id ??= ticketOf(command, seal)?.id;
    else tickets.push(ticket);
  }
  const polled = descriptor?.command && decodeCommand(descriptor.command);
  return { id: id ?? ticketOf(polled, seal)?.id, tickets };
}
