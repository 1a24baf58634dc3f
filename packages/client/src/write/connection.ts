import type { FlightClient, FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type DurabilityLevel, unreadAcksMax, writeAck } from '@signaldb/protocol/client';
import type { PendingBatch } from './pending-batch.ts';
import { SentBatches } from './sent-batches.ts';

/** How many idempotency keys a server tells apart within a call. */
const keysMax = 10_000;

export interface ConnectionOptions {
  readonly table: string;
  readonly durability: DurabilityLevel;
  /** How many of the first batches are sent one at a time. */
  readonly single: number;
}

/** One call of DoExchange. It sends batches in order, and passes the acknowledgements on to them. */
export class Connection {
  readonly #flight: FlightClient;
  readonly #table: string;
  readonly #unsent: PendingBatch[];
  readonly #sent: SentBatches;
  /** How many of the next batches are sent one at a time. */
  #single: number;
  /** The keys that were sent last. */
  readonly #keys = new Set<string>();
  /** Continues where it stopped. A new iterator would pass all deleted keys each time. */
  readonly #oldestKey = this.#keys.values();
  /** The version of the table's schema that the last batch has named. */
  #schemaId: number | undefined;
  readonly #cancelled = new AbortController();
  /** `finishing`: no more batches are sent. `over`: the call has ended. */
  #state: 'open' | 'finishing' | 'over' = 'open';
  #wake = (): void => {};

  constructor(flight: FlightClient, { table, durability, single }: ConnectionOptions, batches: Iterable<PendingBatch>) {
    this.#flight = flight;
    this.#table = table;
    this.#unsent = [...batches];
    this.#sent = new SentBatches(durability);
    this.#single = single;
  }

  /**
   * The batches that were sent, but not accepted yet. If the server refuses a batch, it is the first of them, or one
   * that is too large.
   */
  get unanswered(): readonly PendingBatch[] {
    return this.#sent.unanswered;
  }

  send(batch: PendingBatch): void {
    this.#unsent.push(batch);
    this.#wake();
  }

  /** Ends the call as soon as everything that was sent has reached its level. */
  finish(): void {
    if (this.#state === 'open') this.#state = 'finishing';
    this.#wake();
  }

  cancel(): void {
    this.#cancelled.abort();
  }

  /** Resolves or rejects when the call has ended. Batches that haven't ended have to be sent over another connection. */
  async run(): Promise<void> {
    try {
      for await (const { appMetadata } of this.#flight.doExchange(this.#messages(), {
        signal: this.#cancelled.signal,
      })) {
        if (!appMetadata?.length) continue;
        this.#sent.acknowledge(writeAck.parse(appMetadata));
        this.#wake();
      }
      if (this.#state === 'open' || !this.#sent.isDone)
        throw new GrpcError(Status.UNAVAILABLE, 'the server ended the call before everything was acknowledged');
    } finally {
      this.#state = 'over';
      this.#wake();
    }
  }

  async *#messages(): AsyncGenerator<FlightMessage> {
    yield { descriptor: { path: [this.#table] } };
    while (this.#state !== 'over') {
      const next = this.#unsent[0];
      if (next && this.#sent.unanswered.length < (this.#single > 0 ? 1 : unreadAcksMax)) {
        if (this.#needsAnotherCall(next)) return this.finish();
        this.#unsent.shift();
        this.#single--;
        if (!next.batch) continue; // it has failed meanwhile
        this.#schemaId = next.schemaId;
        this.#sent.add(next);
        yield { batch: next.batch, appMetadata: next.request };
      } else if (!next && this.#state === 'finishing') return;
      else await this.#change();
    }
  }

  #change(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  /**
   * Whether a batch has to be sent in another call. There are two reasons:
   *
   * - A key that is repeated in the same call stands for additional rows. In another call, it stands for the same rows.
   * - The server applies the last `schemaId` of a call to later batches that have none, such as the user's Arrow data.
   */
  #needsAnotherCall({ schemaId, idempotencyKey }: PendingBatch): boolean {
    return (this.#schemaId !== undefined && schemaId === undefined) || this.#isKeyUsed(idempotencyKey);
  }

  #isKeyUsed(key: string): boolean {
    if (this.#keys.has(key)) return true;
    this.#keys.add(key);
    if (this.#keys.size > keysMax) this.#keys.delete(this.#oldestKey.next().value!);
    return false;
  }
}
