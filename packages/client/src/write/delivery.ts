import type { FlightClient } from '@signaldb/flight';
import { type GrpcError, Status } from '@signaldb/grpc';
import type { DurabilityLevel } from '@signaldb/protocol/client';
import { Attempts, type AttemptsOptions } from './attempts.ts';
import { Connection } from './connection.ts';
import type { PendingBatch } from './pending-batch.ts';
import { verdictOn } from './retry-rules.ts';

export interface DeliveryOptions extends Pick<AttemptsOptions, 'retryMsMax' | 'onRetry'> {
  readonly table: string;
  readonly durability: DurabilityLevel;
}

/**
 * Brings batches to their level, over as many connections as it takes. There is a connection from the first batch on,
 * until it is lost while no batch needs it.
 */
export class Delivery {
  readonly #flight: FlightClient;
  readonly #options: DeliveryOptions;
  /** What hasn't ended, in order. */
  readonly #pending = new Set<PendingBatch>();
  #connection: Connection | undefined;
  #running: Promise<void> | undefined;
  #isFinished = false;
  /** How many batches the next connection sends one at a time, to find the one that is too large. */
  #single = 0;
  readonly #aborted = new AbortController();
  readonly #attempts: Attempts;

  constructor(flight: FlightClient, options: DeliveryOptions) {
    this.#flight = flight;
    this.#options = options;
    const { retryMsMax, onRetry } = options;
    const outcome = 'the rows may or may not be stored';
    this.#attempts = new Attempts({ retryMsMax, onRetry, signal: this.#aborted.signal, outcome });
  }

  add(batch: PendingBatch): void {
    this.#pending.add(batch);
    this.#connection?.send(batch);
    this.#running ??= this.#run();
  }

  /** Has to be called when a batch has reached its level or has failed. */
  remove(batch: PendingBatch): void {
    this.#pending.delete(batch);
    this.#attempts.succeeded();
  }

  /** Resolves when all batches have ended and the connection is closed. None may be added after this call. */
  async finish(): Promise<void> {
    this.#isFinished = true;
    this.#connection?.finish();
    await this.#running;
  }

  /** Fails all batches and closes the connection. */
  abort(error: unknown): void {
    this.#aborted.abort();
    this.#failAll(error);
    this.#connection?.cancel();
  }

  async #run(): Promise<void> {
    while (this.#pending.size > 0) {
      this.#connection = new Connection(this.#flight, { ...this.#options, single: this.#single }, this.#pending);
      this.#single = 0;
      if (this.#isFinished) this.#connection.finish();
      try {
        await this.#connection.run();
      } catch (error) {
        // It throws when it is time to give up.
        await this.#recover(error, this.#connection.unanswered).catch((thrown) => this.#failAll(thrown));
      }
    }
    this.#connection = undefined;
    this.#running = undefined;
  }

  async #recover(error: unknown, unanswered: readonly PendingBatch[]): Promise<void> {
    const verdict = verdictOn(error);
    // A message that is too large ends the call before the server has looked at those before it.
    if (verdict === 'refused' && unanswered.length > 1 && (error as GrpcError).code === Status.RESOURCE_EXHAUSTED) {
      this.#single = this.#pending.size + 1;
      return;
    }
    const blamed = verdict === 'refused' ? unanswered[0] : verdict === 'unsendable' ? unanswered.at(-1) : undefined;
    if (blamed) blamed.fail(error);
    else if (verdict !== 'retry') this.#failAll(error);
    else if (this.#pending.size > 0) await this.#attempts.pauseAfter(error as GrpcError);
  }

  #failAll(error: unknown): void {
    for (const batch of [...this.#pending]) batch.fail(error);
  }
}
