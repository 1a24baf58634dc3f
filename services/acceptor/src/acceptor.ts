import { setTimeout as pause } from 'node:timers/promises';
import { type Access, openAccess } from '@signaldb/access';
import {
  advertisedAddress,
  ClusterKey,
  createRequestMetrics,
  prepareService,
  type ServiceDeps,
  signalEvents,
} from '@signaldb/cluster';
import type { HttpHandler } from '@signaldb/grpc';
import { endpointMetadata } from '@signaldb/http-writes';
import type { Catalog } from '@signaldb/iceberg';
import { partsKey, partsVersion, relayKey, responsesKey } from '@signaldb/protocol';
import { createShutdown, MemoryBudget, StartupError } from '@signaldb/runtime';
import { everyTick, orAfter } from '@signaldb/runtime/async';
import { Arrivals } from './arrivals.ts';
import { logEnds } from './barrier.ts';
import { type AcceptorConfig, type AcceptorSettings, withMemory } from './config.ts';
import { openLogCopies } from './copies/log-copies.ts';
import { openDropRules } from './drop-rules.ts';
import { createWasDropped } from './dropped-tables.ts';
import { createAcceptorFlight } from './flight/flight-service.ts';
import { Loads } from './flight/loads.ts';
import { createWriteStream } from './flight/writes.ts';
import { FloodWatch } from './floods/flood-watch.ts';
import { tickSeconds } from './floods/thresholds.ts';
import { EarliestTimes } from './forward/earliest-times.ts';
import { forwardLog, openCoverage } from './forward/forward-log.ts';
import { createLiveBuffer } from './forward/live-buffer.ts';
import { watchOverdueWaits } from './forward/overdue-waits.ts';
import { createProgress } from './forward/progress.ts';
import { WriterBacklog } from './forward/writer-backlog.ts';
import { Rejections } from './limits/rejections.ts';
import { SeriesDropAgreement } from './limits/series-drop-agreement.ts';
import { openSeriesLimit, type SeriesLimit } from './limits/series-limit.ts';
import { TenantCount } from './limits/tenant-count.ts';
import { openTenantLimits } from './limits/tenant-limits.ts';
import { openListeners } from './listeners.ts';
import { acceptorGauges, acceptorMetrics, oldestAgeSeconds } from './metrics.ts';
import { createRefusalRecord } from './refusal-record.ts';
import { openDividedSenders } from './relay/divided-senders.ts';
import { relayMetrics } from './relay/relay-metrics.ts';
import { reportedLoad } from './reported-load.ts';
import { openRetries } from './retries/retries.ts';
import { AcknowledgeStage } from './stages/acknowledge.ts';
import { AdmitStage } from './stages/admit.ts';
import { AppendStage } from './stages/append.ts';
import { FilterStage } from './stages/filter.ts';
import { createIntake } from './stages/intake.ts';
import { TableLocks } from './user-tables/table-locks.ts';
import { createUserTables } from './user-tables/user-tables.ts';
import { acceptorIdOf, openAcceptorLog } from './wal/acceptor-log.ts';
import { openDiskReserve } from './wal/disk-reserve.ts';
import { KnownWrites } from './wal/known-writes.ts';
import { mendLog, missingRecords } from './wal/mend-log.ts';
import { startLogTrimmer } from './wal/trim-log.ts';
import { createWalRegistration } from './wal-registration.ts';

export interface AcceptorDeps extends ServiceDeps {
  readonly config: AcceptorSettings;
  /** This acceptor's own data folder. Nothing else may use it. */
  readonly dataDir: string;
  readonly catalog: Catalog;
  /** Authenticates clients that connect over the network. By default, everyone has access. */
  readonly access?: Access;
  /** Called when the acceptor can't continue, for example after a failed fsync. The process has to end. */
  readonly fail?: (error: unknown) => void;
}

export interface Acceptor {
  readonly otlpGrpcPort: number;
  readonly otlpHttpPort: number;
  readonly flightPort: number;
  readonly logId: string;
  /** Serves writes over HTTP. In the single process, the router's port uses it too. */
  readonly httpHandler: HttpHandler;
  /** Closes each HTTP/1.1 connection after its next response, so that its client connects to another acceptor. */
  endKeepAlive(): void;
  /**
   * Accepts nothing more, sends what is left to the writer, and waits a limited time until it is committed. May be
   * called twice.
   */
  close(): Promise<void>;
}

/** How long starting waits until writes are accepted. */
const registrationWaitMs = 1000;
/** How long a new acceptor isn't ready because it doesn't reach a writer. Network policies may not know it yet. */
const firstWriterMsMax = 10_000;
/** How long write streams have for their last acknowledgements, after the WAL is drained. */
const lastAcksMs = 200;

