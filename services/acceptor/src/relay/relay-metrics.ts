// Passes each sender's metrics to one acceptor, its owner, so that a series lives in one writer. The request keeps its
// bytes and its protocol, so it has the same key wherever it is stored: docs/design/scaling.md.
import { type FlightClients, type Membership, rendezvous } from '@signaldb/cluster';
import { type GrpcError, Status } from '@signaldb/grpc';
import { senderKey } from '@signaldb/http-writes';
import type { AppendResult } from '@signaldb/otlp-rows';
import {
  type RelayedRequest,
  relayedRequest,
  relayHeader,
  relayKey,
  relayResponse,
  type ServiceEntry,
  tenantHeader,
} from '@signaldb/protocol';
import type { Logger, Metrics } from '@signaldb/runtime';
import type { SignalIntake } from '../intake.ts';
import { isRefusalReason, Refusal, type RefusalReason } from '../refusal.ts';
import { storeRelayed } from './serve-relay.ts';

export interface RelayOptions {
  readonly membership: Pick<Membership, 'services' | 'serviceId'>;
  readonly clients: Pick<FlightClients, 'get'>;
  readonly metrics: Metrics;
  readonly logger: Logger;
}

/** An acceptor that has failed gets no requests for this long. */
const avoidMs = 10_000;
/** An owner waits up to a second each for its writer and for a copy. A Collector waits for five. */
const timeoutMsOf = (bytes: number) => Math.round(3000 + bytes / 1000);

/** The owner has stored nothing, and another acceptor may be able to. */
const unableReasons: readonly RefusalReason[] = ['starting', 'closing', 'log_full', 'no_space'];
const isUnable = (error: unknown) => error instanceof Refusal && unableReasons.includes(error.reason);
const silences: readonly number[] = [Status.UNAVAILABLE, Status.DEADLINE_EXCEEDED];
/** Other failures may be those of one request, which must not move all senders. */
const isOutage = (error: unknown) => error instanceof Refusal || silences.includes((error as GrpcError).code);
/** Backpressure and limits are passed on to the client: another acceptor would only weaken them. */
const isForClient = (error: unknown) => error instanceof Refusal && error.httpStatus < 500 && !isUnable(error);

/** An intake that relays the metrics of other acceptors' senders. If their owner fails, it stores them itself. */
export function relayMetrics(intake: SignalIntake, options: RelayOptions): SignalIntake {
  const { membership, clients, metrics, logger } = options;
  const avoided = new Set<string>();
  const relayed = metrics.counter({
    name: 'signaldb_acceptor_relayed_requests_total',
    help: 'Requests with metrics for the acceptor of their sender, by outcome: answered by it, or failed and taken here',
    labels: ['outcome'],
  });

  function otherOwner(tenant: string, sender: string): ServiceEntry | undefined {
    const candidates = membership
      .services('acceptor')
      .filter(({ serviceId, metadata }) => relayKey in metadata && !avoided.has(serviceId));
    const owner = rendezvous(senderKey(tenant, sender), candidates, ({ serviceId }) => serviceId);
    return owner?.serviceId === membership.serviceId ? undefined : owner;
  }

  function avoid({ serviceId }: ServiceEntry, { message }: Error): void {
    if (avoided.has(serviceId)) return;
    logger.info({ acceptor: serviceId, reason: message }, 'other acceptors take the metrics of an unavailable one');
    avoided.add(serviceId);
    setTimeout(() => avoided.delete(serviceId), avoidMs).unref();
  }

  async function send({ location }: ServiceEntry, request: RelayedRequest, body: Uint8Array): Promise<AppendResult> {
    async function* messages() {
      yield { appMetadata: relayedRequest.encode(request) };
      yield { appMetadata: body };
    }
    const call = {
      metadata: { [relayHeader]: '1', [tenantHeader]: request.tenant },
      timeoutMs: timeoutMsOf(body.length),
    };
    let response: Uint8Array | undefined;
    for await (const { appMetadata } of clients.get(location).doExchange(messages(), call)) response = appMetadata;
    const outcome = relayResponse.parse(response ?? new Uint8Array());
    if ('result' in outcome) return outcome.result as AppendResult;
    const { reason, message, retryAfterMs } = outcome;
    throw isRefusalReason(reason) ? Object.assign(new Refusal(reason, message), { retryAfterMs }) : new Error(message);
  }

  async function take(request: RelayedRequest, body: Uint8Array, sender: string | undefined): Promise<AppendResult> {
    const owner = sender === undefined || body.length === 0 ? undefined : otherOwner(request.tenant, sender);
    if (!owner) return storeRelayed(intake, request, body);
    try {
      const result = await send(owner, request, body);
      relayed.inc({ outcome: 'answered' });
      return result;
    } catch (error) {
      relayed.inc({ outcome: isForClient(error) ? 'answered' : 'failed' });
      if (isForClient(error)) throw error;
      if (isOutage(error)) avoid(owner, error as Error);
      return storeRelayed(intake, request, body);
    }
  }

  return {
    checkRate: intake.checkRate,
    remoteWrite: ({ body, sender, ...request }) => take(request, body, sender),
    otlp(request) {
      const { tenant, protocol, encoding, signal, body, sender, origin } = request;
      return signal === 'metrics' ? take({ tenant, protocol, encoding, origin }, body, sender) : intake.otlp(request);
    },
  };
}
