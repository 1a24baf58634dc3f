import { type ClusterKey, clockOffsetMsMax } from '@signaldb/cluster';
import type { FlightClient } from '@signaldb/flight';
import { createHmacSeal, type TicketSeal } from '@signaldb/flight-sql';
import { ticketKeyPurpose } from '@signaldb/protocol';

/** Seals tickets for clients, with an expiry time. @throws GrpcError UNAVAILABLE until the cluster's key is known */
export function querierSeal(clusterKey: ClusterKey, lifetimeMs: number): TicketSeal {
  return createHmacSeal({ key: clusterKey.derive(ticketKeyPurpose), lifetimeMs, nowMs: clusterKey.now });
}

/** Wraps a querier so that tickets and actions are sealed before they are sent. */
export function sealedQuerier(querier: FlightClient, clusterKey: ClusterKey): Pick<FlightClient, 'doGet' | 'doAction'> {
  const seal = (content: Uint8Array) => querierSeal(clusterKey, clockOffsetMsMax).seal(content);
  return {
    doGet: (ticket, options) => querier.doGet(seal(ticket), options),
    doAction: ({ type, body }, options) => querier.doAction({ type, body: seal(body) }, options),
  };
}
