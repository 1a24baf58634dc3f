import { randomBytes } from 'node:crypto';
import { basename } from 'node:path';
import { type Access, openAccess, storeAuditRecords } from '@signaldb/access';
import { ClusterKey, type ControlPlane, createRequestMetrics, serverStreamPool } from '@signaldb/cluster';
import { addFlightService } from '@signaldb/flight';
import { createGrpcServer, youngGarbageCollector } from '@signaldb/grpc';
import type { Catalog } from '@signaldb/iceberg';
import { type CatalogOptions, createCatalog } from '@signaldb/iceberg-catalog';
import type { ObjectStore } from '@signaldb/object-store';
import { fileDescriptorSet } from '@signaldb/proto/descriptors';
import { ControlPlaneServiceService as ComponentService } from '@signaldb/proto/flowctl/v1/control_plane';
import {
  dashboardLibraryMethods,
  dashboardStoreMethods,
  documentStoreMethods,
  pipelineStoreMethods,
  ruleStoreMethods,
} from '@signaldb/protocol';
import {
  createProbe,
  createShutdown,
  type Logger,
  type Metrics,
  type Readiness,
  type TlsMaterial,
} from '@signaldb/runtime';
import { everyTick } from '@signaldb/runtime/async';
import { noteDrops } from '@signaldb/tables';
import { componentService } from './api/component-service.ts';
import { createControlPlane } from './api/control-plane.ts';
import { controlPlaneMethods, controlPlaneService } from './api/control-plane-service.ts';
import { versionsService } from './api/versions-service.ts';
import { keepBackups } from './backup/keep-backups.ts';
import { createCatalogServer } from './catalog/catalog-server.ts';
import { keepPurging } from './catalog/keep-purging.ts';
import { createPointerStore } from './catalog/pointer-store.ts';
import type { FlowctlConfig } from './config.ts';
import { dashboardStoreService } from './dashboards/dashboard-store.ts';
import { createLeases } from './membership/leases.ts';
import { admitMembers } from './membership/members.ts';
import { createPipelineRuns } from './pipelines/pipeline-runs.ts';
import { pipelineStoreService } from './pipelines/pipeline-store.ts';
import { ruleStoreService } from './rules/rule-store.ts';
import { schemaMetrics } from './schemas/schema-metrics.ts';
import { createSchemaRegistry } from './schemas/schema-registry.ts';
import { type DurableMachine, proposeOrThrow } from './state/machine.ts';
import { openStoreBinding } from './store/open-store-binding.ts';

export interface ServeOptions {
  readonly config: FlowctlConfig;
  /** The control plane's state. It is closed together with the services. */
  readonly machine: DurableMachine;
  /** The object store in which the catalog keeps metadata files. */
  readonly store: ObjectStore;
  /** The same with this node's copies of these files. */
  readonly catalogStore?: ObjectStore;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly readiness: Readiness;
  readonly tls?: TlsMaterial | undefined;
  /** Authenticates clients. By default, everyone has access. The cluster key in it is known once flowctl runs. */
  readonly access?: Access;
  /**
   * The command that repairs the state or rebuilds it from the store, for error messages. Default: that of the single
   * process.
   */
  readonly restoreCommand?: string;
  /** Called when the state can't be stored any more. The process has to end. */
  readonly fail?: (error: unknown) => void;
  /** Milliseconds since 1970. */
  readonly now?: () => number;
}

export interface Flowctl {
  /** For direct calls from services in the same process. */
  readonly controlPlane: ControlPlane;
  /** For direct calls from services in the same process. */
  readonly catalog: Catalog;
  readonly grpcPort: number;
  readonly httpPort: number;
  /** May be called twice. */
  close(): Promise<void>;
}

/** Clocks that are synchronised differ by less. */
const aheadMsMax = 60_000;
/** The largest requests contain pipelines or rules. */
const requestBytesMax = 16 * 2 ** 20;

