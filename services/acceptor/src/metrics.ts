import { type ArrowMeterOptions, createArrowMeter } from '@signaldb/cluster';
import type { Metrics } from '@signaldb/runtime';
import type { Log } from '@signaldb/wal';
import type { CopyGroup } from './copies/copy-group.ts';
import type { KeptCopies } from './copies/kept-copies.ts';
import type { Forwarder } from './forward/forwarder.ts';
import type { LiveBuffer } from './forward/live-buffer.ts';
import type { Progress } from './forward/progress.ts';

const fsyncBuckets = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

/** The acceptor's metrics. Labels have only a few values each. Only the metrics of limits and namespaces name tenants. */
export type AcceptorMetrics = ReturnType<typeof acceptorMetrics>;

export function acceptorMetrics(metrics: Metrics, arrow: ArrowMeterOptions = {}) {
  const counter = (name: string, help: string, labels: readonly string[] = []) =>
    metrics.counter({ name: `signaldb_acceptor_${name}`, help, labels });
  const damagedParts = [
    counter('log_damaged_parts_total', 'Parts of the write-ahead log that were damaged and kept aside'),
    counter('log_broken_parts_total', 'An older name of signaldb_acceptor_log_damaged_parts_total'),
  ];
  return {
    arrow: createArrowMeter(metrics, { service: 'acceptor' }, arrow),
    acceptedRows: counter('accepted_rows_total', 'Rows that were logged and acknowledged', ['table']),
    acceptedBytes: counter('accepted_bytes_total', 'Bytes of requests that were acknowledged', ['signal']),
    acceptedRequests: counter('accepted_requests_total', 'Requests that were acknowledged', ['signal']),
    rejectedItems: counter(
      'rejected_items_total',
      'Items of accepted requests that were left out because they were invalid',
      ['signal'],
    ),
    refused: counter('refused_requests_total', 'Requests that were rejected', ['reason']),
    duplicates: counter('duplicate_writes_total', 'Repeated Flight writes, which were answered like the first one'),
    repeats: counter('repeated_requests_total', 'Repeated OTLP requests, which were not stored again', ['signal']),
    commitBytes: counter('log_written_bytes_total', 'Bytes written to the write-ahead log'),
    sentRows: counter('sent_rows_total', 'Rows sent to a writer, including those that were sent again'),
    sentBatches: counter('sent_batches_total', 'Batches sent to a writer, including those that were sent again'),
    streamBreaks: counter('writer_stream_breaks_total', 'Streams to a writer that broke'),
    replays: counter(
      'replays_total',
      'How often rows were read from the write-ahead log because they were no longer in memory',
    ),
    undecodable: counter('undecodable_records_total', 'Records of the log that could not be decoded any more'),
    lostRecords: counter(
      'lost_records_total',
      'Records that may have been acknowledged and are lost: those that a lost acceptor alone had, and those that are damaged in all copies of a log',
    ),
    brokenParts: {
      inc() {
        for (const counted of damagedParts) counted.inc();
      },
    },
    fsyncSeconds: metrics.histogram({
      name: 'signaldb_acceptor_log_fsync_seconds',
      help: 'Duration of an fsync of the write-ahead log',
      buckets: fsyncBuckets,
    }),
    logSeconds: metrics.histogram({
      name: 'signaldb_acceptor_log_wait_seconds',
      help: 'Time from the decoding of a request until it is on disk',
      buckets: fsyncBuckets,
    }),
  };
}

/** Gauges that are computed at each scrape. */
export function acceptorGauges(
  metrics: Metrics,
  o: {
    log: Log;
    live: LiveBuffer;
    progress: Progress;
    bytesMax: number;
    forwarder: Pick<Forwarder, 'assignment' | 'connected'>;
    copies: { readonly group: CopyGroup; readonly kept: KeptCopies } | undefined;
    oldestAgeSeconds: () => Promise<number>;
  },
): void {
  const gauge = (name: string, help: string, value: () => number) =>
    metrics.gauge({ name: `signaldb_acceptor_${name}`, help, collect: (g) => g.set(value()) });
  gauge('log_bytes', 'Size of the write-ahead log on disk', () => o.log.bytes);
  gauge('log_bytes_max', 'Size limit of the write-ahead log', () => o.bytesMax);
  gauge('log_waiting_bytes', 'Bytes that wait for the disk', () => o.log.waitingBytes);
  gauge('log_durable_lsn', 'Last LSN on disk', () => o.log.durableLsn);
  gauge('log_committed_lsn', 'Last LSN whose rows are all committed', () => o.progress.reached('iceberg_committed'));
  gauge('forward_waiting_bytes', 'Memory for rows that wait for the writer', () => o.live.waitingBytes);
  gauge('writer_connected', '1 while a stream to a writer is open', () => Number(o.forwarder.connected));
  metrics.gauge({
    name: 'signaldb_acceptor_oldest_uncommitted_row_age_seconds',
    help: 'Time since the oldest row that isn’t in its Iceberg table was accepted; 0 if all are',
    collect: async (g) => g.set(await o.oldestAgeSeconds()),
  });
  gauge('log_epoch', 'Epoch of the assignment to a writer', () => o.forwarder.assignment?.epoch ?? 0);
  const { copies } = o;
  if (!copies) return;
  gauge('log_copies', 'Other acceptors that hold a copy of the log', () => copies.group.holders.length);
  gauge(
    'log_copies_wanted',
    'Other acceptors that should hold a copy of the log: `acceptor.copies`, or all others if there are fewer',
    () => copies.group.wanted,
  );
  gauge('log_uncopied_records', 'Records on disk that the slowest copy lacks', () =>
    Math.max(0, ...copies.group.holders.map(({ syncedLsn }) => o.log.durableLsn - syncedLsn)),
  );
  gauge('kept_copies', 'Copies of other acceptors’ logs on this disk', () => copies.kept.all.size);
  gauge('kept_copies_bytes', 'Bytes of these copies', () => copies.kept.bytes);
}

/**
 * The age of the oldest row in the WAL that isn't committed. 0 if all are.
 * @param now the cluster's time, as the WAL stores it. 0 until it is known
 */
export async function oldestAgeSeconds(log: Log, progress: Progress, now: () => number): Promise<number> {
  const fromLsn = progress.reached('iceberg_committed') + 1;
  if (fromLsn > log.durableLsn) return 0;
  for await (const { timeMs } of log.read(fromLsn, { isCursory: true }))
    return Math.max(0, (now() || Date.now()) - timeMs) / 1000;
  return 0;
}
