// Only whole segments of a WAL can be deleted. So a quiet acceptor has to end its open segment before it is full.
import type { TrimmedLog } from '@signaldb/protocol/admin-actions';
import type { Logger } from '@signaldb/runtime';
import type { Log } from '@signaldb/wal';

export interface LogTrimmerOptions {
  readonly log: Pick<Log, 'id' | 'firstLsn' | 'nextLsn' | 'durableLsn' | 'trimmedLsn' | 'whenDurable' | 'endSegment'>;
  readonly sender: { askForCommit(lsn: number): void };
  /** Resolves when the WAL is mended and has its next LSN. */
  readonly registered: Promise<void>;
  /** The WAL's copies on other disks, and the copies of other WALs on this one. */
  readonly copies:
    | {
        readonly group: { wake(): void };
        readonly kept: { readonly all: ReadonlyMap<string, { readonly firstLsn: number }> };
      }
    | undefined;
  readonly logger: Pick<Logger, 'error'>;
  /** How long the open segment keeps a committed record at most. Default: a minute. */
  readonly intervalMs?: number;
}

export interface LogTrimmer {
  /** Serves the action `trim`. */
  trim(request: { readonly throughLsn?: number | undefined }): Promise<TrimmedLog>;
  close(): void;
}

/** Regularly ends the open segment if it has committed records. */
export function startLogTrimmer(options: LogTrimmerOptions): LogTrimmer {
  const { log, sender, registered, copies, logger, intervalMs = 60_000 } = options;
  let isRegistered = false;
  registered.then(
    () => {
      isRegistered = true;
    },
    () => {}, // The acceptor is stopping.
  );

  async function endSegment(throughLsn: number): Promise<void> {
    if (!isRegistered) return;
    await log.endSegment(throughLsn);
    copies?.group.wake();
  }

  const timer = setInterval(() => {
    endSegment(log.trimmedLsn).catch((err) => logger.error({ err }, 'could not delete old parts of the log'));
  }, intervalMs).unref();

  return {
    async trim(request) {
      // Rows that were acknowledged in memory can be committed before their record is on disk.
      if (log.nextLsn > 1) await log.whenDurable(log.nextLsn - 1);
      const { throughLsn = log.durableLsn } = request;
      sender.askForCommit(throughLsn);
      await endSegment(throughLsn);
      const logs = [[log.id, log] as const, ...(copies?.kept.all ?? [])];
      return { logId: log.id, throughLsn, kept: logs.map(([logId, { firstLsn }]) => ({ logId, firstLsn })) };
    },
    close: () => clearInterval(timer),
  };
}
