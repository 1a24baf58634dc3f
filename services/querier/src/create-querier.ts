import type { Access } from '@signaldb/access';
import { type ControlPlane, createRequestMetrics, joinAsService, signalEvents } from '@signaldb/cluster';
import { addFlightService, type FlightService, type InprocNetwork } from '@signaldb/flight';
import { createGrpcServer, youngGarbageCollector } from '@signaldb/grpc';
import type { Catalog } from '@signaldb/iceberg';
import { createStoredCatalog } from '@signaldb/iceberg-catalog';
import type { ObjectStore } from '@signaldb/object-store';
import {
  createShutdown,
  type Logger,
  MemoryBudget,
  type Metrics,
  type Readiness,
  type TlsMaterial,
  toStartupError,
} from '@signaldb/runtime';
import { Peers } from './barrier/peers.ts';
import type { QuerierSettings } from './config.ts';
import { createEngine } from './create-engine.ts';
import { measuredService } from './serve/measured-service.ts';
import { sealedService } from './serve/sealed-service.ts';
import { createReachableCatalog } from './tables/reachable-catalog.ts';

export interface QuerierDeps {
  readonly config: QuerierSettings;
  /** The querier's own folder, for copies of files and for intermediate results of queries. */
  readonly dataDir: string;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly readiness: Readiness;
  /** Default: a budget for this service alone, which nothing guards. */
  readonly memory?: MemoryBudget;
  readonly controlPlane: ControlPlane;
  readonly catalog: Catalog;
  readonly store: ObjectStore;
  /** In the single process, the querier is served as `inproc://querier` and opens no port. */
  readonly inproc?: InprocNetwork | undefined;
  readonly tls?: TlsMaterial | undefined;
  /** Has the cluster key with which tickets are verified. */
  readonly access: Access;
}

/** A querier that accepts queries. */
export interface Querier {
  /** Undefined in the single process, which reaches the querier without a port. */
  readonly flightPort: number | undefined;
  /** Waits for running calls, then leaves the cluster. May be called twice. */
  close(): Promise<void>;
}

/** How long running calls may continue when the querier stops. */
const graceMs = 3000;

/** Starts a querier. Rejects with a StartupError if it can't open the port or the data folder. */
export async function createQuerier(deps: QuerierDeps): Promise<Querier> {
  const { config, logger, metrics, readiness, controlPlane, store, inproc, tls, access } = deps;
  const { memory = new MemoryBudget({ services: ['querier'] }) } = deps;
  // In the single process, the control plane is there as long as the querier is.
  const catalog = inproc
    ? deps.catalog
    : createReachableCatalog({ catalog: deps.catalog, stored: createStoredCatalog(store), logger });
  const opened = createShutdown({ logger });
  try {
    const peers = new Peers();
    const engine = opened.add('engine', createEngine({ ...deps, catalog, memory }, peers));
    const { clusterKey } = access;
    const flightPort = await serve(sealedService(measuredService(engine.service, engine.arrow), access));

    const events = signalEvents();
    const cluster = joinAsService({
      arrow: engine.arrow,
      controlPlane,
      logger,
      metrics,
      readiness,
      memory,
      clusterKey,
      tls,
      inproc,
      flight: { ...config, port: flightPort },
      info: {
        type: 'processor',
        role: 'querier',
        inputEventTypes: [...events.types, 'arrow_data.ParquetFile'],
        supportedSchemas: events.schemas,
        outputEventTypes: ['arrow_data.ArrowBatch'],
      },
    });
    opened.add('cluster', cluster);
    peers.join(cluster, controlPlane);
    const checks = Object.entries(engine.probes).map(([name, probe]) =>
      readiness.add(`querier.${name}`, () => probe.check()),
    );
    opened.add('readiness', {
      close() {
        for (const remove of checks) remove();
      },
    });
    logger.info({ flightPort }, 'the querier is listening');
    return { flightPort, close: () => opened.run() };
  } catch (error) {
    await opened.run();
    throw toStartupError(error);
  }

  async function serve(service: Partial<FlightService>): Promise<number | undefined> {
    if (inproc) {
      opened.add('inproc', inproc.serve('querier', service));
      return undefined;
    }
    const { callEnded: onCallEnd } = createRequestMetrics('querier', metrics, logger);
    const server = createGrpcServer({
      logger,
      onCallEnd,
      collectGarbage: youngGarbageCollector(),
      ...(tls && { tls }),
    });
    addFlightService(server, service, { isOpen: true });
    server.addHealth();
    const { port } = await server.listen({ host: config.host, port: config.flightPort });
    opened.add('flight', { close: () => server.close({ graceMs }) });
    return port;
  }
}
