// The calls of queries reuse open streams: see packages/cluster/cluster/docs/query-calls.md.
import type { StreamPoolSettings } from '@signaldb/flight';
import { GrpcError, type PooledStreamOptions, Status } from '@signaldb/grpc';
import { FlightServiceService } from '@signaldb/proto/arrow/flight/protocol/flight';
import type { ClusterKey } from './cluster-key.ts';

/** The option `lanes` of a service's server. Only services of the cluster may open one. */
export function serverStreamPool(clusterKey: ClusterKey): PooledStreamOptions {
  return {
    paths: [FlightServiceService.doGet.path, FlightServiceService.doAction.path],
    admit({ metadata }) {
      if (!clusterKey.proves((metadata.get('authorization') ?? '').replace(/^Bearer /, '')))
        throw new GrpcError(Status.UNAUTHENTICATED, 'only services of the cluster may open a pooled stream');
    },
  };
}

/** The header that shows a caller to be a service of the cluster. Empty until the key is known. */
export function clusterHeaders(clusterKey: ClusterKey | undefined): Record<string, string> {
  const authorization = clusterKey?.authorization();
  return authorization ? { authorization } : {};
}

/** A router's actions are left out, because they include its clients' writes. */
const callsOfRole: Readonly<Record<string, StreamPoolSettings['calls']>> = {
  router: ['doGet'],
  querier: ['doGet', 'doAction'],
};

/** The option `lanes` of a service's Flight clients. */
export function clientStreamPool(role: string, clusterKey: ClusterKey | undefined): StreamPoolSettings {
  return { calls: callsOfRole[role] ?? [], headers: () => clusterHeaders(clusterKey) };
}
