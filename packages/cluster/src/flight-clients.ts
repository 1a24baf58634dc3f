import { connectFlight, type FlightClient } from '@signaldb/flight';
import { youngGarbageCollector } from '@signaldb/grpc';
import type { ClusterState } from '@signaldb/protocol';
import { authorizedClient } from './authorized-client.ts';
import type { ClusterKey } from './cluster-key.ts';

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
  const collectGarbage = youngGarbageCollector();
  let closed = false;

  // Only a location that was in the state and left it is closed. One that isn't in the state yet may have been learnt
  // from elsewhere.
  const stop = membership.onChange(({ services }) => {
    const present = new Set(services.map(({ location }) => location));
    for (const location of known) {
      if (present.has(location)) continue;
      known.delete(location);
      clients
        .get(location)
        ?.close()
        .catch(() => {});
      clients.delete(location);
    }
    for (const location of present) known.add(location);
  });

  return {
    get(location) {
      if (closed) throw new Error('The Flight clients are closed.');
      let client = clients.get(location);
      if (!client) {
        const plain = connectFlight(location, { collectGarbage, ...options });
        client = clusterKey && !location.startsWith('inproc:') ? authorizedClient(plain, clusterKey) : plain;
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
