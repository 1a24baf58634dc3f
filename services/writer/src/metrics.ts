import { type ArrowMeter, type ArrowMeterOptions, createArrowMeter } from '@signaldb/cluster';
import type { Metrics } from '@signaldb/runtime';
import { signalTableOf } from '@signaldb/tables';
import type { HotFiles } from './files/hot-files.ts';
import type { Heads } from './head/heads.ts';
import type { ByteBudget } from './pacing/byte-budget.ts';
import type { RecentBatches } from './recent/recent-batches.ts';

export interface WriterMetrics {
  readonly arrow: ArrowMeter;
  received(table: string, rows: number): void;
  /** Rows that arrived a second time. */
  skipped(rows: number): void;
  cut(table: string, rows: number, seconds: number): void;
  committed(table: string, rows: number, bytes: number, seconds: number): void;
  setAside(table: string, rows: number): void;
  /** Rows that were removed because of the retention. */
  expired(table: string, rows: number, bytes: number): void;
  failed(step: 'cut' | 'upload' | 'commit' | 'maintenance'): void;
}

/** Users can create any number of tables, so these share one label. */
export const labelOf = (table: string): string => (signalTableOf(table) ? table : 'user');

export function createWriterMetrics(metrics: Metrics, options: ArrowMeterOptions = {}): WriterMetrics {
  const arrow = createArrowMeter(metrics, { service: 'writer' }, options);
  const rows = metrics.counter({
    name: 'signaldb_writer_rows_total',
    help: 'Rows by what happened to them, such as committed or set_aside',
    labels: ['table', 'step'],
  });
  const skipped = metrics.counter({
    name: 'signaldb_writer_rows_skipped_total',
    help: 'Rows that were sent again and skipped, because the writer already has them',
  });
  const bytes = metrics.counter({
    name: 'signaldb_writer_committed_bytes_total',
    help: 'Bytes of committed files',
    labels: ['table'],
  });
  const expiredBytes = metrics.counter({
    name: 'signaldb_writer_expired_bytes_total',
    help: 'Bytes of files that were removed because of the retention',
    labels: ['table'],
  });
  const failures = metrics.counter({
    name: 'signaldb_writer_failures_total',
    help: 'Steps that failed and were tried again',
    labels: ['step'],
  });
  const cutSeconds = metrics.histogram({
    name: 'signaldb_writer_cut_seconds',
    help: 'Duration of writing waiting rows to hot files',
    buckets: [0.005, 0.02, 0.05, 0.1, 0.25, 0.5, 1, 2.5],
  });
  const commitSeconds = metrics.histogram({
    name: 'signaldb_writer_commit_seconds',
    help: 'Duration of a commit, from the choice of hot files to the new snapshot',
    buckets: [0.02, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 60],
  });
  return {
    arrow,
    received: (table, n) => rows.inc({ table: labelOf(table), step: 'received' }, n),
    skipped: (n) => skipped.inc(n),
    cut(table, n, seconds) {
      rows.inc({ table: labelOf(table), step: 'hot' }, n);
      cutSeconds.observe(seconds);
      arrow.processed(seconds * 1000);
    },
    committed(table, n, size, seconds) {
      rows.inc({ table: labelOf(table), step: 'committed' }, n);
      bytes.inc({ table: labelOf(table) }, size);
      commitSeconds.observe(seconds);
    },
    setAside(table, n) {
      rows.inc({ table: labelOf(table), step: 'set_aside' }, n);
      arrow.validationFailed();
    },
    expired(table, n, size) {
      rows.inc({ table: labelOf(table), step: 'expired' }, n);
      expiredBytes.inc({ table: labelOf(table) }, size);
    },
    failed(step) {
      failures.inc({ step });
      if (step !== 'maintenance') arrow.processingFailed();
    },
  };
}

/** Gauges of files, rows and streams. Their values are read when Prometheus asks for them. */
export function watchBudgets(
  metrics: Metrics,
  held: {
    config: { readonly retentionBytesMax: number };
    memory: ByteBudget;
    mergeMemory: ByteBudget;
    disk: ByteBudget;
    hotFiles: HotFiles;
    recentBatches: RecentBatches;
    heads: Heads;
    copies?: { readonly local: { readonly bytes: number } } | undefined;
    streams: () => number;
  },
): void {
  const gauge = (name: string, help: string, value: () => number) =>
    metrics.gauge({ name, help, collect: (g) => g.set(value()) });
  gauge(
    'signaldb_writer_waiting_bytes',
    'Bytes of received rows that are not in a hot file yet',
    () => held.memory.used,
  );
  gauge(
    'signaldb_writer_merge_bytes',
    'Bytes of rows in small hot files, kept in memory to be merged',
    () => held.mergeMemory.used,
  );
  gauge(
    'signaldb_writer_recent_bytes',
    'Bytes of rows that are in hot files and kept in memory for queries',
    () => held.recentBatches.releasedBytes,
  );
  gauge(
    'signaldb_writer_retention_bytes_max',
    'Size limit of the signals’ tables, or 0',
    () => held.config.retentionBytesMax,
  );
  gauge('signaldb_writer_series', 'Number of series that the writer has in memory', () => held.heads.series);
  gauge('signaldb_writer_hot_bytes', 'Bytes of uncommitted hot files', () => held.disk.used);
  gauge(
    'signaldb_writer_copied_bytes',
    'Bytes of copies of recent files, for outages of the object store',
    () => held.copies?.local.bytes ?? 0,
  );
  gauge('signaldb_writer_hot_files', 'Number of hot files on disk', () => held.hotFiles.count);
  gauge('signaldb_writer_streams', 'Number of write-ahead logs that the writer receives', held.streams);
}
