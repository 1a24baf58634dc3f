import { createProbe, diskProblem } from '@signaldb/runtime';
import type { Log } from '@signaldb/wal';
import type { Arrivals, Destination } from './arrivals.ts';
import type { AcceptorMetrics } from './metrics.ts';
import type { RefusalReason } from './refusal.ts';

/** Records refused writes. The last one that the WAL caused shows whether it would accept the next write. */
export interface RefusalRecord {
  add(reason: RefusalReason, destination?: Destination): void;
  /** The number of refused writes since the start, by reason. */
  readonly counts: ReadonlyMap<RefusalReason, number>;
  /** Why the WAL accepts no writes. Undefined if it does. */
  logProblem(): Promise<string | undefined>;
}

export function createRefusalRecord(o: {
  readonly log: Pick<Log, 'failure' | 'trimmedLsn'>;
  readonly arrivals?: Pick<Arrivals, 'reject'>;
  readonly dataDir: string;
  readonly metrics: AcceptorMetrics;
}): RefusalRecord {
  const { log, metrics } = o;
  const disk = createProbe(() => diskProblem(o.dataDir, 'the acceptor'));
  /** The last refusal because of the WAL or its disk, and how far the WAL was trimmed at that time. */
  let last: { readonly reason: 'log_full' | 'no_space'; readonly trimmedLsn: number } | undefined;
  const counts = new Map<RefusalReason, number>();
  return {
    counts,
    add(reason, destination) {
      if (destination) o.arrivals?.reject(reason, destination);
      counts.set(reason, (counts.get(reason) ?? 0) + 1);
      if (reason === 'log_full' || reason === 'no_space') last = { reason, trimmedLsn: log.trimmedLsn };
      metrics.refused.inc({ reason });
    },
    async logProblem() {
      if (log.failure) return log.failure.message;
      if (last?.reason === 'log_full' && last.trimmedLsn === log.trimmedLsn)
        return 'the write-ahead log is full: no writer has taken its contents yet';
      return last?.reason === 'no_space' ? disk.check() : undefined;
    },
  };
}
