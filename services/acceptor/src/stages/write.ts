// What the protocols hand to the stages, and what the stages hand to each other.
import type { AppendResult, RemoteWriteEncoding } from '@signaldb/otlp-rows';
import type { DurabilityLevel, WriteKeys } from '@signaldb/protocol';
import type { SignalName } from '@signaldb/tables';
import type { Appended, KnownWrite } from '@signaldb/wal';
import type { RecordBatch } from 'apache-arrow';
import type { Drop } from '../drop-rules.ts';
import type { StoredPart } from '../limits/partial-write.ts';
import type { LimitedRequest } from '../limits/tenant-limits.ts';
import type { OtlpEncoding } from '../wal/log-record.ts';

/** What is known of a request before it is decoded. */
export interface Write {
  readonly tenant: string;
  readonly signal: SignalName;
  /** Names the sender for priorities and for the watermarks of rules. Absent for SignalDB's own rows. */
  readonly origin?: string | undefined;
  /** The size of the uncompressed request. */
  readonly bytes: number;
  /** Set for the results of rules and for audit records, which drop rules leave alone. */
  readonly isNeverDropped?: boolean | undefined;
}

interface SentRequest extends Pick<Write, 'tenant' | 'origin' | 'isNeverDropped'> {
  readonly body: Uint8Array;
  /** If present, metrics go to this sender's acceptor. */
  readonly sender?: string | undefined;
  /** Whether a router has chosen this acceptor for the sender. */
  readonly isRouted?: boolean | undefined;
  /** Whether it is a part of a divided request, which was counted against the rate limit as a whole. */
  readonly isPart?: boolean | undefined;
}

/** An OTLP request as the client sent it. */
export interface OtlpRequest extends SentRequest {
  /**
   * Identifies the exporter: a retry comes from the same one. Two exporters of one collector may send identical bytes
   * and mean both.
   */
  readonly protocol: 'grpc' | 'http';
  readonly signal: SignalName;
  readonly encoding: OtlpEncoding;
  /** Calls a listener if the response may not reach the sender. Absent for SignalDB's own rows. */
  readonly onResponseLost?: (listener: () => void) => void;
  /** Equal in all attempts that a router makes of one request. */
  readonly routerWriteId?: string | undefined;
  /** Identifies the write. Without it, equal requests are one write. */
  readonly keys?: WriteKeys | undefined;
}

/** A request of Prometheus' remote write as the client sent it. */
export interface RemoteWriteRequest extends SentRequest {
  readonly encoding: RemoteWriteEncoding;
  /** Whether the body is compressed. The caller has checked its size. */
  readonly isSnappy: boolean;
}

/** A request of any signal and protocol, in the form that the WAL stores. */
export interface SignalWrite extends Write, LimitedRequest, Pick<OtlpRequest, 'isPart' | 'keys'> {
  /** The kind of its WAL record, which has the payload. */
  readonly kind: number;
  /** When its decoding began, by `performance.now()`. */
  readonly startedMs: number;
  readonly drop?: Drop;
  /** What a retry of the request has in common with it, if it gives the same rows. */
  identity(result: AppendResult): string;
  /** Returns the partial success for the client. Throws if the request is refused after all. */
  check(result: AppendResult): AppendResult['rejected'];
  /** Returns an error of its payload in the terms of the request that was sent. */
  readonly explain?: (error: unknown) => unknown;
}

/** What the WAL has of a request. */
export interface StoredRequest {
  /** The rows of the request, before any limit. */
  readonly whole: AppendResult;
  /** Present if only a part is stored. */
  readonly part?: StoredPart | undefined;
  /** Absent if there are no rows. */
  readonly appended: Appended | undefined;
  /** Present if the request is a retry. */
  readonly first?: KnownWrite;
  /** The bytes that were appended. */
  readonly payload: Uint8Array;
  /** The Unix time of the newest row. */
  readonly newestMs: number;
}

/** A batch of a Flight stream or of an SQL statement, before it is decoded. */
export interface BatchWrite {
  readonly bytes: number;
  /** The level that the client waits for. */
  readonly durability: DurabilityLevel;
  /** Converts the batch to its table's columns. */
  decode(): Promise<TableRows>;
  /** Throws if rows that the WAL doesn't have yet may not be appended now. */
  check?(rows: TableRows): void;
}

/** A user table. The UUID distinguishes it from earlier and later tables with the same name. */
export interface TableRef {
  readonly tenant: string;
  readonly table: string;
  readonly tableUuid: string;
}

/** A batch that has its table's columns. */
export interface TableRows {
  readonly table: TableRef;
  readonly batch: RecordBatch;
  readonly key: BatchKey | undefined;
}

/** Identifies a batch, so that it is stored only once even if it is sent again. */
export interface BatchKey {
  /** The client's idempotency key. */
  readonly name: string;
  /** The batch's number among those that the client has sent to the table under this key. */
  readonly number: number;
  /** A checksum of the rows. */
  readonly fingerprint: string;
  /** The table's name, if the first release may have recorded the key under it in place of the UUID. */
  readonly formerTable?: string | undefined;
}

/** A batch at the level `memory`. A repeated batch has the LSN of the first write. */
export interface AcceptedBatch {
  readonly lsn: number;
  readonly tableUuid: string;
  /** Resolves at the level `disk`, or rejects with a Refusal. Nobody has to wait for it. */
  readonly durable: Promise<void>;
}
