import { X509Certificate } from 'node:crypto';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import { type CallOptions, type ClientTls, connectFlight, type FlightClient, wrapClient } from '@signaldb/flight';
import { GrpcError, Status, youngGarbageCollector } from '@signaldb/grpc';
import { type ClusterState, emptyClusterState } from '@signaldb/protocol';
import type { ClusterKey } from './cluster-key.ts';
import { limitDial, lookupIn } from './dial.ts';

export interface FlightClientsOptions extends NonNullable<Parameters<typeof connectFlight>[1]> {
  /** The state of the cluster. When a location leaves it, the client of that location is closed. */
  readonly membership: { onChange(listener: (state: ClusterState) => void): () => void };
  /** Signs calls over the network, to show that they come from the cluster. */
  readonly clusterKey?: ClusterKey | undefined;
}

/** Keeps one Flight client per location and opens it on first use. */
export interface FlightClients {
  get(location: string): FlightClient;
  /** Closes all clients. May be called twice. */
  close(): Promise<void>;
}

export function createFlightClients({ membership, clusterKey, ...options }: FlightClientsOptions): FlightClients {
  const clients = new Map<string, FlightClient>();
  const known = new Set<string>();
  const left = new WeakSet<FlightClient>();
  let runners = new Set<string>();
  const collectGarbage = youngGarbageCollector();
  let state = emptyClusterState;
  const lookup = lookupIn(() => state);
  let closed = false;

  // Only a location that was in the state and left it is closed. One that isn't in the state yet may have been learnt
  // from elsewhere.
  const stop = membership.onChange((next) => {
    state = next;
    const { services } = next;
    const present = new Set(services.map(({ location }) => location));
    for (const location of known) {
      if (present.has(location)) continue;
      known.delete(location);
      const client = clients.get(location);
      if (!client) continue;
      left.add(client);
      client.close().catch(() => {});
      clients.delete(location);
    }
    for (const location of present) known.add(location);
    runners = new Set(services.filter(({ role }) => role === 'runner').map(({ location }) => location));
  });

  return {
    get(location) {
      if (closed) throw new Error('The Flight clients are closed.');
      let client = clients.get(location);
      if (!client) {
        const tls = options.tls && runners.has(location) && { tls: forRunner(options.tls) };
        const plain = connectFlight(location, { collectGarbage, lookup, onSocket: limitDial, ...options, ...tls });
        const hasLeft = () => left.has(client!);
        client = location.startsWith('inproc:') ? plain : ofCluster(plain, clusterKey, hasLeft);
        clients.set(location, client);
      }
      return client;
    },
    async close() {
      closed = true;
      stop();
      const open = [...clients.values()];
      clients.clear();
      await Promise.all(open.map((client) => client.close()));
    },
  };
}

/**
 * Sends the cluster's credentials with each call. Closing a client cancels its calls. If the reason is that the service
 * has left, queries and actions fail with UNAVAILABLE instead, so that their callers try another service.
 */
function ofCluster(client: FlightClient, clusterKey: ClusterKey | undefined, hasLeft: () => boolean): FlightClient {
  const signed = (options: CallOptions): CallOptions => {
    const authorization = clusterKey?.authorization();
    return authorization ? { ...options, metadata: { authorization, ...options.metadata } } : options;
  };
  return wrapClient(client, {
    unary: ({ context }, next) => next(signed(context)),
    stream({ context, requests }, next) {
      if (requests) return next(signed(context));
      const responses = next(signed(context))[Symbol.asyncIterator]();
      const explain = (error: unknown): never => {
        const isCancelled = error instanceof GrpcError && error.code === Status.CANCELLED;
        if (!isCancelled || !hasLeft() || context.signal?.aborted) throw error;
        throw new GrpcError(Status.UNAVAILABLE, 'Connection dropped: the service has left the cluster');
      };
      return {
        [Symbol.asyncIterator]: () => ({
          next: () => responses.next().catch(explain),
          return: async (value) => (await responses.return?.(value)) ?? { done: true, value },
        }),
      };
    },
  });
}

/**
 * A certificate that was made for SignalDB 0.1 lacks the runner's name. So a runner is also accepted if it has this
 * service's own certificate, which proves that it has the same private key.
 */
function forRunner(tls: ClientTls): ClientTls {
  function check(host: string, presented: PeerCertificate): Error | undefined {
    if (!checkServerIdentity(host, presented)) return undefined;
    if (tls.cert && new X509Certificate(tls.cert).raw.equals(presented.raw)) return undefined;
    return new Error(`the runner's certificate lacks the name ${host}. Add it, or change runner.advertisedHost`);
  }
  // The prototype's getters return a renewed certificate.
  return Object.create(tls, { checkServerIdentity: { value: check } });
}
