import { type DurabilityLevel, durabilityLevels, writeRequest } from '@signaldb/protocol/client';
import type { RecordBatch } from 'apache-arrow';

/** Says that rows have reached a durability level. */
export interface Acknowledgement {
  /** The position of the rows in the write-ahead log that received them. */
  readonly lsn: number;
  readonly level: DurabilityLevel;
  readonly time: Date;
}

/** The place of a level among all levels. A higher one is safer. */
export const rankOf = (level: DurabilityLevel): number => durabilityLevels.indexOf(level);

interface Waiter {
  readonly rank: number;
  readonly resolve: (ack: Acknowledgement) => void;
  readonly reject: (error: unknown) => void;
}

export interface PendingBatchOptions {
  readonly batch: RecordBatch;
  /** See `ConvertedRows`. */
  readonly schemaId?: number | undefined;
  readonly idempotencyKey: string;
  /** The level that the batch has to reach. */
  readonly durability: DurabilityLevel;
  /** Called once, when the batch is finished or has failed. */
  readonly onEnd: (batch: PendingBatch) => void;
}

/** A batch on its way to the level that was asked for. */
export class PendingBatch {
  readonly idempotencyKey: string;
  readonly schemaId: number | undefined;
  /** The write request that is sent with the batch. @throws GrpcError if the key is invalid */
  readonly request: Uint8Array;
  /** The position in the write-ahead log to which the current connection leads, as soon as it is known. */
  lsn: number | undefined;
  readonly #wantedRank: number;
  readonly #onEnd: (batch: PendingBatch) => void;
  /** By rank: the acknowledgement with which each level was reached. */
  readonly #acks: Acknowledgement[] = [];
  #batch: RecordBatch | undefined;
  #waiters: Waiter[] = [];
  #failure: { readonly error: unknown; readonly isTold: boolean } | undefined;

  constructor({ batch, schemaId, idempotencyKey, durability, onEnd }: PendingBatchOptions) {
    this.idempotencyKey = idempotencyKey;
    this.schemaId = schemaId;
    this.request = writeRequest.encode({ requestedDurability: durability, idempotencyKey, schemaId });
    this.#batch = batch;
    this.#wantedRank = rankOf(durability);
    this.#onEnd = onEnd;
  }

  /** The rows, until the batch has ended. */
  get batch(): RecordBatch | undefined {
    return this.#batch;
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  /** The error with which the batch failed, if nobody has waited for the batch. */
  get untoldError(): unknown {
    return this.#failure?.isTold === false ? this.#failure.error : undefined;
  }

  /** Resolves when the level is reached. Rejects if the batch fails before. */
  reached(level: DurabilityLevel): Promise<Acknowledgement> {
    const rank = rankOf(level);
    const ack = this.#acks[rank];
    if (ack) return Promise.resolve(ack);
    if (this.#failure) {
      this.#failure = { error: this.#failure.error, isTold: true };
      return Promise.reject(this.#failure.error);
    }
    return new Promise((resolve, reject) => {
      this.#waiters.push({ rank, resolve, reject });
    });
  }

  /** Notes that the batch has reached a level, and with it all lower ones. */
  acknowledge(ack: Acknowledgement): void {
    if (!this.#batch) return;
    const rank = rankOf(ack.level);
    while (this.#acks.length <= rank) this.#acks.push(ack);
    for (const waiter of this.#waiters) if (waiter.rank <= rank) waiter.resolve(ack);
    this.#waiters = this.#waiters.filter((waiter) => waiter.rank > rank);
    if (rank >= this.#wantedRank) this.#end();
  }

  fail(error: unknown): void {
    if (!this.#batch) return;
    this.#failure = { error, isTold: this.#waiters.length > 0 };
    for (const { reject } of this.#waiters) reject(error);
    this.#waiters = [];
    this.#end();
  }

  #end(): void {
    this.#batch = undefined;
    this.#onEnd(this);
  }
}
