// Forwards writes to the acceptors. The streams pass through unchanged in both directions.

import { accountOf, checkWrite, tenantHeader } from '@signaldb/access';
import type { CallContext, FlightClient, FlightService } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { tableActions } from '@signaldb/protocol';
import { ackHeadersFor } from '@signaldb/protocol/write-stream';

/** Returns the acceptor for a tenant's writes. Undefined if none is registered. */
export type AcceptorFor = (tenant: string) => FlightClient | undefined;

/** The writes of one tenant. */
export function forwardWrites(
  tenant: string,
  acceptorFor: AcceptorFor,
): Pick<FlightService, 'doPut' | 'doExchange' | 'doAction'> {
  const target = (context: CallContext) => {
    const acceptor = acceptorFor(tenant);
    if (!acceptor) throw new GrpcError(Status.UNAVAILABLE, 'no acceptor is registered yet; try again in a moment');
    const metadata = { [tenantHeader]: tenant, ...ackHeadersFor(context.metadata) };
    return { acceptor, options: { metadata, signal: context.signal } };
  };
  return {
    doPut(messages, context) {
      checkWrite(accountOf(context));
      const { acceptor, options } = target(context);
      return acceptor.doPut(messages, options);
    },
    doExchange(messages, context) {
      checkWrite(accountOf(context));
      const { acceptor, options } = target(context);
      return acceptor.doExchange(messages, options);
    },
    doAction(action, context) {
      if (tableActions.find(({ type }) => type === action.type)?.clients !== 'all') checkWrite(accountOf(context));
      const { acceptor, options } = target(context);
      return acceptor.doAction(action, options);
    },
  };
}
