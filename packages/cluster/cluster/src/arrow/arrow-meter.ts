import type { RecordBatch } from 'apache-arrow';
import type { ArrowFigures } from './arrow-figures.ts';
import { RecentSums } from './recent-sums.ts';
import { type NamedColumn, SeenColumns } from './seen-columns.ts';

export interface ArrowMeterOptions {
  /** The bytes of Arrow data that the component holds now. */
  readonly memoryBytes?: () => number;
  readonly memoryBytesMax?: number;
  /** A monotonic clock, in milliseconds. */
  readonly now?: () => number;
}

/** Gets single observations, for histograms and counters. */
export interface ArrowObserver {
  batch(rows: number): void;
  processed(durationMs: number): void;
  failed(): void;
}

/** Counting nulls reads every column, so it is done for at most one batch in this time. */
const sampleIntervalMs = 250;

/** The amounts that are reported as a quotient of two sums. */
type Mean = 'size' | 'nulls' | 'compression' | 'encoding' | 'decoding' | 'processing';

/**
 * Measures the Arrow data of one component. Rates and means are over the last minute, and a mean keeps its value
 * while there is nothing to measure. Recording only adds numbers.
 */
export class ArrowMeter {
  readonly #options: ArrowMeterOptions;
  readonly #observer: ArrowObserver | undefined;
  readonly #now: () => number;
  readonly #minute: RecentSums<'batches' | 'rows' | 'bytes' | 'blockedMs'>;
  readonly #quarter: RecentSums<'rows' | 'incompatible' | 'errors'>;
  readonly #dividends: RecentSums<Mean>;
  readonly #divisors: RecentSums<Mean>;
  readonly #lastMeans = new Map<Mean, number>([['compression', 1]]);
  readonly #totals = { changes: 0, invalid: 0, incompatible: 0 };
  readonly #columns = new SeenColumns();
  #sampledMs = Number.NEGATIVE_INFINITY;
  #waits = 0;
  #waitCountedMs = 0;

  constructor(options: ArrowMeterOptions = {}, observer?: ArrowObserver) {
    this.#options = options;
    this.#observer = observer;
    this.#now = options.now ?? (() => performance.now());
    this.#minute = new RecentSums(60_000, this.#now);
    this.#quarter = new RecentSums(900_000, this.#now);
    this.#dividends = new RecentSums(60_000, this.#now);
    this.#divisors = new RecentSums(60_000, this.#now);
  }

  /** Records a batch. Call it once for each: where it enters the component, or for a source where it leaves. */
  batch(batch: RecordBatch, bytes: number = batch.data.byteLength): void {
    this.rows(batch.numRows, bytes);
    this.sample(batch);
  }

  /** Offers a batch for counting nulls, if its rows were recorded with `rows`. */
  sample(batch: RecordBatch): void {
    const nowMs = this.#now();
    if (nowMs - this.#sampledMs < sampleIntervalMs || batch.numRows === 0) return;
    this.#sampledMs = nowMs;
    const columns = batch.data.children;
    const nulls = columns.reduce((sum, column) => sum + column.nullCount, 0);
    this.#addMean('nulls', nulls * 100, batch.numRows * columns.length);
  }

  /** Records a batch that the component passes on without decoding it. */
  rows(rows: number, bytes: number): void {
    this.#minute.add('batches', 1);
    this.#minute.add('rows', rows);
    this.#minute.add('bytes', bytes);
    this.#quarter.add('rows', rows);
    this.#addMean('size', rows, 1);
    this.#observer?.batch(rows);
  }

  /** Records the time that encoding a batch took, to IPC, Parquet or another format. */
  serialized(durationMs: number): void {
    this.#addMean('encoding', durationMs, 1);
  }

  /** Records the time that decoding a batch took. */
  deserialized(durationMs: number): void {
    this.#addMean('decoding', durationMs, 1);
  }

  /** Records the size of data in its encoded form and in memory. */
  compressed({ encodedBytes, plainBytes }: { readonly encodedBytes: number; readonly plainBytes: number }): void {
    if (plainBytes > 0) this.#addMean('compression', encodedBytes, plainBytes);
  }

  /** Records the time from taking a batch to being done with it. */
  processed(durationMs: number): void {
    this.#addMean('processing', durationMs, 1);
    this.#observer?.processed(durationMs);
  }

  /** Waits for the next component, and counts the time as blocked. Waits that overlap count once. */
  async blockedBy<T>(wait: Promise<T>): Promise<T> {
    this.#countWaiting();
    this.#waits++;
    try {
      return await wait;
    } finally {
      this.#countWaiting();
      this.#waits--;
    }
  }

  /** Records that a stream or table got another schema, which was accepted. */
  schemaChanged(): void {
    this.#totals.changes++;
  }

  /** Records a change of the schema if a table has a new or retyped column. */
  columns(table: string, columns: readonly NamedColumn[]): void {
    if (this.#columns.areChanged(table, columns)) this.schemaChanged();
  }

  /** Records that data was refused because it didn't fit its schema. */
  validationFailed(): void {
    this.#totals.invalid++;
    this.processingFailed();
  }

  /** Records that a schema was refused as incompatible. */
  compatibilityFailed(): void {
    this.#totals.incompatible++;
    this.#quarter.add('incompatible', 1);
  }

  /** Records any other failure to process a batch. */
  processingFailed(): void {
    this.#quarter.add('errors', 1);
    this.#observer?.failed();
  }

  get rowsPerSecond(): number {
    return this.#minute.perSecond('rows');
  }

  /** The current values, for a heartbeat. */
  figures(): ArrowFigures {
    this.#countWaiting();
    return {
      arrow_batches_per_second: this.#minute.perSecond('batches'),
      arrow_rows_per_second: this.rowsPerSecond,
      arrow_bytes_per_second: this.#minute.perSecond('bytes'),
      arrow_compression_ratio: this.#mean('compression'),
      arrow_null_percentage: this.#mean('nulls'),
      arrow_schema_evolution_events: this.#totals.changes,
      arrow_serialization_time_ms: this.#mean('encoding'),
      arrow_deserialization_time_ms: this.#mean('decoding'),
      arrow_memory_usage_bytes: this.#options.memoryBytes?.() ?? 0,
      arrow_schema_validation_errors: this.#totals.invalid,
      arrow_compatibility_check_failures: this.#totals.incompatible,
      arrow_batch_size_avg: this.#mean('size'),
      processing_time_ms: this.#mean('processing'),
      blocked_ratio: Math.min(1, this.#minute.perSecond('blockedMs') / 1000),
      usual_rows_per_second: this.#quarter.medianPerSecond('rows'),
      recent_compatibility_failures: this.#quarter.sum('incompatible'),
      recent_processing_errors: this.#quarter.sum('errors'),
      memory_limit_bytes: this.#options.memoryBytesMax ?? 0,
    };
  }

  #countWaiting(): void {
    const nowMs = this.#now();
    if (this.#waits > 0) this.#minute.add('blockedMs', nowMs - this.#waitCountedMs);
    this.#waitCountedMs = nowMs;
  }

  #addMean(name: Mean, dividend: number, divisor: number): void {
    this.#dividends.add(name, dividend);
    this.#divisors.add(name, divisor);
  }

  #mean(name: Mean): number {
    const divisor = this.#divisors.sum(name);
    if (divisor > 0) this.#lastMeans.set(name, this.#dividends.sum(name) / divisor);
    return this.#lastMeans.get(name) ?? 0;
  }
}
