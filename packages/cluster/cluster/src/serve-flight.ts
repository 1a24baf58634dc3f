import { addFlightService, type FlightService, type InprocNetwork } from '@signaldb/flight';
import { createGrpcServer, youngGarbageCollector } from '@signaldb/grpc';
import type { Logger, MemoryBudget, Metrics, Readiness, Shutdown, TlsMaterial } from '@signaldb/runtime';
import type { ClusterKey } from './cluster-key.ts';
import type { ControlPlane } from './control-plane.ts';
import { serverStreamPool } from './pooled-streams.ts';
import { createRequestMetrics } from './request-metrics.ts';

/** What every service gets from its process. */
export interface ServiceDeps {
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly readiness: Readiness;
  /** Default: a budget for this service alone, which nothing guards. */
  readonly memory?: MemoryBudget;
  readonly controlPlane: ControlPlane;
  /** Set in the single process, where the services reach each other as `inproc://<role>`. */
  readonly inproc?: InprocNetwork | undefined;
  readonly tls?: TlsMaterial | undefined;
}

interface FlightListener {
  readonly role: string;
  readonly config: { readonly host: string; readonly flightPort: number };
  readonly service: Partial<FlightService>;
  /** Authenticates callers from the network. Without it, the service has to check each call itself. */
  readonly guard?: (service: Partial<FlightService>) => Partial<FlightService>;
  /** How long running calls may continue when the service stops. */
  readonly graceMs: number;
  /** Waits for the calls that may take longer than that. The port is already closed. */
  readonly drain?: () => Promise<void>;
  readonly receiveMessageBytesMax?: number;
}

/** Serves a service's Flight API to the other services, until `opened` runs. Returns its port, unless it is in-process. */
export async function serveFlight(
  {
    logger,
    metrics,
    inproc,
    tls,
    access,
  }: ServiceDeps & { readonly access?: { readonly clusterKey: ClusterKey } | undefined },
  opened: Shutdown,
  { role, config, service, guard, graceMs, drain, receiveMessageBytesMax }: FlightListener,
): Promise<number | undefined> {
  if (inproc) {
    opened.add('inproc', inproc.serve(role, service));
    return undefined;
  }
  const server = createGrpcServer({
    logger,
    onCallEnd: createRequestMetrics(role, metrics, logger).callEnded,
    lanes: access && serverStreamPool(access.clusterKey),
    collectGarbage: youngGarbageCollector(),
    ...(tls && { tls }),
    ...(receiveMessageBytesMax && { limits: { receiveMessageBytesMax } }),
  });
  addFlightService(server, guard?.(service) ?? service, { isOpen: guard === undefined });
  server.addHealth();
  const { port } = await server.listen({ host: config.host, port: config.flightPort });
  opened.add('flight', { close: () => server.close({ graceMs, graceAfter: drain?.() }) });
  return port;
}
