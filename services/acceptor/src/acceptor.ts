import { type Access, openAccess } from '@signaldb/access';
import { orAfter } from '@signaldb/async';
import {
  advertisedAddress,
  ClusterKey,
  type ControlPlane,
  createRequestMetrics,
  joinAsService,
} from '@signaldb/cluster';
import type { InprocNetwork } from '@signaldb/flight';
import type { Catalog } from '@signaldb/iceberg';
import { isRecovered, type LogEnd } from '@signaldb/protocol';
import {
  createShutdown,
  type Logger,
  type Metrics,
  type Readiness,
  StartupError,
  type TlsMaterial,
} from '@signaldb/runtime';
import { signalNames } from '@signaldb/tables';
import type { FindPieces } from '@signaldb/wal';
import { requestAdmission } from './admission.ts';
import type { AcceptorConfig } from './config.ts';
import { type AcceptorCopies, openLogCopies } from './copies/log-copies.ts';
import { createWasDropped } from './dropped-tables.ts';
import { createAcceptorFlight } from './flight/flight-service.ts';
import { withRights } from './flight/service-rights.ts';
import { createWriteStream } from './flight/writes.ts';
import { type ClusterSide, forwardLog, openCoverage } from './forward/forward-log.ts';
import type { Forwarder } from './forward/forwarder.ts';
import { createLiveBuffer } from './forward/live-buffer.ts';
import { createProgress } from './forward/progress.ts';
import { createIntake } from './intake.ts';
import { openListeners } from './listeners.ts';
import { acceptorGauges, acceptorMetrics, oldestAgeSeconds } from './metrics.ts';
import { createRefusalRecord } from './refusal-record.ts';
import { reportedLoad } from './reported-load.ts';
import { createUserTables } from './user-tables/user-tables.ts';
import { acceptorIdOf, openAcceptorLog } from './wal/acceptor-log.ts';
import { mendLog, missingRecords } from './wal/mend-log.ts';

export interface AcceptorDeps {
  readonly config: AcceptorConfig;
  /** This acceptor's own data folder. Nothing else may use it. */
  readonly dataDir: string;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly readiness: Readiness;
  readonly controlPlane: ControlPlane;
  readonly catalog: Catalog;
  /** In the single process: serves `inproc://acceptor`, and finds the writer in the same process. */
  readonly inproc?: InprocNetwork | undefined;
  readonly tls?: TlsMaterial | undefined;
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
  /**
   * Accepts nothing more, sends what is left to the writer, and waits a limited time until it is committed. May be
   * called twice.
   */
  close(): Promise<void>;
}

/** How long a barrier waits until the WAL has its first writer. Shorter than queriers wait for the barrier. */
const barrierWaitMs = 1000;

/** How long starting waits until writes are accepted. */
const admissionWaitMs = 1000;

/**
 * Starts an acceptor: recovers its WAL, listens on its ports and joins the cluster. Rejects with an error that the
 * operator can act on.
 */
