import type { Log } from '@signaldb/wal';
import type { CopyGroup } from './copies/copy-group.ts';
import { acknowledgedLsnFigure, committedLsnFigure, type LostRecords } from './copies/lost-records.ts';
import type { FloodWatch } from './floods/flood-watch.ts';
import type { Progress } from './forward/progress.ts';
import type { Rejections } from './limits/rejections.ts';
import type { RefusalRecord } from './refusal-record.ts';
import { acceptorIdOf } from './wal/acceptor-log.ts';

export interface ReportedLoadOptions {
  readonly log: Log;
  readonly progress: Progress;
  readonly refusals: Pick<RefusalRecord, 'counts'>;
  readonly rejections: Pick<Rejections, 'figures' | 'sourceFigures'>;
  readonly floods: Pick<FloodWatch, 'figures'>;
  readonly copies:
    | { readonly group: Pick<CopyGroup, 'holders'>; readonly lostRecords: LostRecords['counts'] }
    | undefined;
  /** The number of records in this acceptor's own WAL that are damaged and have no copy. */
  readonly lostRecords: () => number;
  /** The last record that was acknowledged to a client as being on disk. */
  readonly acknowledgedLsn: () => number;
  readonly oldestAgeSeconds: () => Promise<number>;
}

/**
 * What an acceptor tells the control plane with each heartbeat, for `signaldb status`: the size of its WAL while some
 * of it isn't committed, the age of the oldest such row at the previous heartbeat, refused writes by reason, and how
 * many records each copy lacks. Also how many records were lost here, or with other acceptors whose WALs were recovered
 * here.
 */
export function reportedLoad(options: ReportedLoadOptions): () => Record<string, number> {
  const { log, progress, refusals, copies, oldestAgeSeconds } = options;
  let ageSeconds = 0;
  return () => {
    const committedLsn = progress.reached('iceberg_committed');
    oldestAgeSeconds().then(
      (seconds) => {
        ageSeconds = seconds;
      },
      () => {}, // the WAL is being closed
    );
    const refused = [...refusals.counts].map(([reason, count]) => [`refused.${reason}`, count] as const);
    const lacking = (copies?.group.holders ?? []).map(
      ({ holderId, syncedLsn }) => [`copy_lag.${holderId}`, Math.max(0, log.durableLsn - syncedLsn)] as const,
    );
    const lostHere = options.lostRecords();
    const own = lostHere > 0 ? [[acceptorIdOf(log.id), lostHere] as const] : [];
    const lost = [...(copies?.lostRecords ?? []), ...own].map(
      ([id, records]) => [`lost_records.${id}`, records] as const,
    );
    return {
      [acknowledgedLsnFigure]: options.acknowledgedLsn(),
      [committedLsnFigure]: committedLsn,
      durable_lsn: log.durableLsn,
      settled_lsn: log.settledLsn,
      last_lsn: log.nextLsn - 1,
      wal_waiting_bytes: committedLsn >= log.durableLsn ? 0 : log.bytes,
      wal_oldest_age_seconds: ageSeconds,
      ...Object.fromEntries([
        ...refused,
        ...options.floods.figures(),
        ...options.rejections.sourceFigures(),
        ...options.rejections.figures(),
        ...lacking,
        ...lost,
      ]),
    };
  };
}
