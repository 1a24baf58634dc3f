import type { Access } from '@signaldb/access';
import { type ClusterKey, clockOffsetMsMax } from '@signaldb/cluster';
import {
  type CallContext,
  type FlightClient,
  type FlightMessage,
  type FlightService,
  openHandshake,
} from '@signaldb/flight';
import { createHmacSeal, type TicketSeal } from '@signaldb/flight-sql';
import { ticketKeyPurpose } from '@signaldb/protocol';
import type { QuerierService } from './flight-service.ts';
import { rowsForClients } from './rows-for-clients.ts';

/**
 * Accepts only tickets and actions that were sealed with the cluster's key. So the port can be open to clients: they
 * can fetch the rows for which a router gave them a ticket, and nothing else. The handshake succeeds for everyone,
 * because drivers that have a password send it wherever they connect. Only the ticket counts. Listing the
 * actions takes no ticket, so it needs credentials.
 */
export function sealedService(service: QuerierService, access: Access): Partial<FlightService> {
  const { clusterKey } = access;
  const open = (sealed: Uint8Array, { trust }: CallContext) => {
    const opened = sealOf(clusterKey).open(sealed);
    trust?.();
    return opened;
  };
  const { listActions } = access.flight(service);
  return {
    handshake: openHandshake(),
    async *doGet(ticket, context) {
      const messages = service.doGet(open(ticket, context), context);
      yield* isOfCluster(context, clusterKey) ? messages : rowsForClients(messages, context);
    },
    doExchange(messages, context) {
      async function* withOpenedQuery(): AsyncGenerator<FlightMessage> {
        let isOpened = false;
        for await (const message of messages) {
          const { appMetadata = new Uint8Array() } = message;
          yield isOpened ? message : { appMetadata: open(appMetadata, context) };
          isOpened = true;
        }
      }
      return service.doExchange(withOpenedQuery(), context);
    },
    async *doAction({ type, body }, context) {
      yield* service.doAction({ type, body: open(body, context) }, context);
    },
    ...(listActions && { listActions }),
  };
}

/** Seals the actions that are sent to another querier. */
export function sealedActions(other: FlightClient, clusterKey: ClusterKey): Pick<FlightClient, 'doAction'> {
  return {
    doAction: ({ type, body }, options) => other.doAction({ type, body: sealOf(clusterKey).seal(body) }, options),
  };
}

function sealOf(clusterKey: ClusterKey): TicketSeal {
  const key = clusterKey.derive(ticketKeyPurpose);
  return createHmacSeal({ key, lifetimeMs: clockOffsetMsMax, nowMs: clusterKey.now });
}

function isOfCluster({ transport, metadata }: CallContext, clusterKey: ClusterKey): boolean {
  if (transport === 'inproc') return true;
  return clusterKey.proves((metadata.get('authorization') ?? '').replace(/^Bearer /, ''));
}
