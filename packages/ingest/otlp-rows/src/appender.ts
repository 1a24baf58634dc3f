import { OtlpDecodeError, pathAt, type RejectedItems, toProtobuf, WireError, WireReader } from '@signaldb/otlp';
import type { Signal } from '@signaldb/tables';
import { type SignalName, signals } from '@signaldb/tables';
import type { RecordBatch } from 'apache-arrow';
import { decoders } from './decode/decoders.ts';
import { Envelope } from './decode/envelope.ts';
import type { SignalDecoder } from './decode/signal-decoder.ts';
import { TableBuilder, type TableMark } from './decode/table-builder.ts';
import type { RemoteWriteEncoding } from './remote-write/payload.ts';
import { RemoteWriteDecoder, type RemoteWriteResult } from './remote-write/remote-write-decoder.ts';

/** OTLP in one of its encodings, or for metrics the result of `remoteWritePayload`. */
export type RequestEncoding = 'protobuf' | 'json' | RemoteWriteEncoding;

export interface ColumnRegistryOptions {
  /**
   * The greatest number of attribute columns in a batch. Further attributes are stored in the overflow columns. Default
   * 200.
   */
  readonly attributeColumnsMax?: number;
}

export interface SignalAppenderOptions {
  readonly signal: SignalName;
  readonly columns?: ColumnRegistryOptions;
  /** The approximate limit for the memory of one request's rows. Default 1 GiB. */
  readonly requestBytesMax?: number;
}

export interface AppendResult {
  /** The number of rows that were added to all tables. */
  readonly rows: number;
  readonly tables: readonly { readonly table: string; readonly rows: number }[];
  /**
   * Items that were rejected while the others were accepted (OTLP's partial success), with the reason of the first one.
   */
  readonly rejected?: RejectedItems;
  /** Only for remote write. */
  readonly written?: RemoteWriteResult['written'];
}

/** The rows of one table, from several requests with their LSNs. */
export interface SealedBatch {
  readonly table: string;
  readonly batch: RecordBatch;
  readonly firstLsn: number;
  readonly lastLsn: number;
  /** How many of the rows, in order, belong to each LSN. */
  readonly runs: readonly (readonly [lsn: number, rows: number])[];
}

/** Collects OTLP requests of one signal into large Arrow batches. */
export interface SignalAppender {
  /**
   * Adds the rows of a request. `commit` or `rollback` has to follow. Throws OtlpDecodeError if the request is invalid,
   * in which case no rows are added. The body isn't kept.
   */
  append(body: Uint8Array, encoding: RequestEncoding): AppendResult;
  /**
   * Does the same in parts that take less than a millisecond. Between them, the appender may only be asked for its size.
   * If the generator is ended early (with `return`), no rows are added.
   */
  appendInParts(body: Uint8Array, encoding: RequestEncoding): Generator<void, AppendResult>;
  /**
   * Assigns the rows of the last append to this LSN.
   * @param arrivalMs when the request arrived, in whole milliseconds since 1970. Log records get it as `received_time`, and as their time if they have none
   */
  commit(lsn: number, arrivalMs?: number): void;
  /** Removes the rows of the last append. */
  rollback(): void;
  /** The number of rows that aren't sealed yet. */
  readonly rows: number;
  /** The size of these rows in bytes. */
  readonly bytes: number;
  /**
   * Returns all rows, as one batch for each table that has any, and starts again. The batches' buffers belong to the
   * caller.
   */
  seal(): SealedBatch[];
}

const REQUEST_BYTES_MAX = 2 ** 30;
const ATTRIBUTE_COLUMNS_MAX = 200;

export function createSignalAppender(options: SignalAppenderOptions): SignalAppender {
  return new Appender(options);
}

class Appender implements SignalAppender {
  readonly #service: Signal['service'];
  readonly #decoder: SignalDecoder;
  #remoteWrite: RemoteWriteDecoder | undefined;
  readonly #requestBytesMax: number;
  /** The state of the tables before an append that is neither committed nor rolled back. */
  #pending: readonly TableMark[] | undefined;
  #runs: [lsn: number, rows: number][][];

