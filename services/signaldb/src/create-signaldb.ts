import { setTimeout as pause } from 'node:timers/promises';
import { type Acceptor, createAcceptor } from '@signaldb/acceptor';
import { createAccess, storeAuditRecords } from '@signaldb/access';
import { ClusterKey } from '@signaldb/cluster';
import { createInprocNetwork } from '@signaldb/flight';
import { createFlowctl, type Flowctl, restoreCommandLine } from '@signaldb/flowctl';
import { localFolders, openConfiguredStore } from '@signaldb/object-store';
import { ownClusterKey } from '@signaldb/operations';
import { createQuerier } from '@signaldb/querier';
import { createRouter, preloadRouter, type Router } from '@signaldb/router';
import { createRunner, type Runner } from '@signaldb/runner';
import {
  createShutdown,
  hideFolders,
  type Logger,
  type MemoryBudget,
  type Metrics,
  openDataFolder,
  type Readiness,
  watchTls,
} from '@signaldb/runtime';
import { createWriter, type Writer } from '@signaldb/writer';
import { keepBallast, releaseBallast } from './ballast.ts';
import type { SignaldbConfig } from './config.ts';
import { withTextsForClients } from './with-texts-for-clients.ts';

export interface SignaldbDeps {
  readonly config: SignaldbConfig;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly readiness: Readiness;
  /** Default: each service has a budget of its own, which nothing guards. */
  readonly memory?: MemoryBudget;
  /** Called when a service can't continue, so that the process has to end. */
  readonly fail: (error: unknown) => void;
}

/** All services in one process. They reach each other without sockets. */
export interface Signaldb {
  readonly acceptor: Acceptor;
  readonly writer: Writer;
  readonly router: Router;
  readonly runner: Runner;
  readonly flowctl: Flowctl;
  /** The URL of the object store. */
  readonly storeUrl: string;
  /** Loads what the first queries would otherwise wait for. */
  preload(signal: AbortSignal): Promise<void>;
  /** Waits for metrics, and then prepares the code that queries them. */
  warmUp(signal: AbortSignal): Promise<void>;
  /** Closes the services, public ones first: runner, router, acceptor, writer, querier, flowctl. May be called twice. */
  close(): Promise<void>;
}

/** The version of the data folder's layout. */
const formatVersion = 1;

/** Starts all services. If one of them fails to start, the others are closed again. */
export async function createSignaldb({ config, ...common }: SignaldbDeps): Promise<Signaldb> {
  const opened = createShutdown({ logger: common.logger });
  try {
    await releaseBallast(config.dataDir);
    const folder = opened.add('data directory', openDataFolder({ dir: config.dataDir, formatVersion }));
    opened.add('ballast', await keepBallast(folder.dir, common.logger));
    const { tls } = opened.add('certificates', watchTls({ ...common, files: config.tls }));
    const { auth } = config;
    const clusterKey = new ClusterKey(auth.clusterKey ?? (auth.file ? ownClusterKey(folder.dir) : undefined));
    const access = opened.add('access', createAccess({ ...common, config: auth, clusterKey }));
    const listening = { ...common, access, ...(tls && { tls }) };
    const { url: storeUrl, store } = openConfiguredStore({
      ...common,
      config: config.store,
      defaultDir: folder.path('warehouse'),
      isWatched: true,
    });
    opened.add('object store', store);
    const inproc = createInprocNetwork();

    const flowctl = opened.add(
      'flowctl',
      await createFlowctl({
        ...listening,
        config: config.flowctl,
        dataDir: folder.path('flowctl'),
        store,
        restoreCommand: restoreCommandLine('signaldb', config.dataDir, config.store.url),
      }),
    );
    const { controlPlane, catalog } = flowctl;
    const cluster = { controlPlane, catalog, store, inproc };
    const querier = opened.add(
      'querier',
      await createQuerier({
        ...common,
        access,
        ...cluster,
        config: config.querier,
        dataDir: folder.path('querier'),
        // The writer exists by the time that it lists a generation.
        localHead: (tenant, generations) => writer.headTables(tenant, generations),
      }),
    );
    // There is only one acceptor, so no write can arrive in two WALs.
    const writerConfig = { ...config.writer, repeatsMax: 0 };
    const writer: Writer = opened.add(
      'writer',
      await createWriter({ ...common, access, ...cluster, config: writerConfig, dataDir: folder.path('writer') }),
    );
    const forClients = hideFolders(localFolders(store), (reason) =>
      common.logger.warn({ reason }, 'a change of a table failed'),
    );
    const acceptor = await createAcceptor({
      ...listening,
      ...cluster,
      catalog: withTextsForClients(catalog, forClients),
      config: config.acceptor,
      dataDir: folder.path('acceptor'),
    });
    opened.add('acceptor', { close: () => drain(acceptor, writer) });
    opened.add('audit records', storeAuditRecords(access, cluster));
    const router = opened.add(
      'router',
      await createRouter({
        ...listening,
        controlPlane,
        inproc,
        config: config.router,
        allowedHosts: auth.allowedHosts,
        querier: querier.local,
        writes: { handle: acceptor.httpHandler, corsOrigins: () => config.acceptor.corsOrigins },
      }),
    );
    const { externalUrl = `${tls ? 'https' : 'http'}://localhost:${router.httpPort}` } = config.rules;
    const rules = { ...config.rules, externalUrl };
    const runner = opened.add(
      'runner',
      await createRunner({
        ...listening,
        ...cluster,
        querier: querier.local,
        config: config.runner,
        rules,
        dashboards: config.dashboards,
        dataDir: folder.path('runner'),
      }),
    );
    const preload = async (signal: AbortSignal) => {
      const found = await querier.preload(signal);
      await preloadRouter(found);
      if (found.has('metrics')) await router.warmUp();
    };
    const warmUp = (signal: AbortSignal) => querier.warmUp({ signal, onRound: router.warmUp });
    return { acceptor, writer, router, runner, flowctl, storeUrl, preload, warmUp, close: () => opened.run() };
  } catch (error) {
    await opened.run();
    throw error;
  }
}

/**
 * A closing acceptor waits until everything is committed. In the single process, the writer can be told to commit at
 * once.
 */
async function drain(acceptor: Acceptor, writer: Writer): Promise<void> {
  const closed = acceptor.close().then(() => true);
  while (!(await Promise.race([closed, pause(20)]))) await Promise.race([closed, writer.flush().catch(() => {})]);
}
