// What a ticket of DoGet asks a querier for.

import { GrpcError, Status } from '@signaldb/grpc';
import { z } from 'zod';
import { type Content, fields, type Message, requestMessage, variants } from '../message.ts';
import { logTickets } from './logs/log-tickets.ts';
import { metricTickets } from './metrics/metric-tickets.ts';
import { type Restricted, restrictableKinds, restrictions } from './restrictions.ts';
import { queryOrigin } from './running-queries.ts';
import { sqlTickets } from './sql/sql-tickets.ts';
import { traceTickets } from './traces/trace-tickets.ts';
import { usageTickets } from './usage.ts';

/** Routers seal tickets and actions for queriers with the cluster's key of this purpose. A querier accepts nothing else. */
export const ticketKeyPurpose = 'querier tickets';

const kinds = { ...sqlTickets, ...traceTickets, ...metricTickets, ...logTickets, ...usageTickets };

// A restricted ticket is nested, so that a client which holds it can't pass it off as another request for its tenant.
const wireTicket = requestMessage(
  'ticket',
  z.intersection(
    variants({ ...kinds, restricted: fields({ restrictions, ticket: variants(kinds) }) }),
    fields({ origin: queryOrigin.optional() }),
  ),
);
export type Ticket = Exclude<Content<typeof wireTicket>, { kind: 'restricted' }> & Restricted;

/** Times are in nanoseconds since 1970. */
export const ticketMessage: Message<Ticket> = {
  encode: (ticket) =>
    wireTicket.encode(
      ticket.restrictions
        ? { kind: 'restricted', restrictions: ticket.restrictions, ticket, origin: ticket.origin }
        : ticket,
    ),
  parse(bytes) {
    const parsed = wireTicket.parse(bytes);
    if (parsed.kind !== 'restricted') return parsed;
    if (restrictableKinds.has(parsed.ticket.kind))
      return { ...parsed.ticket, restrictions: parsed.restrictions, ...(parsed.origin && { origin: parsed.origin }) };
    throw new GrpcError(
      Status.PERMISSION_DENIED,
      `selectors can't filter a request of the kind "${parsed.ticket.kind}"`,
    );
  },
};
export type TicketOf<K extends Ticket['kind']> = Extract<Ticket, { kind: K }>;
