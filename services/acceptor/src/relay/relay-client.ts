import type { FlightClients, Membership } from '@signaldb/cluster';
import { type GrpcError, Status } from '@signaldb/grpc';
import type { AppendResult } from '@signaldb/otlp-rows';
import {
  type RelayedRequest,
  relayedRequest,
  relayHeader,
  relayResponse,
  type ServiceEntry,
  tenantHeader,
} from '@signaldb/protocol';
import type { Logger, Metrics } from '@signaldb/runtime';
import type { AcceptorConfig } from '../config.ts';
import { isRefusalReason, Refusal, type RefusalReason } from '../refusal.ts';

export interface RelayOptions {
  readonly membership: Pick<Membership, 'services' | 'serviceId'>;
  readonly clients: Pick<FlightClients, 'get'>;
  readonly config: Pick<AcceptorConfig, 'writerWaitMsMax' | 'copyWaitMsMax'>;
  readonly metrics: Metrics;
  readonly logger: Logger;
}

/** An acceptor that has failed gets no requests for this long. */
const avoidMs = 10_000;
/** An owner waits up to a second each for its writer and for a copy. A Collector waits for five. */
const ownerMsMax = 3000;
/** Shorter by default, so that an owner can send parts elsewhere before it counts as failed itself. */
const partsMsMaxOf = ({ config }: RelayOptions) => Math.max(2000, config.writerWaitMsMax + config.copyWaitMsMax) + 300;

/** The owner has stored nothing, and another acceptor may be able to. */
const unableReasons: readonly RefusalReason[] = ['starting', 'closing', 'log_full', 'no_space'];
const isUnable = (error: unknown) => error instanceof Refusal && unableReasons.includes(error.reason);
const silences: readonly number[] = [Status.UNAVAILABLE, Status.DEADLINE_EXCEEDED];
/** Other failures may be those of one request, which must not move all senders. */
const isOutage = (error: unknown) => error instanceof Refusal || silences.includes((error as GrpcError).code);
/** Backpressure and limits are passed on to the client: another acceptor would only weaken them. */
const isForClient = (error: unknown) => error instanceof Refusal && error.httpStatus < 500 && !isUnable(error);

/** Calls to other acceptors. */
export interface RelayClient {
  /** The acceptors with a key in their metadata, including this one, apart from those that have just failed. */
  available(key: string): ServiceEntry[];
  /** Resolves with undefined if another acceptor should try. @throws Refusal for the client */
  send(to: ServiceEntry, request: RelayedRequest, bodies: readonly Uint8Array[]): Promise<AppendResult | undefined>;
}

/** Returns a client that remembers which acceptors have failed. */
export function createRelayClient(options: RelayOptions): RelayClient {
  const { membership, clients, metrics, logger } = options;
  const avoided = new Set<string>();
  const relayed = metrics.counter({
    name: 'signaldb_acceptor_relayed_requests_total',
    help: 'Requests with metrics for the acceptor of their sender, by outcome: answered by it, or failed and taken here',
    labels: ['outcome'],
  });

  function avoid({ serviceId }: ServiceEntry, { message }: Error): void {
    if (avoided.has(serviceId)) return;
    logger.info({ acceptor: serviceId, reason: message }, 'other acceptors take the metrics of an unavailable one');
    avoided.add(serviceId);
    setTimeout(() => avoided.delete(serviceId), avoidMs).unref();
  }

  async function send({ location }: ServiceEntry, request: RelayedRequest, bodies: readonly Uint8Array[]) {
    const bytes = bodies.reduce((sum, { length }) => sum + length, 0);
    async function* messages() {
      yield { appMetadata: relayedRequest.encode(request) };
      for (const body of bodies) yield { appMetadata: body };
    }
    const call = {
      metadata: { [relayHeader]: '1', [tenantHeader]: request.tenant },
      timeoutMs: Math.round((request.parts ? partsMsMaxOf(options) : ownerMsMax) + bytes / 1000),
    };
    let response: Uint8Array | undefined;
    for await (const { appMetadata } of clients.get(location).doExchange(messages(), call)) response = appMetadata;
    const outcome = relayResponse.parse(response ?? new Uint8Array());
    if ('result' in outcome) return outcome.result as AppendResult;
    const { reason, message, retryAfterMs } = outcome;
    throw isRefusalReason(reason) ? Object.assign(new Refusal(reason, message), { retryAfterMs }) : new Error(message);
  }

  return {
    available: (key) =>
      membership.services('acceptor').filter(({ serviceId, metadata }) => key in metadata && !avoided.has(serviceId)),
    async send(to, request, bodies) {
      try {
        const result = await send(to, request, bodies);
        relayed.inc({ outcome: 'answered' });
        return result;
      } catch (error) {
        relayed.inc({ outcome: isForClient(error) ? 'answered' : 'failed' });
        if (isForClient(error)) throw error;
        if (isOutage(error)) avoid(to, error as Error);
        return undefined;
      }
    },
  };
}
