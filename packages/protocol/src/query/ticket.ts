// What a ticket of DoGet asks a querier for.
import { type Content, requestMessage, variants } from '../message.ts';
import { logTickets } from './logs/log-tickets.ts';
import { metricTickets } from './metrics/metric-tickets.ts';
import { sqlTickets } from './sql/sql-tickets.ts';
import { traceTickets } from './traces/trace-tickets.ts';
import { usageTickets } from './usage.ts';

/** Routers seal tickets and actions for queriers with the cluster's key of this purpose. A querier accepts nothing else. */
export const ticketKeyPurpose = 'querier tickets';

/** Times are in nanoseconds since 1970. */
export const ticketMessage = requestMessage(
  'ticket',
  variants({ ...sqlTickets, ...traceTickets, ...metricTickets, ...logTickets, ...usageTickets }),
);
export type Ticket = Content<typeof ticketMessage>;
export type TicketOf<K extends Ticket['kind']> = Extract<Ticket, { kind: K }>;
