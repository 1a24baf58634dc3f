import { accountOf } from '@signaldb/access';
import type { CallContext, FlightEndpoint } from '@signaldb/flight';
import type { TicketSeal } from '@signaldb/flight-sql';
import { type Ticket, ticketMessage } from '@signaldb/protocol';
import { dashboardHeader } from '../audit/record-query.ts';
import { type QuerierSource, sourceFor, ticketFor } from '../querier-pool.ts';
import { allowsPartial } from '../query-call.ts';
import { checkTicketTenant } from './call-tenant.ts';
import type { TenantBackend } from './writes.ts';

/** What the Flight service of one tenant works with. */
export interface TenantFlights extends TenantBackend {
  /** Seals tickets for queriers, with the lifetime that they have for this caller. */
  readonly seal: (context: CallContext) => TicketSeal;
  /** Whether clients may connect to queriers directly. */
  readonly directEndpoints: boolean;
}

/** The queriers, with the selectors of a call's account. */
export const sourceOf = ({ source }: TenantBackend, context: CallContext): QuerierSource =>
  sourceFor(source, accountOf(context), context.metadata.get(dashboardHeader));

/** Options for fetching the rows of a call. */
export const fetchOptions = (context: CallContext) => ({
  signal: context.signal,
  allowPartial: allowsPartial((name) => context.metadata.get(name)),
});

/** Reads a ticket that a client has sent. Throws the errors of the seal and of `checkTicketTenant`. */
export function openTicket(bytes: Uint8Array, seal: TicketSeal, context: CallContext): Ticket {
  const ticket = ticketMessage.parse(seal.open(bytes));
  checkTicketTenant(context, ticket.tenant);
  return ticket;
}

/** Creates an endpoint with an expiry time. Routers and queriers both accept its ticket. */
export function sealedEndpoint(
  ticket: Ticket,
  flights: TenantFlights,
  context: CallContext,
  locations: readonly string[] = [],
): FlightEndpoint {
  const seal = flights.seal(context);
  const expirationTime = seal.expirationTime?.();
  return {
    ticket: seal.seal(ticketMessage.encode(ticketFor(sourceOf(flights, context), ticket))),
    locations,
    ...(expirationTime && { expirationTime }),
  };
}
