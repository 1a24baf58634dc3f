// Runs SignalDB for `bench write`.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type SignaldbClient } from '@signaldb/client';
import { type Catalog, createRestCatalogClient } from '@signaldb/iceberg';
import { type ObjectStore, openConfiguredStore } from '@signaldb/object-store';
import { loadConfig } from '@signaldb/runtime';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { type SignaldbConfig, signaldbConfig } from '../../services/signaldb/src/index.ts';
import { startCluster } from '../../tests/system/cluster.ts';
import { openClusterStore } from '../../tests/system/cluster-store.ts';
import { cpuOf } from '../process-usage.ts';

export interface Subject {
  readonly db: SignaldbClient;
  readonly catalog: Catalog;
  readonly store: ObjectStore;
  readonly storeUrl: string;
  /** The settings, except those that are passed to `startSubject`. */
  readonly config: SignaldbConfig;
  /** The CPU time that all processes of SignalDB have used so far. */
  cpuSeconds(): number;
  stop(): Promise<void>;
}

export interface SubjectOptions {
  /** Default: the single process. */
  readonly acceptors?: number;
  /** Settings for the services that have them, or for the single process. */
  readonly flags?: Parameters<typeof startCluster>[0]['flags'];
}

/**
 * Starts SignalDB with its own data folder. Objects are stored in MinIO if it is installed, otherwise in the folder.
 */
export async function startSubject({ acceptors, flags = {} }: SubjectOptions = {}): Promise<Subject> {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-bench-'));
  const [port] = (await freePorts(1)) as [number];
  const objects = await openClusterStore({ dir, store: 'auto', port, address: '127.0.0.1', launcher: [] });
  const cluster = await startCluster({
    dir,
    processes: acceptors === undefined ? 'one' : 'five',
    acceptors: acceptors ?? 1,
    ports: 'free',
    storeFlags: objects.flags,
    flags,
  });
  await cluster.ready(60_000);
  const config = loadConfig(signaldbConfig, { env: {}, argv: [`--data-dir=${dir}`, ...objects.flags] });
  const { store, url } = openConfiguredStore({ config: config.store, defaultDir: join(dir, 'warehouse') });
  const db = connect(`grpc://127.0.0.1:${cluster.ports.routerFlight}`);
  return {
    db,
    catalog: createRestCatalogClient({ uri: `http://127.0.0.1:${cluster.ports.flowctlHttp}` }),
    store,
    storeUrl: url,
    config,
    cpuSeconds: () => [...cluster.processes.values()].reduce((sum, { pid }) => sum + cpuOf(pid!).total, 0),
    async stop() {
      await db.close();
      await store.close();
      await cluster.stop('SIGKILL');
      await objects.server?.kill();
      rmSync(dir, { recursive: true, force: true });
    },
  };
}
