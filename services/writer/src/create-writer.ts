import { join } from 'node:path';
import type { Access } from '@signaldb/access';
import {
  deletionTime,
  type FlightClients,
  joinAsService,
  type Membership,
  type ServiceDeps,
  serveFlight,
  signalEvents,
  WriterCopies,
} from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import { type Catalog, createManifestReader } from '@signaldb/iceberg';
import { createStoredCatalog } from '@signaldb/iceberg-catalog';
import type { ObjectStore } from '@signaldb/object-store';
import { createEncoder } from '@signaldb/parquet';
import { backupRole, type ServiceEntry, writerStopping } from '@signaldb/protocol';
import { createProbe, createShutdown, diskProblem, MemoryBudget } from '@signaldb/runtime';
import { orAfter, succeeds } from '@signaldb/runtime/async';
import { signalSideFiles } from '@signaldb/side-files';
import { SetAsideFiles } from '@signaldb/tables/set-aside';
import { writerFlightService } from './api/flight-service.ts';
import { startSchedule } from './commit/schedule.ts';
import { type WriterSettings, withMemory } from './config.ts';
import { RecentCopies } from './copies/recent-copies.ts';
import { openHotFiles } from './files/hot-files.ts';
import { Heads } from './head/heads.ts';
import { writerIdentity } from './identity.ts';
import { KeyIndexes } from './keys/key-indexes.ts';
import { backlogFigures, watchBacklog } from './maintenance/scheduling/backlog.ts';
import { maintainerMetadata, maintainerOf, type Shard, shardOf } from './maintenance/scheduling/maintainer.ts';
import { startMaintenance } from './maintenance/scheduling/maintenance.ts';
import { createWriterMetrics, watchBudgets } from './metrics.ts';
import { BackPressure } from './pacing/back-pressure.ts';
import { ByteBudget } from './pacing/byte-budget.ts';
import { CommitSlots } from './pacing/commit-slots.ts';
import { Overload } from './pacing/overload.ts';
import { type HandOver, watchHandOver } from './receive/hand-over.ts';
import { LogRegistry } from './receive/log-registry.ts';
import { type LostLogs, startLostLogs } from './receive/lost-logs.ts';
import { RecentBatches } from './recent/recent-batches.ts';
import { openRepeatWindow } from './rows/repeat-window.ts';
import { SpanFingerprints } from './rows/span-fingerprints.ts';
import { learnSetAsideOfDrained } from './set-aside/resume-set-aside.ts';
import { TableSet } from './table/table-set.ts';
import type { WriterContext } from './writer-context.ts';

export interface WriterDeps extends ServiceDeps {
  readonly config: WriterSettings;
  /** The writer's own folder. It has the subfolder `hot` for hot files, which is emptied at each start. */
  readonly dataDir: string;
  readonly catalog: Catalog;
  readonly store: ObjectStore;
  /** Authenticates callers from the network. Default: everyone is accepted. */
  readonly access?: Access;
  /** Called with the error if the writer can't continue. */
  readonly fail?: (error: unknown) => void;
  /** Milliseconds since 1970. A test can use a faster clock. */
  readonly now?: () => number;
}

export interface Writer {
  /** Undefined in the single process, which reaches the writer without a port. */
  readonly flightPort: number | undefined;
  readonly membership: Membership;
  /** For a querier in the same process. */
  readonly headTables: Heads['tablesOf'];
  /** Cuts and commits all received rows. */
  flush(): Promise<void>;
  /** Runs a round of maintenance over all tables now. */
  maintain(): Promise<void>;
  /** Commits its rows, leaves the cluster, and waits until other writers have the rest. May be called twice. */
  close(): Promise<void>;
}

/** A separate writer with this budget maintains two tables at a time. */
const secondJobBytesMin = 1.5 * 2 ** 30;
/** A commit that takes longer than this no longer delays others. */
const commitSlotMsMax = 30_000;
/** How long a writer that closes tries to commit the received rows. */
const closeFlushMsMax = 5000;
/** How long it commits before that, while it still serves, so that few rows have to move to another writer. */
const handOverFlushMsMax = 10_000;
/** The rows that arrive during a longer commit are worth another one. */
const shortFlushMs = 500;
/** How long a writer may need to stop. Kubernetes waits 30 s. */
export const writerStopMs = 25_000;

