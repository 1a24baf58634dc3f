import type { ArrowMeter, ControlPlane, JoinedService } from '@signaldb/cluster';
import type { SeriesMemory } from '@signaldb/protocol';
import type { Logger } from '@signaldb/runtime';
import { threadScheduler } from '@signaldb/runtime/scheduler';
import type { Log, LogRecord } from '@signaldb/wal';
import type { AcceptorConfig } from '../config.ts';
import type { AcceptorMetrics } from '../metrics.ts';
import type { WalRegistration } from '../wal-registration.ts';
import { chunksAfter } from './chunk-source.ts';
import { type Coverage, createCoverage } from './coverage.ts';
import { type Forwarder, startForwarder } from './forwarder.ts';
import type { BatchLimits, Chunk, LiveBuffer } from './live-buffer.ts';
import type { Progress } from './progress.ts';
import { waitingForCopies } from './replay.ts';
import { createUncommitted } from './uncommitted.ts';
import type { WriterBacklog } from './writer-backlog.ts';

/** The WAL, and its rows on their way to a writer. */
export interface ForwardedLog {
  readonly log: Log;
  readonly live: LiveBuffer;
  readonly progress: Progress;
  readonly config: AcceptorConfig;
  readonly controlPlane: ControlPlane;
  readonly logger: Logger;
}

/** The acceptor's membership in the cluster. */
export interface ClusterSide extends Pick<JoinedService, 'membership' | 'clients'> {
  readonly registration: WalRegistration;
}

/** What the acceptor reports about its WAL to the control plane. */
export function openCoverage(
  o: ForwardedLog,
  { membership, registration }: ClusterSide,
  copiedLsn: () => number,
): Coverage {
  const { log, live, progress, config, controlPlane, logger } = o;
  const uncommitted = createUncommitted(log.durableLsn > log.trimmedLsn ? log.durableLsn : 0);
  progress.onChange(() => uncommitted.forget(progress.reached('iceberg_committed')));
  return createCoverage({
    logId: log.id,
    controlPlane,
    readEpoch: () => registration.readEpoch(),
    lastRecord() {
      const { state, serviceId } = membership;
      if (!state.revision) return undefined;
      // If another acceptor recovers the WAL, this one has to open it again.
      return state.logs.find(({ logId, acceptorId }) => logId === log.id && acceptorId === serviceId) ?? null;
    },
    uncommitted,
    committedLsn: () => progress.reached('iceberg_committed'),
    nextLsn: () => log.nextLsn,
    copiedLsn,
    flush: () => live.flush(),
    areRequestsWaiting: () => threadScheduler.isBusy && !threadScheduler.isBackingOff,
    writerWaitMsMax: config.writerWaitMsMax,
    logger,
  });
}

/** Sends the WAL to its writer, and counts what is sent. */
export function forwardLog(
  o: ForwardedLog,
  { membership, clients, registration }: ClusterSide,
  parts: {
    readonly coverage: Coverage | undefined;
    readonly limits: BatchLimits;
    readonly metrics: AcceptorMetrics;
    readonly backlog: WriterBacklog;
    readonly onSeriesMemory: (memory: SeriesMemory) => void;
  },
): Forwarder {
  const { log, live, progress, config, controlPlane, logger } = o;
  const { coverage, limits, metrics } = parts;
  const source = {
    log,
    live,
    limits,
    onMode: (mode: string) => mode === 'replay' && metrics.replays.inc(),
    async onUndecodable(record: LogRecord, err: unknown) {
      const { lsn, kind, tenant } = record;
      const keptIn = await log.keepAside(record);
      metrics.undecodable.inc();
      logger.error({ err, lsn, kind, tenant, keptIn }, 'a record of the log cannot be decoded; it is kept aside');
    },
    onWaiting: ({ message }: Error) => logger.error({ reason: message }, waitingForCopies),
  };
  return startForwarder({
    log,
    isLogLarge: () => log.bytes > config.logBytesMax / 4,
    controlPlane,
    registered: registration.registered,
    lostLsns: () => registration.lostLsns,
    coverage,
    membership,
    clients,
    progress,
    logger,
    rebalanceDelayMs: config.rebalanceDelayMs,
    chunksAfter: (lsn, signal) => countingWaits(chunksAfter(source, lsn, signal), metrics.arrow, signal),
    onSeriesMemory: parts.onSeriesMemory,
    backlog: parts.backlog,
    onBreak: () => metrics.streamBreaks.inc(),
    onSent({ batches }) {
      metrics.sentBatches.inc(batches.length);
      for (const { batch } of batches) metrics.sentRows.inc(batch.numRows);
    },
  });
}

/** Counts the time that the writer needs to take each chunk as blocked. */
async function* countingWaits(
  chunks: AsyncIterable<Chunk>,
  arrow: ArrowMeter,
  signal: AbortSignal,
): AsyncGenerator<Chunk> {
  let taken = () => {};
  signal.addEventListener('abort', () => taken(), { once: true }); // A broken stream may never ask for the next chunk.
  for await (const chunk of chunks) {
    const { promise, resolve } = Promise.withResolvers<void>();
    taken = resolve;
    if (!signal.aborted) void arrow.blockedBy(promise);
    try {
      yield chunk;
    } finally {
      resolve();
    }
  }
}
