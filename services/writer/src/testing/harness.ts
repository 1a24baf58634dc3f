// A writer with an environment that a test can control.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ControlPlane } from '@signaldb/cluster';
import { connectFlight, createInprocNetwork, type FlightClient } from '@signaldb/flight';
import { type Catalog, committedLsnsOf, planFiles } from '@signaldb/iceberg';
import { createCatalog } from '@signaldb/iceberg-catalog';
import { createMemoryPointers } from '@signaldb/iceberg-catalog/testing/memory-pointers';
import { createLocalStore, type ObjectStat, type ObjectStore, watchStore } from '@signaldb/object-store';
import { createFaultyStore, type FaultyStore } from '@signaldb/object-store/testing/faulty-store';
import { type ClusterState, emptyClusterState, type ServiceInfo } from '@signaldb/protocol';
import {
  createLogger,
  createMetrics,
  createReadiness,
  type Logger,
  type MemoryBudget,
  type Metrics,
} from '@signaldb/runtime';
import { noteDrops } from '@signaldb/tables';
import { createWriter, type Writer, type WriterConfig, writerConfig } from '../index.ts';
import { resetTimeOfSpans } from './acceptor.ts';

export interface Harness {
  readonly dir: string;
  readonly store: FaultyStore;
  readonly catalog: Catalog;
  /** Starts a writer with its own data folder. `over` is the transport by which clients reach it. */
  start(config?: Partial<WriterConfig>, options?: StartOptions): Promise<StartedWriter>;
  /** The rows of a table's current snapshot. DuckDB reads them from the files, see `query`. */
  files(tenant: string, table: string): Promise<string[]>;
  committedLsns(tenant: string, table: string): Promise<Record<string, { epoch: number; lsn: number }>>;
  /** Makes the catalog read metadata files again. */
  forgetMetadata(): void;
  close(): Promise<void>;
}

export interface StartOptions {
  readonly over?: 'inproc' | 'grpc';
  readonly name?: string;
  readonly catalog?: Catalog;
  readonly memory?: MemoryBudget;
}

export interface StartedWriter {
  readonly writer: Writer;
  readonly client: FlightClient;
  readonly dataDir: string;
  readonly metrics: Metrics;
}

const quick: Partial<WriterConfig> = {
  host: '127.0.0.1',
  flightPort: 0,
  encoderThreads: 0,
  cutIntervalMs: 30,
  commitIntervalMs: 30,
  barrierIntervalMs: 10,
  barrierTimeoutMs: 10_000,
  maintenanceIntervalMs: 0,
};

export interface HarnessOptions {
  /** The clock of the writers, the catalog and the object store. */
  readonly now?: () => number;
  /** How far the control plane's clock is ahead of this machine's. Default 0. */
  readonly controlPlaneAheadMs?: number;
  /** The write-ahead logs that the control plane knows. Default: none. */
  readonly logs?: ClusterState['logs'];
  /** The services that the fake control plane lists. It doesn't add the writers that a test starts. Default: none. */
  readonly services?: ClusterState['services'];
  /** Whether writers treat the store as a remote one. */
  readonly hasCopies?: boolean;
}

export async function openHarness({
  now,
  controlPlaneAheadMs = 0,
  logs = [],
  services = [],
  hasCopies,
}: HarnessOptions = {}): Promise<Harness> {
  resetTimeOfSpans();
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-writer-'));
  const local = createLocalStore({ dir: join(dir, 'warehouse'), fsync: now === undefined });
  const store = createFaultyStore(now ? withClock(local, now) : local);
  const watched = hasCopies ? watchStore(store) : store;
  const pointers = createMemoryPointers();
  const openCatalog = () => createCatalog({ store, pointers, beforeDrop: noteDrops(store), ...(now && { now }) });
  let server = openCatalog();
  const catalog = new Proxy(server, { get: (_, name) => server[name as keyof Catalog] });
  const started: { close(): Promise<void> }[] = [];
  let count = 0;
  return {
    dir,
    store,
    catalog,
    async start(config = {}, { over = 'inproc', name = `writer-${++count}`, catalog: own = catalog, memory } = {}) {
      const dataDir = join(dir, name);
      const inproc = over === 'inproc' ? createInprocNetwork() : undefined;
      const metrics = createMetrics();
      const writer = await createWriter({
        config: { ...writerConfig.parse({}), ...quick, ...config },
        dataDir,
        store: watched,
        catalog: own,
        controlPlane: loneControlPlane(controlPlaneAheadMs, { logs, services }),
        logger: testLogger(),
        metrics,
        readiness: createReadiness(),
        inproc,
        ...(memory && { memory }),
        ...(now && { now }),
      });
      const client = inproc
        ? connectFlight('inproc://writer', { inproc })
        : connectFlight(`grpc://127.0.0.1:${writer.flightPort}`);
      started.push({ close: async () => void (await Promise.all([client.close(), writer.close()])) });
      return { writer, client, dataDir, metrics };
    },
    async files(tenant, table) {
      const { metadata } = await catalog.loadTable(tenant, table);
      const plan = await planFiles({ metadata, store });
      return plan.files.map(({ file }) => file['file-path'].replace('file://', ''));
    },
    async committedLsns(tenant, table) {
      return committedLsnsOf((await catalog.loadTable(tenant, table)).metadata);
    },
    forgetMetadata() {
      server = openCatalog();
    },
    async close() {
      store.heal();
      await Promise.all(started.map((s) => s.close()));
      await watched.close();
      await rm(dir, { recursive: true, force: true });
    },
  };
}

/** An object store whose objects have the times of another clock. */
function withClock(store: ObjectStore, now: () => number): ObjectStore {
  const written = new Map<string, Date>();
  const timed = (object: ObjectStat) => ({ ...object, modified: written.get(object.key) ?? object.modified });
  return {
    ...store,
    async put(key, body, options) {
      await store.put(key, body, options);
      written.set(key, new Date(now()));
    },
    stat: async (key, options) => timed(await store.stat(key, options)),
    async *list(prefix, options) {
      for await (const object of store.list(prefix, options)) yield timed(object);
    },
  };
}

const testLogger = (): Logger =>
  createLogger({ level: process.env.TEST_LOG ? 'debug' : 'silent', format: 'text', name: 'test' } as Parameters<
    typeof createLogger
  >[0]);

/** A control plane that knows only the services that call it, and some write-ahead logs. */
function loneControlPlane(aheadMs: number, known: Partial<ClusterState>): ControlPlane {
  return {
    register: async (info: ServiceInfo) => ({ serviceId: info.serviceId || 'writer', epoch: 1, leaseMs: 60_000 }),
    heartbeat: async () => ({ timeMs: Date.now() + aheadMs }),
    unregister: async () => {},
    async *watch(signal?: AbortSignal) {
      yield { ...emptyClusterState, revision: 1, ...known };
      await new Promise((resolve) => signal?.addEventListener('abort', resolve, { once: true }));
    },
  } as unknown as ControlPlane;
}