/** Starts a writer with its Flight service, hot files, commits and maintenance. */
export async function createWriter(deps: WriterDeps): Promise<Writer> {
  const { memory = new MemoryBudget({ services: ['writer'] }) } = deps;
  const config = withMemory(deps.config, memory);
  const { dataDir, metrics, readiness, controlPlane, catalog, inproc, access, fail = () => {} } = deps;
  const logger = deps.logger.child({ component: 'writer' });
  const opened = createShutdown({ logger, timeoutMs: writerStopMs });
  const stop = new AbortController();
  const disk = new ByteBudget(config.hotBytesMax);
  const hotFiles = await openHotFiles({
    dir: join(dataDir, 'hot'),
    graceMs: config.hotFileGraceMs,
    budget: disk,
    logger,
  });
  let membership: Membership | undefined;
  let clients: FlightClients | undefined;
  const isOther = ({ serviceId }: ServiceEntry) => serviceId !== membership?.serviceId;
  const writers = () => membership?.services('writer') ?? [];
  const copies =
    deps.store.health &&
    new RecentCopies({
      store: deps.store,
      catalog,
      dir: join(dataDir, 'store-copies'),
      bytesMax: () => config.hotBytesMax - disk.used,
      otherWriters: new WriterCopies(() =>
        writers()
          .filter(isOther)
          .map(({ location }) => clients!.get(location)),
      ),
      isHolder,
      logger,
      now: deps.now ?? Date.now,
    });
  const store = copies?.local.store ?? deps.store;
  try {
    if (copies) await opened.add('copies', copies).local.open();
    const encoder = opened.add(
      'encoder',
      createEncoder({ workers: config.encoderThreads, sideFiles: signalSideFiles }),
    );
    const reader = createManifestReader({ store, cacheBytesMax: memory.part('writer.manifests') });
    const keys = opened.add(
      'key indexes',
      new KeyIndexes({
        store,
        reader,
        hotFiles,
        stopping: stop.signal,
        memoryBytesMax: config.keyIndexBytesMax,
        tempDirectory: join(dataDir, 'keys'),
      }),
    );
    const context: WriterContext = {
      config,
      catalog,
      storedCatalog: inproc ? undefined : createStoredCatalog(store),
      store,
      reader,
      encoder,
      repeats: await openRepeatWindow({ dir: join(dataDir, 'repeats'), notesMax: config.repeatsMax, logger }),
      spanFingerprints: new SpanFingerprints(memory.part('writer.span-ids')),
      hotFiles,
      copies,
      recentBatches: new RecentBatches(config.recentBytesMax),
      heads: new Heads({
        seriesBytesMax: memory.part('writer.series'),
        uncommittedBytesMax: memory.part('writer.samples'),
        committedBytesMax: memory.part('writer.head'),
        isFrugal: memory.source === 'machine',
      }),
      setAsideFiles: new SetAsideFiles(store, (hasAny) => copies?.noteSetAside(hasAny)),
      memory: new ByteBudget(config.memoryBytesMax),
      overload: new Overload(),
      backPressure: new BackPressure(0.4 * config.memoryBytesMax),
      guard: memory.guard,
      hasAcceptor: inproc !== undefined,
      mergeMemory: new ByteBudget(config.mergeBytesMax),
      disk,
      keys,
      slots: new CommitSlots({ slots: config.commitsAtOnce, slotMsMax: commitSlotMsMax }),
      successes: { open: 0, cut: 0, commit: 0 },
      epochOf: (logId) => {
        const log = membership?.state.logs.find((entry) => entry.logId === logId);
        return log?.writerId === membership?.serviceId ? log?.epoch : undefined;
      },
      otherWriterOf: (logId) => {
        const log = membership?.state.logs.find((entry) => entry.logId === logId && !entry.drained);
        return log?.writerId === membership?.serviceId ? undefined : log?.writerId;
      },
      hasSeveralLogs: () => membership === undefined || membership.state.logs.length > 1,
      isBackupWaiting: () => membership !== undefined && membership.services(backupRole).length > 0,
      probes: {
        disk: createProbe(() => diskProblem(join(dataDir, 'hot'), 'the writer')),
        store: createProbe(() => store.ready().then(() => undefined), { subject: 'the object store' }),
      },
      metrics: createWriterMetrics(metrics, {
        memoryBytes: () => context.memory.used,
        memoryBytesMax: config.memoryBytesMax,
      }),
      logger,
      stopping: stop.signal,
      now: deps.now ?? Date.now,
    };
    memory.track('writer.rows', { bytes: () => context.memory.used });
    memory.track('writer.merging', { bytes: () => context.mergeMemory.used });
    memory.track('writer.recent-rows', { bytes: () => context.recentBatches.releasedBytes });
    const { heads } = context;
    memory.track('writer.span-ids', { bytes: () => context.spanFingerprints.bytes });
    memory.track('writer.manifests', reader.memory);
    memory.track('writer.series', { bytes: () => heads.seriesBytes });
    memory.track('writer.samples', { bytes: () => heads.uncommitted.used });
    memory.track('writer.head', { bytes: () => heads.keptBytes, shrink: (bytes) => heads.shrink(bytes) });
    const logs = new LogRegistry();
    const tables = new TableSet(context);
    watchBudgets(metrics, { ...context, streams: () => logs.size });
    const stopped = new GrpcError(Status.UNAVAILABLE, writerStopping);
    opened.add('streams', {
      close: () => {
        stop.abort(stopped);
        logs.endAll(stopped);
      },
    });
    // A wrong clock must not delete anything. Until the control plane's clock is known, nothing counts as old.
    const maintained = { ...context, now: deps.now ?? (() => deletionTime(membership?.clock.now() ?? 0)) };
    const tablesAtOnce = !inproc && memory.bytesMax >= secondJobBytesMin ? 2 : 1;
    const maintenance = opened.add(
      'maintenance',
      startMaintenance({
        context: maintained,
        tables,
        dataDir,
        isOwn: isMaintained,
        shardOf: ownShard,
        tablesAtOnce,
      }),
    );
    watchBacklog(metrics, maintenance.backlog);
    const schedule = opened.add('schedule', startSchedule(context, tables, fail));
    let lostLogs: LostLogs | undefined;
    let handOver: HandOver | undefined;
    const flushed = () => succeeds(schedule.flush().then(() => lostLogs?.drain()));
    opened.add('flush', { close: () => orAfter(flushed(), closeFlushMsMax) });
    opened.add('moves', { close: () => handOver?.moved() });

    const service = writerFlightService(
      {
        context,
        logs,
        tables,
        commitEarly: (table) => schedule.commitEarly(table),
        commit: (table) => schedule.flush((other) => other === table),
      },
      { maintenance, flush: (isWanted) => schedule.flush(isWanted) },
    );
    const flightPort = await serveFlight({ ...deps, logger }, opened, {
      role: 'writer',
      config,
      service,
      guard: (open) => access?.internalFlight(open) ?? open,
      graceMs: 500,
      receiveMessageBytesMax: Number.POSITIVE_INFINITY,
    });
    opened.add('inputs', { close: () => logs.endInputs(stopped) });
    const events = signalEvents();
    const cluster = joinAsService({
      ...deps,
      arrow: context.metrics.arrow,
      load: () => backlogFigures(maintenance.backlog()),
      logger,
      memory,
      clusterKey: access?.clusterKey,
      flight: { ...config, port: flightPort },
      info: {
        serviceId: await writerIdentity(dataDir),
        type: 'sink',
        role: 'writer',
        inputEventTypes: [...events.types, 'arrow_data.ArrowBatch'],
        outputEventTypes: [...events.types, 'arrow_data.ParquetFile'],
        supportedSchemas: events.schemas,
        metadata: maintainerMetadata,
      },
    });
    opened.add('cluster', cluster);
    const joined = cluster.membership;
    membership = joined;
    clients = cluster.clients;
    void joined.ready.then(() => copies?.start());
    learnSetAsideOfDrained(context, joined);
    const moves = watchHandOver({ controlPlane, membership: joined, logs });
    handOver = moves;
    lostLogs = opened.add(
      'lost logs',
      startLostLogs({ controlPlane, membership: moves, onChange: joined.onChange, logs, logger }),
    );
    const flushBeforeMove = async () => {
      const beganMs = performance.now();
      await flushed();
      if (performance.now() - beganMs > shortFlushMs && !stop.signal.aborted) await flushed();
    };
    opened.add('early flush', { close: () => moves.hasSuccessor && orAfter(flushBeforeMove(), handOverFlushMsMax) });
    opened.add('log registry', { close: () => logs.close() });

    readiness.add('writer.store', () => context.probes.store.check());
    readiness.add('writer.disk', () => context.probes.disk.check());
    logger.info({ flightPort, location: cluster.location }, 'the writer is listening');
    return {
      flightPort,
      membership: joined,
      headTables: (tenant, names) => heads.tablesOf(tenant, names),
      flush: () => schedule.flush(),
      maintain: () => maintenance.run(),
      close: () => opened.run(),
    };
  } catch (error) {
    await opened.run();
    throw error;
  }

  /** Two writers have copies of all recent files of a table: its maintainer, and the one that would succeed it. */
  function isHolder(tenant: string, table: string): boolean {
    const all = writers();
    const first = maintainerOf(all, tenant, table);
    const second = maintainerOf(
      all.filter((writer) => writer !== first),
      tenant,
      table,
    );
    return !first || !second || !isOther(first) || !isOther(second);
  }

  /** Each table is maintained by one of the healthy writers. All of them know by which one. */
  function isMaintained(tenant: string, table: string): boolean {
    const chosen = maintainerOf(membership?.services('writer') ?? [], tenant, table);
    return chosen === undefined || chosen.serviceId === membership?.serviceId;
  }

  function ownShard(table: string): Shard | undefined {
    return membership && shardOf(membership.services('writer'), membership.serviceId, table);
  }
}
