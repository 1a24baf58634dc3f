import type { Mending } from './copies/mend.ts';
import type { PieceReader } from './copies/piece.ts';
import type { LogRecord } from './format/record.ts';
import type { BrokenPart, RecoveryReport } from './recovery/recover.ts';

/** A record to append. */
export interface Append {
  /** A number from 0 to 255, whose meaning the caller defines. */
  readonly kind: number;
  /** At most 255 bytes. */
  readonly tenant: string;
  /** Identifies the write. The log only stores it: call `findWrite` before you append. */
  readonly idempotencyKey?: string | undefined;
  /**
   * Distinguishes different contents with the same key. It is stored with the key; together they have at most 1024
   * bytes.
   */
  readonly fingerprint?: string | undefined;
  /** The content. Several parts are joined. They must not change until `durable` settles. */
  readonly payload: Uint8Array | readonly Uint8Array[];
  /**
   * False if nobody waits for `durable`, or further records are about to follow. Then the write to disk may start up to
   * `deferMsMax` later, which saves writes if many small records arrive one by one. Default: true.
   */
  readonly isAwaited?: boolean;
}

export interface Appended {
  /** The record's log sequence number, assigned at once. */
  readonly lsn: number;
  /** When it was appended, by the log's clock. It is stored with the record. */
  readonly timeMs: number;
  /**
   * Resolves when this record is on disk, and each earlier one is on disk or was rejected. Rejects if the record isn't in
   * the log (NO_SPACE: its LSN stays unused) or may not be (FAILED). All later records that were appended by then are
   * rejected too. Callers may ignore the rejection.
   */
  readonly durable: Promise<void>;
}

/** The first write with an idempotency key. */
export interface KnownWrite {
  readonly lsn: number;
  /** When it was appended, in milliseconds since 1970. */
  readonly timeMs: number;
  readonly fingerprint?: string | undefined;
  /** The promise `durable` of the first append. If it rejects with NO_SPACE, the key can be used again. */
  readonly durable: Promise<void>;
}

export interface ReadOptions {
  readonly signal?: AbortSignal | undefined;
  /** Skips damaged records without reporting them or asking copies for them. For figures that needn't be exact. */
  readonly isCursory?: boolean;
}

/**
 * A write-ahead log in a folder. Records are kept in the order of `append` and forced to disk in groups. They can be
 * read until they are trimmed. Only one process can open the folder at a time.
 */
export interface Log {
  /** A UUID that stays the same for the folder's lifetime. */
  readonly id: string;
  /** The lowest LSN that may still be in the log, or `nextLsn` if the log is empty. */
  readonly firstLsn: number;
  /** The LSN of the next record. */
  readonly nextLsn: number;
  /** All records up to this LSN are on disk. */
  readonly durableLsn: number;
  /** No record up to this LSN is waiting for the disk: each is on it, or was refused. */
  readonly settledLsn: number;
  /** The highest LSN that was given to `trim`. After a restart, the trims of the last second may be forgotten. */
  readonly trimmedLsn: number;
  /** The size of all segments. */
  readonly bytes: number;
  /** The number of appended bytes that aren't on disk yet. */
  readonly waitingBytes: number;
  /** What was found when the log was opened, or after `mend`. */
  readonly recovery: RecoveryReport;
  /** The LSNs that `skipTo` left out, now and in earlier runs, as long as the log has later records. */
  readonly skipped: readonly { readonly from: number; readonly to: number }[];
  /** Why the log accepts no more records, if it doesn't. */
  readonly failure: Error | undefined;
  /** Appends a record. Throws LOG_FULL, QUEUE_FULL, INVALID_RECORD, FAILED or CLOSED; the record then gets no LSN. */
  append(record: Append): Appended;
  /**
   * Continues at a higher LSN and starts a new segment. Needed if the next LSNs were used before, for example because
   * the folder was restored from an older copy. Must be called before the first append.
   */
  skipTo(lsn: number): Promise<void>;
  /**
   * Gets damaged and missing parts from copies, by `findPieces`. A copy may also have more than the log, if the log's folder is an older
   * one. Must be called before the first append.
   */
  mend(): Promise<Mending>;
  /**
   * Resolves when the record with this LSN is on disk, which isn't deferred any more. It also resolves if the record was refused with NO_SPACE,
   * because there is nothing to wait for. So it doesn't prove that the record is in the log. Rejects with FAILED or
   * CLOSED.
   */
  whenDurable(lsn: number): Promise<void>;
  /**
   * Reads records from `fromLsn`, or from the first remaining one, to the last one that is on disk when the call is
   * made. Records that have become unreadable are taken from a copy. They are left out, and `onBroken` is called, only if no copy has them.
   * Throws UNAVAILABLE as long as that isn't certain.
   */
  read(fromLsn: number, options?: ReadOptions): AsyncIterable<LogRecord>;
  /** Reads the log's files piece by piece, for a copy on another machine. */
  pieces(pieceBytesMax: number): PieceReader;
  /**
   * Copies a record's payload to a file of its own, which outlives the record. For records that can't be used now.
   * Returns the path when the file is on disk.
   */
  keepAside(record: LogRecord): Promise<string>;
  /**
   * Declares that records up to `throughLsn` are no longer needed. Segments that contain only such records are deleted
   * after the retention time.
   */
  trim(throughLsn: number): Promise<void>;
  /**
   * Begins another segment if the open one has a record up to `throughLsn`, and deletes the segments that `trim` allows.
   * The open segment is never deleted, so without this a quiet log keeps trimmed records. Must not overlap with `mend`
   * or `skipTo`.
   */
  endSegment(throughLsn: number): Promise<void>;
  /** Deletes the trimmed segments that are kept only for `retainMs`. */
  dropRetained(): void;
  /** Finds the first record with the same key. It may still be waiting for the disk. */
  findWrite(record: Pick<Append, 'kind' | 'tenant' | 'idempotencyKey'>): KnownWrite | undefined;
  /** Waits until all appended records are on disk, then releases the folder. May be called twice. */
  close(): Promise<void>;
}

/** Events that a running log reports. */
export interface LogEvents {
  onCommit?(commit: { readonly lastLsn: number; readonly bytes: number; readonly syncSeconds: number }): void;
  /** Records that were good earlier are damaged now, and no copy has them. Reading continues after them. Also called for damaged idempotency keys. */
  onBroken?(part: BrokenPart): void;
  onFailed?(error: Error): void;
}
