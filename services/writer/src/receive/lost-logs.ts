import type { ControlPlane, Membership } from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import { behindInAnyTable, type LogEntry } from '@signaldb/protocol';
import type { Logger } from '@signaldb/runtime';
import type { LogStream } from '../rows/log-stream.ts';
import type { LogRegistry } from './log-registry.ts';

export interface LostLogsOptions {
  readonly controlPlane: Pick<ControlPlane, 'drainLog' | 'reportLog'>;
  readonly membership: Pick<Membership, 'serviceId' | 'state'>;
  readonly onChange: Membership['onChange'];
  readonly logs: LogRegistry;
  readonly logger: Logger;
}

/** Completes the WALs whose acceptor has disappeared. */
export interface LostLogs {
  /** Marks the WALs as drained whose rows are all committed. */
  drain(): Promise<void>;
  close(): void;
}

const checkMs = 250;

/**
 * If an acceptor disappears while its WAL is in sync, this writer has received everything that was acknowledged. It
 * commits these rows as usual and then marks the WAL as drained, so that queries no longer depend on this writer's
 * memory. If this writer was restarted and has lost the rows, it reports that. An acceptor that comes back gets a new
 * epoch, so outdated calls have no effect.
 */
export function startLostLogs({ controlPlane, membership, onChange, logs, logger }: LostLogsOptions): LostLogs {
  /** The epochs of the WALs that were assigned to this writer before it started. */
  let atStart: ReadonlyMap<string, number> | undefined;
  /** The epoch for which a WAL was completed. The last known state may not show it yet. */
  const settled = new Map<string, number>();
  const drainedStreams = new Set<LogStream>();
  let running: Promise<void> | undefined;

  const acceptorOf = ({ acceptorId }: LogEntry) =>
    membership.state.services.find(({ serviceId }) => serviceId === acceptorId);
  const isLost = (log: LogEntry) =>
    log.writerId === membership.serviceId &&
    !log.drained &&
    !acceptorOf(log)?.healthy &&
    settled.get(log.logId) !== log.epoch;

  async function settle(log: LogEntry): Promise<void> {
    const { logId, acceptorId, epoch, behind, writerHasRows } = log;
    const acceptor = acceptorOf(log);
    const stream = logs.get(logId);
    const hasLost = writerHasRows && (stream ? !stream.isLive : atStart?.get(logId) === epoch);
    if (hasLost) {
      await controlPlane.reportLog({ logId, epoch, behind: behindInAnyTable, writerHasRows: false });
      logger.error({ logId, epoch, acceptorId }, 'the acceptor is gone, and this writer no longer has its rows');
    } else {
      if (behind !== null) return;
      // A machine that has disappeared doesn't close its connections. Nothing that it still sends may be acknowledged.
      if (!acceptor) stream?.endInput(new GrpcError(Status.UNAVAILABLE, `acceptor ${acceptorId} has left the cluster`));
      if (stream && !(stream.isInputOver && stream.isIdle)) return;
      await controlPlane.drainLog({ logId, epoch, onlyInSync: true });
      logger.info(
        { logId, epoch, acceptorId },
        'the acceptor is gone, and all rows of its write-ahead log are committed',
      );
    }
    settled.set(logId, epoch);
    if (stream) drainedStreams.add(stream);
  }

  /**
   * Queriers ask this writer for a WAL's rows until the control plane tells them that it is drained (fully committed).
   * The control plane may stop after `drainLog` returns and before it tells them. So the stream stays readable until
   * the updated cluster state has reached this writer too.
   */
  function endDrainedStreams(): void {
    for (const stream of drainedStreams) {
      const log = membership.state.logs.find(({ logId }) => logId === stream.logId);
      if (log?.epoch === stream.epoch && !log.drained) continue;
      stream.end(new GrpcError(Status.ABORTED, `log ${stream.logId} is drained`));
      drainedStreams.delete(stream);
    }
  }

  async function drain(): Promise<void> {
    const { state } = membership;
    if (state.revision === 0) return;
    atStart ??= new Map(state.logs.map(({ logId, epoch }) => [logId, epoch]));
    for (const log of state.logs) if (isLost(log)) await settle(log);
    endDrainedStreams();
  }

  const run = () => {
    running ??= drain()
      .catch((err) => logger.debug({ err }, 'the log of a lost acceptor could not be completed'))
      .finally(() => {
        running = undefined;
        if (membership.state.logs.some(isLost)) checkSoon();
      });
    return running;
  };
  let timer: NodeJS.Timeout | undefined;
  let isClosed = false;
  function checkSoon(): void {
    if (timer || isClosed) return;
    timer = setTimeout(() => {
      timer = undefined;
      void run();
    }, checkMs).unref();
  }
  const stopListening = onChange(checkSoon);
  checkSoon();
  return {
    drain: run,
    close() {
      isClosed = true;
      stopListening();
      clearTimeout(timer);
    },
  };
}
