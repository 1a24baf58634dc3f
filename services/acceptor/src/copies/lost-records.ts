import type { ControlPlane } from '@signaldb/cluster';
import type { LogEntry } from '@signaldb/protocol';
import type { Logger } from '@signaldb/runtime';
import type { AcceptorMetrics } from '../metrics.ts';

/**
 * Values in an acceptor's heartbeats. If the acceptor is lost, the holder of a copy finds out with them which records
 * nobody else has.
 */
export const acknowledgedLsnFigure = 'acknowledged_lsn';
export const committedLsnFigure = 'committed_lsn';

export interface LostRecordsOptions {
  readonly controlPlane: Pick<ControlPlane, 'serviceStatus'>;
  readonly metrics: Pick<AcceptorMetrics, 'lostRecords'>;
  readonly logger: Logger;
}

/**
 * Reports the records that a lost acceptor had acknowledged and that nobody else has. Writes at the level `disk` are
 * acknowledged before a copy has them. The last heartbeat says how far the acceptor was. What it acknowledged later
 * isn't known.
 */
export interface LostRecords {
  /** The greatest possible number of such records by acceptor, for WALs that were recovered here. */
  readonly counts: ReadonlyMap<string, number>;
  /** Records how far the acceptor of a WAL was before it disappeared. */
  expect(log: Pick<LogEntry, 'logId' | 'acceptorId'>): Promise<void>;
  /** Call this when the WAL was recovered. It has no records after this LSN. */
  report(logId: string, throughLsn: number): void;
  /** Call this when the acceptor is back. */
  forget(logId: string): void;
}

export function createLostRecords({ controlPlane, metrics, logger }: LostRecordsOptions): LostRecords {
  const expected = new Map<string, { readonly acceptorId: string; readonly lsn: number }>();
  const counts = new Map<string, number>();
  return {
    counts,
    async expect({ logId, acceptorId }) {
      const status = await controlPlane.serviceStatus(acceptorId).catch(() => undefined); // It may have been removed by now.
      const lsn = status?.metrics[acknowledgedLsnFigure] ?? 0;
      if (lsn > (status?.metrics[committedLsnFigure] ?? 0)) expected.set(logId, { acceptorId, lsn });
    },
    report(logId, throughLsn) {
      const { acceptorId, lsn } = expected.get(logId) ?? { acceptorId: '', lsn: 0 };
      expected.delete(logId);
      if (lsn <= throughLsn) return;
      const records = lsn - throughLsn;
      counts.set(acceptorId, records);
      metrics.lostRecords.inc(records);
      logger.error({ logId, acceptorId, records }, 'a lost acceptor had acknowledged records that nobody else has');
    },
    forget: (logId) => expected.delete(logId),
  };
}
