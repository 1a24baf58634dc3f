// Runs everything except the router in this process, and gives access to the querier's own reader of tables.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { joinAsService } from '@signaldb/cluster';
import { createInprocNetwork } from '@signaldb/flight';
import { createManifestReader } from '@signaldb/iceberg';
import { createLocalStore } from '@signaldb/object-store';
import { createLogger, createMetrics, createReadiness, createShutdown, loadConfig } from '@signaldb/runtime';
import { createAcceptor } from '../services/acceptor/src/index.ts';
import { createFlowctl } from '../services/flowctl/src/index.ts';
import { Peers } from '../services/querier/src/barrier/peers.ts';
import { createCaches } from '../services/querier/src/files/caches.ts';
import { FileAccess } from '../services/querier/src/files/file-access.ts';
import { LocalFiles } from '../services/querier/src/files/local-files.ts';
import { createTableReader } from '../services/querier/src/tables/create-table-reader.ts';
import type { TableReader } from '../services/querier/src/tables/table-reader.ts';
import { signaldbConfig } from '../services/signaldb/src/index.ts';
import { createWriter, type Writer } from '../services/writer/src/index.ts';

export interface OpenReader {
  readonly dir: string;
  readonly reader: TableReader;
  readonly peers: Peers;
  readonly writer: Writer;
  readonly otlpGrpcUrl: string;
  readonly otlpHttpUrl: string;
  close(): Promise<void>;
}

/** Starts the services with their own data folder. `flags` are settings of the single process. */
export async function openReader(flags: readonly string[] = []): Promise<OpenReader> {
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-reader-'));
  const ports = ['acceptor-otlp-grpc', 'acceptor-otlp-http', 'acceptor-flight', 'flowctl-grpc', 'flowctl-http'];
  const argv = [`--data-dir=${dir}`, ...ports.map((port) => `--${port}-port=0`), ...flags];
  const config = loadConfig(signaldbConfig, { env: {}, argv });
  const logger = createLogger({ level: 'warn' });
  const common = { logger, metrics: createMetrics(), readiness: createReadiness() };
  const opened = createShutdown({ logger });
  const store = createLocalStore({ dir: join(dir, 'warehouse') });
  const flowctl = opened.add(
    'flowctl',
    await createFlowctl({ ...common, config: config.flowctl, dataDir: join(dir, 'flowctl'), store }),
  );
  const { controlPlane, catalog } = flowctl;
  const shared = { ...common, controlPlane, catalog, store, inproc: createInprocNetwork() };
  const writer = opened.add(
    'writer',
    await createWriter({ ...shared, config: config.writer, dataDir: join(dir, 'writer') }),
  );
  const acceptor = opened.add(
    'acceptor',
    await createAcceptor({ ...shared, config: config.acceptor, dataDir: join(dir, 'acceptor') }),
  );
  const peers = new Peers();
  const cluster = opened.add('cluster', joinAsService({ ...shared, info: { type: 'processor', role: 'querier' } }));
  peers.join(cluster, controlPlane);
  await cluster.membership.ready;
  const origins = { store, clients: peers };
  const localFiles = new LocalFiles({ dir: join(dir, 'cache'), origins, bytesMax: config.querier.cacheBytesMax });
  const access = new FileAccess({ origins, localFiles, caches: createCaches({ part: () => 128 << 20 }) });
  return {
    dir,
    reader: createTableReader({
      config: config.querier,
      catalog,
      store,
      access,
      peers,
      manifests: createManifestReader({ store }),
    }),
    peers,
    writer,
    otlpGrpcUrl: `http://127.0.0.1:${acceptor.otlpGrpcPort}`,
    otlpHttpUrl: `http://127.0.0.1:${acceptor.otlpHttpPort}`,
    async close() {
      await opened.run();
      await rm(dir, { recursive: true, force: true });
    },
  };
}