export async function createAcceptor(deps: AcceptorDeps): Promise<Acceptor> {
  const { config, dataDir, readiness, controlPlane, inproc, tls, fail = () => {} } = deps;
  const { access = openAccess(new ClusterKey()) } = deps;
  const logger = deps.logger.child({ component: 'acceptor' });
  const metrics = acceptorMetrics(deps.metrics);
  if (config.durability === 'replicated' && (inproc || config.copies === 0)) throw noCopies();
  const opened = createShutdown({ logger });
  let cluster: ClusterSide | undefined;
  let forwarder: Forwarder | undefined;
  let copies: AcceptorCopies | undefined;
  const now = () => cluster?.membership.clock.now() ?? 0;
  const onCommit = () => copies?.group.wake();
  let lostRecords = 0;
  const onLost = (records: number) => {
    lostRecords += records;
    metrics.lostRecords.inc(records);
  };
  try {
    const findPieces: FindPieces = async function* (missing) {
      if (copies) yield* copies.findPieces(missing);
    };
    const logOptions = { config, dataDir, logger, metrics, now, onCommit, onLost, fail, findPieces };
    const log = opened.add('log', await openAcceptorLog(logOptions));
    const limits = batchLimits(config);
    const live = createLiveBuffer(limits, log);
    const progress = createProgress(log.trimmedLsn);
    const forwarded = { log, live, progress, config, controlPlane, logger };
    const coverage = inproc
      ? undefined
      : opened.add(
          'coverage',
          openCoverage(
            forwarded,
            () => cluster,
            () => copies?.group.copiedLsn ?? Number.POSITIVE_INFINITY,
          ),
        );
    if (coverage && config.copies > 0) {
      const onCopied = () => coverage.copied();
      copies = await openLogCopies({ ...forwarded, dataDir, limits, cluster: () => cluster, metrics, onCopied });
    }
    const intake = createIntake({
      log,
      live,
      durability: config.durability,
      recognisesRepeats: config.repeatMsMax > 0,
      wasDropped: createWasDropped(deps.catalog, progress),
      coverage,
      copies: copies?.group,
      metrics,
    });

    const oldestAge = () => oldestAgeSeconds(log, progress, now);
    const refusals = createRefusalRecord({ log, dataDir, metrics });
    const onRefused = refusals.add;
    const { retryAfterMs, flightWaitMsMax: waitMsMax } = config;
    const tables = createUserTables(deps.catalog);
    const write = createWriteStream({
      intake,
      tables,
      progress,
      copies: copies?.group,
      flush: () => live.flush(),
      retryAfterMs,
      onRefused,
      waitMsMax,
    });
    const { catalog } = deps;
    const flight = withRights(createAcceptorFlight({ write, tables, catalog, barrier, copies: copies?.kept }));
    const requests = createRequestMetrics('acceptor', deps.metrics, logger);
    const listeners = await openListeners({
      config,
      intake,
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
    if (inproc) opened.add('inproc', inproc.serve('acceptor', flight));

    const joined = joinAsService({
      controlPlane,
      logger,
      metrics: deps.metrics,
      readiness,
      clusterKey: access.clusterKey,
      tls,
      inproc,
      keepAliveMs: 10_000,
      load: reportedLoad({
        log,
        progress,
        refusals,
        copies,
        lostRecords: () => lostRecords,
        acknowledgedLsn: () => intake.acknowledgedLsn,
        oldestAgeSeconds: oldestAge,
      }),
      flight: { ...config, port: ports.flightPort },
      info: {
        serviceId: acceptorIdOf(log.id),
        type: 'source',
        role: 'acceptor',
        outputEventTypes: [...signalNames.map((name) => `signaldb.${name}`), 'arrow_data.ArrowBatch'],
        metadata: {
          log_id: log.id,
          otlp_grpc: advertisedAddress(config, ports.otlpGrpcPort),
          otlp_http: advertisedAddress(config, ports.otlpHttpPort),
        },
      },
    });
    opened.add('cluster', joined);
    const { membership, clients } = joined;
    const mend = async (signal: AbortSignal) => {
      if (await mendLog({ log, logger, signal })) coverage?.found(log.durableLsn);
    };
    const mayHaveCopies = copies !== undefined && log.nextLsn > 1;
    const admitted = requestAdmission({
      log,
      controlPlane,
      membership,
      mend: mayHaveCopies ? mend : undefined,
      logger,
    });
    const admission = opened.add('admission', admitted);
    cluster = { membership, clients, admission };
    copies?.join(cluster);
    if (copies) opened.add('copies', copies);
    let isAdmitted = false;
    const opening = Promise.all([admission.admitted, membership.clock.known]).then(() => {
      isAdmitted = true;
      intake.open();
      const records = missingRecords(log);
      if (records === 0) return;
      onLost(records);
      logger.error({ records }, 'the log lacks records that may have been acknowledged, and no copy has them');
    });
    opening.catch(() => {});
    const sender = forwardLog(forwarded, cluster, { coverage, limits, metrics });
    forwarder = sender;

    async function* barrier(): AsyncGenerator<LogEnd> {
      yield* copies?.recoveredEnds ?? [];
      // Another acceptor recovers this WAL, because this acceptor was away for a while. Readers ask the other one.
      const own = membership.state.logs.find(({ logId }) => logId === log.id);
      if (own && isRecovered(own) && own.acceptorId !== membership.serviceId) return;
      const lsn = Math.max(log.durableLsn, intake.acknowledgedInMemory);
      live.flush();
      const { epoch = 0, writerId = '' } = (await forwarder?.assigned(barrierWaitMs)) ?? {};
      const revision = membership.registered ? membership.state.revision : undefined;
      yield { logId: log.id, epoch, lsn, writerId, revision };
    }

    readiness.add('acceptor.log', () => refusals.logProblem());
    // Once admitted, an acceptor accepts writes even while the control plane is away.
    readiness.add('acceptor.writes', () =>
      isAdmitted ? coverage?.problem() : 'the control plane does not know this acceptor yet',
    );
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
    await orAfter(opening, admissionWaitMs);
    logger.info({ ...ports, logId: log.id }, 'the acceptor is listening');

    const isDrained = async () => {
      const last = log.nextLsn - 1;
      // No stream is open while the WAL moves from one writer to another.
      const hasWriter = sender.connected || membership.services('writer').length > 0;
      if (!hasWriter) return progress.reached('iceberg_committed') >= last;
      return progress.committed(last, AbortSignal.timeout(config.drainMsMax)).then(
        () => true,
        () => false,
      );
    };
    const close = async () => {
      await listeners.close();
      intake.close();
      live.flush();
      const drained = await isDrained();
      coverage?.close(); // from now on, only the control plane changes the record
      await sender.close({ drained });
      live.close();
      await opened.run();
    };
    let closing: Promise<void> | undefined;
    return {
      ...ports,
      logId: log.id,
      close: () => {
        closing ??= close();
        return closing;
      },
    };
  } catch (error) {
    await opened.run();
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