/** Starts the services of the control plane: gRPC, and the Iceberg REST catalog. */
export async function serveControlPlane(deps: ServeOptions): Promise<Flowctl> {
  const { config, machine, store, metrics, readiness, tls, fail = () => {} } = deps;
  const { restoreCommand = 'signaldb restore', access = openAccess(new ClusterKey()) } = deps;
  const logger = deps.logger.child({ component: 'flowctl' });
  const opened = createShutdown({ logger });
  try {
    opened.add('state', machine);
    const now = deps.now ?? machine.now;
    access.clusterKey.useClock(now);
    const aheadMs = now() - Date.now();
    if (aheadMs > aheadMsMax)
      logger.error(
        { aheadSeconds: Math.round(aheadMs / 1000) },
        "the control plane's time is ahead of this machine's clock. This clock is behind, or the control plane once ran with one that was ahead: its time never goes back. See SignalDBClockWrong in docs/reference/alerts.md",
      );
    opened.add('object store record', await openStoreBinding({ machine, store, logger, restoreCommand, now, fail }));
    // Otherwise, a control plane whose state doesn't change for years would later take its machine's clock for wrong.
    const recordTime = () =>
      machine.recordTime().catch((err) => logger.warn({ err }, 'could not record the time, trying again tomorrow'));
    opened.add('time', everyTick(86_400_000, recordTime));
    const { backupIntervalMs, backupsKept } = config;
    opened.add('backups', keepBackups({ machine, store, logger, backupIntervalMs, backupsKept, now }));
    if (!access.required && !access.clusterKey.known) {
      const made = { type: 'make-cluster-key', key: randomBytes(32).toString('base64') } as const;
      access.clusterKey.learn(Buffer.from(await proposeOrThrow<string>(machine, made), 'base64'));
    }
    const watches = new AbortController();
    opened.add('watches', { close: () => watches.abort() });

    const { leaseMs, forgetAfterMs } = config;
    const elapsedMs = () => Math.round(performance.now());
    const leases = createLeases({ machine, logger, leaseMs, forgetAfterMs, now, elapsedMs });
    const checkLeases = () => leases.tick().catch((err) => logger.error({ err }, 'lease check failed'));
    opened.add('leases', everyTick(leaseMs / 4, checkLeases));

    const schemas = createSchemaRegistry(machine, now);
    opened.add('schema metrics', schemaMetrics(metrics, schemas));
    const controlPlane = createControlPlane({
      machine,
      leases,
      schemas,
      closing: watches.signal,
      now,
    });
    const repairAdvice = `Restore the file from a backup of the object store, or go back to the newest metadata that is there with: ${restoreCommand}`;
    const pointers = createPointerStore(machine);
    const catalogOptions: CatalogOptions = {
      store: deps.catalogStore ?? store,
      pointers,
      beforeWrite: (location) => machine.announceFile(basename(location)),
      beforeDrop: noteDrops(store),
      isServing: () => machine.isServing,
      onPurgeFailure: ({ namespace, name }, folder, err) =>
        logger.error(
          { err, namespace, table: name, folder },
          'the files of a dropped table were not all deleted, trying again later',
        ),
      repairAdvice,
      // Acceptors use the same clock to record when they accept rows. Tables with a modification time in the future
      // refuse commits.
      now,
    };
    const catalog = createCatalog(catalogOptions);
    opened.add('purges', keepPurging({ catalog, options: catalogOptions, logger }));

    access.sessions.connect(controlPlane.documents);
    opened.add('audit records', storeAuditRecords(access, { controlPlane, tls }));
    const members = admitMembers(access);
    const requests = createRequestMetrics('flowctl', metrics, logger);
    const server = createGrpcServer({
      logger,
      onCallEnd: requests.callEnded,
      collectGarbage: youngGarbageCollector(),
      interceptors: [members.interceptor],
      lanes: serverStreamPool(access.clusterKey),
      limits: { receiveMessageBytesMax: requestBytesMax, requestBytesMax: 4 * requestBytesMax },
      ...(tls && { tls }),
    });
    const runs = createPipelineRuns(machine, now);
    server.addService(
      controlPlaneMethods,
      controlPlaneService({
        controlPlane,
        schemas,
        machine,
        leases,
        runs,
        closing: server.closing,
        keyToHandOut: members.keyToHandOut,
      }),
    );
    server.addService(
      ComponentService,
      componentService(controlPlane, () => machine.state),
    );
    server.addService(pipelineStoreMethods, pipelineStoreService(controlPlane.pipelines));
    server.addService(ruleStoreMethods, ruleStoreService(controlPlane.rules));
    server.addService(dashboardStoreMethods, dashboardStoreService(controlPlane.dashboards));
    server.addService(dashboardLibraryMethods, controlPlane.dashboardLibrary);
    server.addService(documentStoreMethods, controlPlane.documents);
    addFlightService(server, versionsService(machine, catalog));
    server.addHealth();
    server.addReflection(fileDescriptorSet);
    const catalogServer = await createCatalogServer({
      config,
      catalog,
      store,
      pointers,
      access,
      tls,
      logger,
      requests,
    });
    opened.add('catalog', catalogServer);
    const { port: grpcPort } = await server.listen({ host: config.host, port: config.grpcPort });
    opened.add('grpc', { close: () => server.close({ graceMs: 1000 }) });

    // Anyone may ask whether a service is ready, any number of times.
    const storeProbe = createProbe(() => store.ready().then(() => undefined), { subject: 'the object store' });
    opened.add('readiness', { close: readiness.add('flowctl.store', () => storeProbe.check()) });
    logger.info({ grpcPort, httpPort: catalogServer.port }, 'the control plane is listening');
    return { controlPlane, catalog, grpcPort, httpPort: catalogServer.port, close: () => opened.run() };
  } catch (error) {
    await opened.run();
    throw error;
  }
}
