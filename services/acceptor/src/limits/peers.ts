import { type FlightClients, type Membership, rendezvous } from '@signaldb/cluster';
import {
  type AdmitRequest,
  admitSeries,
  callAction,
  type ServiceEntry,
  shareUsage,
  tenantLimitsKey,
  type UsageRecord,
} from '@signaldb/protocol';
import type { Logger } from '@signaldb/runtime';
import { orAfter } from '@signaldb/runtime/async';
import { inMessages, type Usage } from './usage.ts';

/** How long a write waits for another acceptor. After that, no write waits for it until it has caught up. */
const waitMsMax = 2000;
const callMsMax = 10_000;
/** An acceptor that joins older ones leaves decisions to them for this long, while they send it what they know. */
const learningMs = 10_000;

/** Another acceptor, for as long as its registration lasts. */
interface Peer {
  readonly service: ServiceEntry;
  /** Whether it has been sent everything but `unsent`. */
  hasAll: boolean;
  isResponsive: boolean;
  unsent: UsageRecord[];
  /** The last round of sending, and the next one if that hasn't begun. */
  last: Promise<void>;
  next?: Promise<void> | undefined;
}

const startedMsOf = ({ metadata }: ServiceEntry): number => Number(metadata[tenantLimitsKey]);

export interface PeersOptions {
  readonly usage: Usage;
  readonly membership: Pick<Membership, 'services' | 'serviceId'>;
  readonly clients: Pick<FlightClients, 'get'>;
  readonly logger: Logger;
}

/** Keeps the usage of all acceptors equal, and lets one of them decide on each tenant's new series. */
export class Peers {
  readonly #options: PeersOptions;
  /** The Unix time of this start, which the acceptor registers. It tells the others that it has restarted. */
  readonly startedMs = Date.now();
  #peers = new Map<string, Peer>();

  constructor(options: PeersOptions) {
    this.#options = options;
  }

  /** Sends the changes to the other acceptors. Resolves when the responsive ones have them. Never rejects. */
  async broadcast(): Promise<void> {
    const records = this.#options.usage.takeUnshared();
    const waits = this.#current().map(async (peer) => {
      if (peer.hasAll) peer.unsent = peer.unsent.concat(records);
      peer.next ??= peer.last = peer.last.then(() => this.#send(peer));
      if (peer.isResponsive && (await orAfter(peer.next, waitMsMax, 'late')) === 'late') peer.isResponsive = false;
    });
    await Promise.all(waits);
  }

  /** Asks the acceptor that decides for the tenant. If that is unavailable, this one decides by what it knows. */
  async admit(request: AdmitRequest): Promise<Uint8Array> {
    const { usage, membership, clients, logger } = this.#options;
    const others = this.#current().filter(({ isResponsive }) => isResponsive);
    const all = [
      { peer: undefined, id: membership.serviceId, startedMs: this.startedMs },
      ...others.map((peer) => ({ peer, id: peer.service.serviceId, startedMs: startedMsOf(peer.service) })),
    ];
    const firstMs = Math.min(...all.map(({ startedMs }) => startedMs));
    const candidates = all.filter(({ startedMs }) => startedMs <= Math.max(firstMs, Date.now() - learningMs));
    const peer = rendezvous(request.tenant, candidates, ({ id }) => id)?.peer;
    if (!peer) return usage.admit(request);
    try {
      const signal = AbortSignal.timeout(waitMsMax);
      const [result] = await callAction(clients.get(peer.service.location), admitSeries, request, { signal });
      return Buffer.from(result!.admitted, 'base64');
    } catch (err) {
      if (peer.isResponsive)
        logger.warn({ err, acceptor: peer.service.serviceId }, 'cannot ask another acceptor about new series');
      peer.isResponsive = false;
      return usage.admit(request);
    }
  }

  #current(): Peer[] {
    const { membership } = this.#options;
    const peers = new Map<string, Peer>();
    for (const service of membership.services('acceptor')) {
      if (service.serviceId === membership.serviceId || !(tenantLimitsKey in service.metadata)) continue;
      const key = `${service.serviceId}/${startedMsOf(service)}`;
      const known = this.#peers.get(key);
      peers.set(key, known ?? { service, hasAll: false, isResponsive: false, unsent: [], last: Promise.resolve() });
    }
    this.#peers = peers;
    return [...peers.values()];
  }

  async #send(peer: Peer): Promise<void> {
    const { usage, clients, logger } = this.#options;
    const records = peer.hasAll ? peer.unsent : usage.all();
    Object.assign(peer, { next: undefined, hasAll: true, unsent: [] });
    const send = (message: readonly UsageRecord[]) =>
      callAction(clients.get(peer.service.location), shareUsage, message, { signal: AbortSignal.timeout(callMsMax) });
    try {
      if (!peer.isResponsive) await send([]);
      for (const message of inMessages(records)) await send(message);
      peer.isResponsive = true;
    } catch (err) {
      logger.debug({ err, acceptor: peer.service.serviceId }, 'cannot send the usage of tenants to another acceptor');
      Object.assign(peer, { hasAll: false, isResponsive: false, unsent: [] });
    }
  }
}
