import { lookupIn, type Membership, ownCertificate } from '@signaldb/cluster';
import { RequestMemory } from '@signaldb/grpc';
import { endpointOf } from '@signaldb/http-writes';
import { relayKey } from '@signaldb/protocol';
import type { TlsMaterial } from '@signaldb/runtime';
import { type Acceptor, AcceptorPool } from './acceptor-pool.ts';
import { type ForwardOptions, forwardHttpWrites, type HttpWrites } from './forward-writes.ts';

interface ClusterWritesOptions extends Pick<ForwardOptions, 'access' | 'requests' | 'onError'> {
  readonly membership: Pick<Membership, 'services' | 'state'>;
  readonly tls: TlsMaterial | undefined;
  /** The memory for all bodies together. */
  readonly bytesMax: number;
}

/** Forwards writes over HTTP to the acceptors that the control plane lists. */
export function openClusterWrites({ membership, tls, bytesMax, ...options }: ClusterWritesOptions): HttpWrites {
  const healthy = (): Acceptor[] =>
    membership.services('acceptor').map((entry) => ({
      ...endpointOf(entry),
      serviceId: entry.serviceId,
      hasSenders: relayKey in entry.metadata,
      hasTls: entry.location.startsWith('grpc+tls:'),
    }));
  // While no acceptor is registered, the last known settings apply. So a web page gets 503, and not a CORS error.
  let known: readonly Acceptor[] = [];
  const acceptors = () => {
    const current = healthy();
    if (current.length > 0) known = current;
    return known;
  };
  const pool = new AcceptorPool({
    acceptors: healthy,
    lookup: lookupIn(() => membership.state),
    ...ownCertificate(tls),
  });
  const memory = new RequestMemory({ bytesMax, limitName: 'the router’s memory for requests' });
  return forwardHttpWrites({ ...options, pool, acceptors, memory });
}
