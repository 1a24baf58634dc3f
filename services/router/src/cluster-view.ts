import type { ClusterKey, JoinedService } from '@signaldb/cluster';
import type { AcceptorFor } from './flight/writes.ts';
import type { QuerierSource } from './querier-pool.ts';
import { sealedQuerier } from './sealed-querier.ts';

/** The queriers take turns. If one fails, the next ones are tried. */
export function queriersOf({ membership, clients }: JoinedService, clusterKey: ClusterKey): QuerierSource {
  let turn = 0;
  return {
    queriers() {
      const found = membership.services('querier');
      const first = turn++ % Math.max(1, found.length);
      return [...found.slice(first), ...found.slice(0, first)].map(({ location }) => ({
        location,
        ...sealedQuerier(clients.get(location), clusterKey),
      }));
    },
  };
}

/** All writes of a tenant go to the same acceptor as long as the list of acceptors stays the same. */
export function acceptorsOf({ membership, clients }: JoinedService): AcceptorFor {
  return (tenant) => {
    const acceptor = membership.pick('acceptor', tenant);
    return acceptor && clients.get(acceptor.location);
  };
}