  constructor({ signal, columns = {}, requestBytesMax = REQUEST_BYTES_MAX }: SignalAppenderOptions) {
    const { service, tables }: Signal = signals[signal];
    const { attributeColumnsMax = ATTRIBUTE_COLUMNS_MAX } = columns;
    this.#service = service;
    this.#decoder = new decoders[signal](tables.map((table) => new TableBuilder(table, attributeColumnsMax)));
    this.#requestBytesMax = requestBytesMax;
    this.#runs = this.#decoder.tables.map(() => []);
  }

  append(body: Uint8Array, encoding: RequestEncoding): AppendResult {
    const parts = this.appendInParts(body, encoding);
    for (;;) {
      const { done, value } = parts.next();
      if (done) return value;
    }
  }

  *appendInParts(body: Uint8Array, encoding: RequestEncoding): Generator<void, AppendResult> {
    this.#assertSettled();
    const bytes = encoding === 'json' ? toProtobuf(this.#service.request, body) : body;
    const before = this.#decoder.tables.map((table) => table.mark);
    this.#pending = before;
    let isWhole = false;
    let samples: RemoteWriteResult | undefined;
    try {
      if (encoding === 'protobuf' || encoding === 'json')
        yield* new Envelope(new WireReader(bytes), this.#requestBytesMax).walk(this.#decoder);
      else {
        this.#remoteWrite ??= new RemoteWriteDecoder(this.#decoder.tables);
        samples = yield* this.#remoteWrite.decode(bytes, encoding);
      }
      isWhole = true;
    } catch (error) {
      throw error instanceof WireError ? this.#explained(error, bytes) : error;
    } finally {
      if (!isWhole) {
        this.rollback();
        this.#decoder.takeRejection();
      }
    }
    return { ...this.#result(before, bytes), ...samples };
  }

  #explained(error: WireError, bytes: Uint8Array): OtlpDecodeError {
    const path = error.offset < 0 ? '' : this.#path(bytes, error.offset);
    const message =
      error.offset < 0 ? error.message : `${path || 'the request'}: ${error.message} (byte ${error.offset})`;
    return new OtlpDecodeError(message, error.code);
  }

  #path(bytes: Uint8Array, offset: number): string {
    return pathAt(this.#service.request, bytes, offset);
  }

  #result(before: readonly TableMark[], bytes: Uint8Array): AppendResult {
    const tables = this.#decoder.tables
      .map((table, i) => ({ table: table.table.name, rows: table.rows - before[i]!.rows }))
      .filter(({ rows }) => rows > 0);
    const rows = tables.reduce((sum, table) => sum + table.rows, 0);
    const rejection = this.#decoder.takeRejection();
    if (!rejection) return { rows, tables };
    return {
      rows,
      tables,
      rejected: { count: rejection.count, reason: `${this.#path(bytes, rejection.offset)}.${rejection.fault}` },
    };
  }

  commit(lsn: number, arrivalMs?: number): void {
    const before = this.#takePending();
    this.#decoder.finishRequest(arrivalMs, lsn);
    this.#decoder.tables.forEach((table, i) => {
      const rows = table.rows - before[i]!.rows;
      if (rows > 0) this.#runs[i]!.push([lsn, rows]);
    });
  }

  rollback(): void {
    const before = this.#takePending();
    this.#decoder.finishRequest();
    this.#decoder.tables.forEach((table, i) => {
      table.truncate(before[i]!);
    });
  }

  #takePending(): readonly TableMark[] {
    const pending = this.#pending;
    if (!pending) throw new Error('there is no pending append to commit or roll back');
    this.#pending = undefined;
    return pending;
  }

  #assertSettled(): void {
    if (this.#pending) throw new Error('the last append was neither committed nor rolled back');
  }

  get rows(): number {
    return this.#decoder.tables.reduce((rows, table) => rows + table.rows, 0);
  }

  get bytes(): number {
    return this.#decoder.tables.reduce((bytes, table) => bytes + table.bytes, 0);
  }

  seal(): SealedBatch[] {
    this.#assertSettled();
    const sealed: SealedBatch[] = [];
    this.#decoder.tables.forEach((table, i) => {
      const runs = this.#runs[i]!;
      if (table.rows === 0) return;
      this.#runs[i] = [];
      const batch = table.seal();
      sealed.push({ table: table.table.name, batch, firstLsn: runs[0]![0], lastLsn: runs.at(-1)![0], runs });
    });
    return sealed;
  }
}
