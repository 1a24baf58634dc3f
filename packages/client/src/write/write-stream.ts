import { randomUUID } from 'node:crypto';
import { type FlightClient, splitBatch } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import type { DurabilityLevel } from '@signaldb/protocol/client';
import type { ConvertedRows } from '../rows/row-converter.ts';
import { Attempts } from './attempts.ts';
import { Delivery } from './delivery.ts';
import { type Acknowledgement, PendingBatch, type PendingBatchOptions, rankOf } from './pending-batch.ts';
import { verdictOn } from './retry-rules.ts';

export interface WriteStreamOptions {
  /** The level that the rows have to reach. Default: `disk`. */
  readonly durability?: DurabilityLevel;
  /** Memory for rows that haven't reached the level, in bytes. Beyond it, `write` waits. Default: 64 MiB. */
  readonly bytesInFlightMax?: number;
  /** How long the server may be away before the writes that wait for it fail. Default: one minute. */
  readonly retryMsMax?: number;
  /** Called before each new attempt, when the connection was lost or the server is busy. If it throws, the waiting writes fail. */
  readonly onRetry?: (error: GrpcError) => void;
  /** Aborting fails the writes that aren't finished. */
  readonly signal?: AbortSignal;
}

/** Rows that a write stream has taken. */
export interface Write {
  /**
   * Resolves when all of the rows have reached the level. Default: the level that the stream asks for. Rejects if they
   * can't be stored.
   */
  reached(level?: DurabilityLevel): Promise<Acknowledgement>;
}

/** Writes rows to a table, in the order of the calls. */
export interface WriteStream<Rows> extends AsyncDisposable {
  /**
   * Takes rows. Resolves when there is memory for them, which says nothing about the server: `reached` of the result does.
   * Rejects if the rows don't fit the table.
   *
   * If the connection is lost, the rows are sent again, and are stored once. With an `idempotencyKey`, that is also true of
   * rows that are written again later, for example by a program that has crashed.
   */
  write(rows: Rows, options?: { readonly idempotencyKey?: string }): Promise<Write>;
  /**
   * Resolves when everything has reached its level. Rejects if a write has failed and nobody has called its `reached`. May be
   * called twice.
   */
  close(): Promise<void>;
}

interface WriteStreamSettings<Rows> extends WriteStreamOptions {
  readonly table: string;
  /** Throws if the rows don't fit the table, or if the server can't be asked for its columns. */
  readonly convert: (rows: Rows) => Promise<ConvertedRows>;
  /** Called when rows could not be written. The table may have changed since `convert` asked for its columns. */
  readonly onFailed?: () => void;
  readonly onClose: () => void;
}

/** Each batch is a message, and servers limit their size. */
const batchBytesMax = 32 << 20;
const retryMsMaxDefault = 60_000;
/** How many failed batches are kept for `close`. */
const failedMax = 1000;

export class TableWriteStream<Rows> implements WriteStream<Rows> {
  readonly #settings: WriteStreamSettings<Rows>;
  readonly #durability: DurabilityLevel;
  readonly #delivery: Delivery;
  readonly #id = randomUUID();
  #writes = 0;
  /** Resolves when the last write was taken or refused. */
  #lastTaken: Promise<unknown> = Promise.resolve();
  #bytesInFlight = 0;
  #onRoom = (): void => {};
  readonly #failed: PendingBatch[] = [];
  readonly #abort = (): void => this.#delivery.abort(this.#settings.signal!.reason);
  #closed: Promise<void> | undefined;

  constructor(flight: FlightClient, settings: WriteStreamSettings<Rows>) {
    const { table, durability = 'disk', retryMsMax = retryMsMaxDefault, onRetry, signal } = settings;
    this.#settings = settings;
    this.#durability = durability;
    this.#delivery = new Delivery(flight, { table, durability, retryMsMax, onRetry });
    signal?.addEventListener('abort', this.#abort, { once: true });
  }

  write(rows: Rows, options: { readonly idempotencyKey?: string } = {}): Promise<Write> {
    if (this.#closed) return Promise.reject(new GrpcError(Status.FAILED_PRECONDITION, 'the write stream is closed'));
    const key = options.idempotencyKey ?? `${this.#id}/${this.#writes++}`;
    const taken = this.#lastTaken.then(() => this.#take(rows, key));
    this.#lastTaken = taken.catch(() => {});
    return taken;
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #take(rows: Rows, key: string): Promise<Write> {
    const pending: PendingBatch[] = [];
    const { batches, schemaId } = await this.#converted(rows);
    for (const whole of batches) {
      const pieces = splitBatch(whole, batchBytesMax);
      const bytes = whole.data.byteLength / pieces.length;
      for (const batch of pieces) {
        if (batch.numRows === 0) continue;
        await this.#room(bytes);
        this.#settings.signal?.throwIfAborted();
        const idempotencyKey = pending.length === 0 ? key : `${key}/${pending.length}`;
        pending.push(this.#send({ batch, schemaId, idempotencyKey }, bytes));
      }
    }
    return { reached: (level = this.#durability) => this.#reached(pending, level) };
  }

  /** The server is asked for the table's columns, and may be away. */
  async #converted(rows: Rows): Promise<ConvertedRows> {
    const { retryMsMax = retryMsMaxDefault, onRetry, signal, convert } = this.#settings;
    const attempts = new Attempts({ retryMsMax, onRetry, signal, outcome: 'the rows were not sent' });
    for (;;) {
      signal?.throwIfAborted();
      try {
        return await convert(rows);
      } catch (error) {
        if (verdictOn(error) !== 'retry') throw error;
        await attempts.pauseAfter(error as GrpcError);
      }
    }
  }

  /** A batch that is larger than the limit is taken when no other one is on its way. */
  async #room(bytes: number): Promise<void> {
    const { bytesInFlightMax = 64 << 20 } = this.#settings;
    while (this.#bytesInFlight > 0 && this.#bytesInFlight + bytes > bytesInFlightMax)
      await new Promise<void>((resolve) => {
        this.#onRoom = resolve;
      });
  }

  #send(sent: Pick<PendingBatchOptions, 'batch' | 'schemaId' | 'idempotencyKey'>, bytes: number): PendingBatch {
    const onEnd = (ended: PendingBatch): void => {
      this.#bytesInFlight -= bytes;
      this.#delivery.remove(ended);
      if (ended.hasFailed) this.#settings.onFailed?.();
      if (ended.untoldError !== undefined && this.#failed.length < failedMax) this.#failed.push(ended);
      this.#onRoom();
    };
    const pending = new PendingBatch({ ...sent, durability: this.#durability, onEnd });
    this.#bytesInFlight += bytes;
    this.#delivery.add(pending);
    return pending;
  }

  async #reached(batches: readonly PendingBatch[], level: DurabilityLevel): Promise<Acknowledgement> {
    if (rankOf(level) > rankOf(this.#durability)) {
      const problem = `the write stream asks only for "${this.#durability}": open it with durability: "${level}"`;
      throw new GrpcError(Status.INVALID_ARGUMENT, problem);
    }
    const acks = await Promise.all(batches.map((batch) => batch.reached(level)));
    return acks.at(-1) ?? { lsn: 0, level, time: new Date() };
  }

  async #close(): Promise<void> {
    await this.#lastTaken;
    await this.#delivery.finish();
    this.#settings.signal?.removeEventListener('abort', this.#abort);
    this.#settings.onClose();
    const failed = this.#failed.find(({ untoldError }) => untoldError !== undefined);
    if (failed) throw failed.untoldError;
  }
}