/**
 * Starts an acceptor: recovers its WAL, listens on its ports and joins the cluster. Rejects with an error that the
 * operator can act on.
 */
export async function createAcceptor(deps: AcceptorDeps): Promise<Acceptor> {
  const { memory = new MemoryBudget({ services: ['acceptor'] }) } = deps;
  const config = withMemory(deps.config, memory);
  const { dataDir, readiness, controlPlane, inproc, tls, fail = () => {} } = deps;
  const { access = openAccess(new ClusterKey()) } = deps;
  const logger = deps.logger.child({ component: 'acceptor' });
  let rowBytes = () => 0;
  const metrics = acceptorMetrics(deps.metrics, {
    memoryBytes: () => rowBytes(),
    memoryBytesMax: config.forwardBytesMax,
  });
  if (config.durability === 'replicated' && (inproc || config.copies === 0)) throw noCopies();
  const opened = createShutdown({ logger });
  const service = prepareService('acceptor', {
    controlPlane,
    logger,
    metrics: deps.metrics,
    readiness,
    access,
    clusterKey: access.clusterKey,
    tls,
    inproc,
    keepAliveMs: 10_000,
    memory,
  });
  const { membership, clients } = service;
  const now = () => membership.clock.now();
  try {
    const wal = await openAcceptorLog({ config, dataDir, logger, metrics, now, fail });
    const log = opened.add('log', wal.log);
    const registration = createWalRegistration({ log, controlPlane, membership, logger });
    const cluster = { membership, clients, registration };
    const limits = batchLimits(config);
    const rejections = new Rejections(deps.metrics);
    const seriesLimit: SeriesLimit = opened.add(
      'series',
      openSeriesLimit({
        seriesMax: config.seriesMax,
        followsMemory: deps.config.seriesMax === undefined,
        catalog: deps.catalog,
        rejections,
        onReplaced: () => live.flush(),
        metrics: deps.metrics,
        logger,
      }),
    );
    const live = createLiveBuffer(limits, log, metrics.arrow, seriesLimit.registry);
    rowBytes = () => live.waitingBytes;
    const progress = createProgress(log.trimmedLsn);
    const forwarded = { log, live, progress, config, controlPlane, logger };
    const hasCopies = !inproc && config.copies > 0;
    const copies = hasCopies ? await openLogCopies({ ...forwarded, dataDir, limits, cluster, metrics }) : undefined;
    const copiedLsn = () => copies?.group.copiedLsn ?? Number.POSITIVE_INFINITY;
    const coverage = inproc ? undefined : opened.add('coverage', openCoverage(forwarded, cluster, copiedLsn));
    if (copies) wal.useCopies(copies);
    copies?.onCopied(() => coverage?.copied());
    const backlog = new WriterBacklog(1 << 20, () => live.flush());
    const sender = forwardLog(forwarded, cluster, {
      backlog,
      coverage,
      limits,
      metrics,
      onSeriesMemory: seriesLimit.takeMemory,
    });
    opened.add('waits', watchOverdueWaits(progress, sender));
    const { limitsFile: file, repeatMsMax } = config;
    const { notLive } = seriesLimit;
    const limitOptions = { ...cluster, notLive, dataDir, repeatMsMax, rejections, logger, metrics: deps.metrics };
    const tenantLimits = file ? opened.add('limits', await openTenantLimits({ ...limitOptions, file })) : undefined;
    const tenants = new TenantCount(deps.catalog, config.tenantsMax);
    const acceptors = (): number => membership.services('acceptor').length;
    const floods = new FloodWatch({ ...limitOptions, registry: seriesLimit.registry, tenants, acceptors });
    opened.add(
      'floods',
      everyTick(1000 * tickSeconds, () => floods.tick()),
    );
    const reserveOptions = {
      dataDir,
      log,
      sender,
      registered: registration.registered,
      hasWriter: Boolean(inproc),
      logger,
    };
    const reserve = opened.add('reserve', await openDiskReserve(reserveOptions));
    const earliest = inproc ? undefined : new EarliestTimes();
    earliest?.committed(log.trimmedLsn);
    progress.onChange(() => earliest?.committed(progress.reached('iceberg_committed')));
    const known = new KnownWrites(log);
    const agreement =
      inproc || repeatMsMax === 0
        ? undefined
        : new SeriesDropAgreement({ ...cluster, known, repeatMsMax, seriesMax: config.seriesMax });
    const arrivals = new Arrivals();
    const { documents } = controlPlane;
    const attemptOf = (tenant: string, identity: string): string | undefined =>
      tenantLimits?.attemptOf(tenant, identity) ?? agreement?.attemptOf(tenant, identity);
    const drops = opened.add('drops', openDropRules({ ...limitOptions, documents, attemptOf }));
    let outageSinceMs = Number.POSITIVE_INFINITY;
    const noteOutage = (): void => {
      outageSinceMs = membership.registered
        ? Number.POSITIVE_INFINITY
        : Math.min(outageSinceMs, now() || outageSinceMs);
    };
    opened.add('outages', everyTick(1000, noteOutage));
    const admit = new AdmitStage({ backlog, memory: memory.guard, limits: tenantLimits });
    const filter = new FilterStage({ live, drops, tenants, limits: tenantLimits, seriesLimit, agreement });
    const recognisesRepeats = repeatMsMax > 0;
    const append = new AppendStage({
      log,
      known,
      live,
      backlog,
      reserve,
      recognisesRepeats,
      coverage,
      earliest,
      metrics,
    });
    const acknowledge = new AcknowledgeStage({
      durability: config.durability,
      coverage,
      copies: copies?.group,
      wasDropped: createWasDropped(deps.catalog, progress, sender, () => outageSinceMs),
      arrivals,
      floods,
      metrics,
    });
    const intake = createIntake({ admit, filter, append, acknowledge }, metrics);

    const oldestAge = () => oldestAgeSeconds(log, progress, now);
    const refusals = createRefusalRecord({ log, arrivals, dataDir, metrics });
    const onRefused = refusals.add;
    const { retryAfterMs, flightWaitMsMax: waitMsMax } = config;
    const tables = createUserTables(deps.catalog);
    const locks = new TableLocks(tables);
    const write = createWriteStream({
      intake,
      tables,
      locks,
      progress,
      copies: copies?.group,
      flush: () => live.flush(),
      retryAfterMs,
      onRefused,
      waitMsMax,
      arrow: metrics.arrow,
    });
    const { catalog } = deps;
    const barrier = (tenant?: string) =>
      logEnds({ log, live, acknowledge, sender, membership, copies, earliest }, tenant);
    const trimmer = opened.add(
      'trimmer',
      startLogTrimmer({ sender, log, registered: registration.registered, copies, logger }),
    );
    // Without keys, a request whose owner fails to respond could be stored twice.
    const relays = !inproc && config.relayMetrics && repeatMsMax > 0;
    const senders = relays
      ? opened.add(
          'senders',
          await openDividedSenders({ ...cluster, dataDir, logger, timeoutMs: config.copyWaitMsMax }),
        )
      : undefined;
    const { registry } = seriesLimit;
    const relay =
      senders &&
      relayMetrics(intake, { ...cluster, config, senders, registry, arrivals, metrics: deps.metrics, logger });
    const retryOptions = { ...cluster, dataDir, repeatMsMax, now, logger };
    const retries = repeatMsMax > 0 ? opened.add('retries', await openRetries(retryOptions)) : undefined;
    const flight = createAcceptorFlight({
      storeMetrics: relay?.store,
      loads: new Loads({ ...cluster, catalog, tables, intake, locks }),
      write,
      intake,
      tables,
      locks,
      catalog,
      barrier,
      arrivals,
      trim: trimmer.trim,
      copies: copies?.kept,
      tenants,
      limitActions: [
        tenantLimits?.actions ?? [],
        agreement?.action ?? [],
        senders?.action ?? [],
        retries?.actions ?? [],
        drops.action,
      ].flat(),
    });
    const requests = createRequestMetrics('acceptor', deps.metrics, logger);
    const listeners = await openListeners({
      config,
      intake: retries?.around(relay ?? intake) ?? relay ?? intake,
      flight,
      access,
      readiness,
      tls,
      logger,
      requests,
      onRefused,
      opened,
    });
    const { ports } = listeners;
    // A request is held until it is on disk, so those that wait for the disk would count twice.
    memory.track('acceptor.requests', { bytes: () => Math.max(0, listeners.requestBytes() - log.waitingBytes) });
    memory.track('acceptor.wal-queue', { bytes: () => log.waitingBytes });
    memory.track('acceptor.forwarding', { bytes: () => live.waitingBytes });
    memory.track('acceptor.series', { bytes: () => seriesLimit.registry.bytes });
    if (inproc) opened.add('inproc', inproc.serve('acceptor', flight));

    const events = signalEvents();
    service.register({
      arrow: metrics.arrow,
      load: reportedLoad({
        log,
        progress,
        refusals,
        rejections,
        floods,
        copies,
        lostRecords: wal.lostRecords,
        acknowledgedLsn: () => acknowledge.diskLsn,
        oldestAgeSeconds: oldestAge,
      }),
      flight: { ...config, port: ports.flightPort },
      info: {
        serviceId: acceptorIdOf(log.id),
        type: 'source',
        role: 'acceptor',
        outputEventTypes: [...events.types, 'arrow_data.ArrowBatch'],
        supportedSchemas: events.schemas,
        metadata: {
          ...tenantLimits?.metadata,
          ...(relays && { [relayKey]: '1', [partsKey]: partsVersion }),
          ...(retries && { [responsesKey]: '1' }),
          log_id: log.id,
          otlp_grpc: advertisedAddress(config, ports.otlpGrpcPort),
          ...endpointMetadata({
            ...config,
            address: advertisedAddress(config, ports.otlpHttpPort),
            recognisesRepeats,
          }),
        },
      },
    });
    opened.add('cluster', service);
    const mend = async (signal: AbortSignal) => {
      if (await mendLog({ log, logger, signal })) coverage?.found(log.durableLsn);
    };
    const mayHaveCopies = copies !== undefined && log.nextLsn > 1;
    opened.add('registration', registration).request(mayHaveCopies ? mend : undefined);
    copies?.start();
    if (copies) opened.add('copies', copies);
    let isRegistered = false;
    const opening = Promise.all([registration.registered.then(drops.load), membership.clock.known]).then(() => {
      isRegistered = true;
      append.open();
      const records = missingRecords(log);
      if (records === 0) return;
      wal.countLost(records);
      logger.error({ records }, 'the log lacks records that may have been acknowledged, and no copy has them');
    });
    opening.catch(() => {});

    // In a cluster, other acceptors may have room. The single process has to stay reachable for queries.
    readiness.add(
      'acceptor.log',
      async () => (await refusals.logProblem()) ?? (inproc ? undefined : reserve.problem()),
    );
    // Once registered, an acceptor accepts writes even while the control plane is away.
    let awaitsWriter = !inproc;
    void Promise.race([sender.opened, pause(firstWriterMsMax, undefined, { ref: false })]).then(() => {
      awaitsWriter = false;
    });
    readiness.add('acceptor.writes', () => {
      if (!isRegistered) return 'the control plane does not know this acceptor yet';
      if (awaitsWriter && membership.services('writer').length > 0) return 'connecting to a writer';
      return coverage?.problem();
    });
    if (config.durability === 'replicated') readiness.add('acceptor.copies', () => void copies?.group.check());
    acceptorGauges(deps.metrics, {
      log,
      live,
      progress,
      bytesMax: config.logBytesMax,
      forwarder: sender,
      copies,
      oldestAgeSeconds: oldestAge,
    });
    // Usually the control plane answers at once, so that the first write is accepted. Otherwise writes are refused
    // until it answers.
    await orAfter(opening, registrationWaitMs);
    logger.info({ ...ports, logId: log.id }, 'the acceptor is listening');

    const isCommitted = () => progress.reached('iceberg_committed') >= log.nextLsn - 1;
    const drain = async () => {
      // No stream is open while the WAL moves from one writer to another.
      const hasWriter = sender.connected || membership.services('writer').length > 0;
      if (!hasWriter) return isCommitted();
      return sender.commit(log.nextLsn - 1, config.drainMsMax);
    };
    const close = async () => {
      // In a cluster, the Flight port stays open until the WAL is drained, because queries need its read barrier.
      await Promise.all([listeners.closeOtlp(), inproc && listeners.closeFlight()]);
      append.close();
      retries?.finish();
      live.flush();
      await listeners.closeFlight((await drain()) ? lastAcksMs : undefined);
      const drained = isCommitted();
      coverage?.close(); // from now on, only the control plane changes the record
      await sender.close({ drained });
      live.close();
      await opened.run();
    };
    let closing: Promise<void> | undefined;
    return {
      ...ports,
      logId: log.id,
      httpHandler: listeners.httpHandler,
      endKeepAlive: listeners.endKeepAlive,
      close: () => (closing ??= close()),
    };
  } catch (error) {
    await opened.run();
    await service.close();
    throw error;
  }
}

const noCopies = () =>
  new StartupError(
    'CONFIG_INVALID',
    'acceptor.durability is "replicated", but no other acceptor would have copies. Run SignalDB as a cluster with acceptor.copies above 0, or set acceptor.durability to "disk".',
  );

const batchLimits = (config: AcceptorConfig) => ({
  rowsMax: config.batchRowsMax,
  bytesMax: config.batchBytesMax,
  ageMsMax: config.batchAgeMsMax,
  waitingBytesMax: config.forwardBytesMax,
  attributeColumnsMax: config.attributeColumnsMax,
});
