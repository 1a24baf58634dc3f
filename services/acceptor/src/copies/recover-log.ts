import type { ControlPlane, FlightClients, Membership } from '@signaldb/cluster';
import { type GrpcError, Status } from '@signaldb/grpc';
import { SeriesRegistry } from '@signaldb/otlp-rows';
import { type LogEnd, lostRangesMax } from '@signaldb/protocol';
import type { Logger } from '@signaldb/runtime';
import { aborted, retry } from '@signaldb/runtime/async';
import { type Log, type LogRecord, openLog } from '@signaldb/wal';
import { type Forwarder, startForwarder } from '../forward/forwarder.ts';
import type { BatchLimits, Chunk } from '../forward/live-buffer.ts';
import { createProgress } from '../forward/progress.ts';
import { replay, waitingForCopies } from '../forward/replay.ts';
import type { AcceptorMetrics } from '../metrics.ts';
import { recordKinds } from '../wal/log-record.ts';
import { isDamaged, missingRecords } from '../wal/mend-log.ts';
import { lostLsnsOf } from '../wal-registration.ts';
import { findPieces } from './find-pieces.ts';

/** A replay rejects nothing. This only bounds the memory for the numbers of series that aren't live. */
const recoveredSeriesMax = 2_000_000;

export interface RecoverLogOptions {
  readonly logId: string;
  /** The WAL's folder, made from a copy. Nothing else uses it. */
  readonly dir: string;
  readonly controlPlane: Pick<ControlPlane, 'assignLog' | 'drainLog' | 'serviceStatus'>;
  readonly membership: Membership;
  readonly clients: Pick<FlightClients, 'get'>;
  readonly limits: BatchLimits;
  readonly rebalanceDelayMs: number;
  readonly metrics: Pick<AcceptorMetrics, 'lostRecords'>;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  /** How many attempts at this recovery have failed. */
  readonly failures: number;
  /** Called as soon as readers can ask for the WAL. */
  readonly onOpen: (end: () => LogEnd) => void;
}

/**
 * After this many attempts with a damaged copy, the rest of it is committed without the damaged records. Until then,
 * another acceptor may turn out to have an undamaged copy.
 */
const damagedTriesMax = 12;

/**
 * Gets the rows of a lost acceptor's WAL committed from a copy. The writer skips rows that its tables already have.
 * Resolves when everything is committed and the control plane knows it.
 * @returns the last LSN whose rows are committed. The writer may have had more records than the copy
 */
export async function recoverLog(o: RecoverLogOptions): Promise<number> {
  const { dir, controlPlane, signal } = o;
  const log: Log = await openLog({
    dir,
    kinds: recordKinds,
    bytesMax: Number.MAX_SAFE_INTEGER,
    findPieces: (missing) => findPieces({ ...o, log }, missing),
  });
  const logger = o.logger.child({ logId: log.id });
  let forwarder: Forwarder | undefined;
  try {
    if (log.id !== o.logId) throw new Error(`${dir} has the log ${log.id}, not ${o.logId}`);
    const { problem } = await log.mend();
    if (isDamaged(log)) {
      if (problem) throw new Error(`the copy is damaged, and others may have what it lacks: ${problem.message}`);
      if (o.failures < damagedTriesMax) throw new Error('the copy is damaged, and no other acceptor has what it lacks');
      const { broken, missing } = log.recovery;
      const records = missingRecords(log);
      o.metrics.lostRecords.inc(records);
      logger.error({ records, broken, missing }, 'records of a lost acceptor are missing from all copies of its log');
    }
    const lastLsn = log.durableLsn;
    let committedLsn = lastLsn;
    const progress = createProgress(log.trimmedLsn);
    // The lost acceptor may have used further LSNs. If the writer has their rows, it commits them before it takes this
    // stream.
    const lostLsns = [...lostLsnsOf(log).slice(1 - lostRangesMax), [lastLsn + 1, Number.MAX_SAFE_INTEGER] as const];
    async function onUndecodable(record: LogRecord, err: unknown): Promise<void> {
      const keptIn = await log.keepAside(record);
      logger.error({ err, lsn: record.lsn, kind: record.kind, keptIn }, 'a record of a copied log cannot be decoded');
    }
    const onWaiting = ({ message }: Error) => logger.error({ reason: message }, waitingForCopies);
    async function* chunksAfter(after: number, ended: AbortSignal): AsyncGenerator<Chunk> {
      const session = new SeriesRegistry({ seriesMax: recoveredSeriesMax }).openSession('replay');
      yield* replay({
        log,
        limits: o.limits,
        session,
        after,
        through: lastLsn,
        signal: ended,
        onUndecodable,
        onWaiting,
      });
      await aborted(ended);
    }
    const started = startForwarder({
      log,
      controlPlane,
      registered: Promise.resolve(),
      lostLsns: () => lostLsns,
      coverage: undefined,
      membership: o.membership,
      clients: o.clients,
      progress,
      chunksAfter,
      rebalanceDelayMs: o.rebalanceDelayMs,
      onCommittedLsns: (committedLsns) => {
        committedLsn = Math.max(committedLsn, ...Object.values(committedLsns));
      },
      formerWriterId: o.membership.state.logs.find(({ logId }) => logId === log.id)?.writerId,
      logger,
    });
    forwarder = started;
    o.onOpen(() => ({ logId: log.id, epoch: 0, writerId: '', ...started.assignment, lsn: lastLsn }));
    logger.warn({ lastLsn, trimmedLsn: log.trimmedLsn }, 'committing the log of a lost acceptor from a copy');
    await Promise.race([started.opened, aborted(signal)]);
    started.askForCommit(lastLsn);
    await progress.committed(lastLsn, signal);
    const { epoch } = started.assignment!;
    await started.close({ drained: false });
    await drained(controlPlane, { logId: log.id, epoch }, signal);
    logger.info({ lastLsn }, 'the log of a lost acceptor is completely committed');
    return committedLsn;
  } finally {
    await forwarder?.close({ drained: false });
    await log.close();
  }
}

/** Tells the control plane that everything of the WAL is committed, and repeats it until it succeeds. */
async function drained(
  controlPlane: Pick<ControlPlane, 'drainLog'>,
  log: { readonly logId: string; readonly epoch: number },
  signal: AbortSignal,
): Promise<void> {
  // FAILED_PRECONDITION means that another acceptor has the WAL now.
  const when = (error: unknown) => (error as GrpcError).code !== Status.FAILED_PRECONDITION;
  await retry(() => controlPlane.drainLog(log), { when, backoff: {}, signal });
}
