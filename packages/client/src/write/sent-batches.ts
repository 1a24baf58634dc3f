import { GrpcError, Status } from '@signaldb/grpc';
import { type DurabilityLevel, durabilityLevels, type WriteAck } from '@signaldb/protocol/client';
import { type PendingBatch, rankOf } from './pending-batch.ts';

/**
 * The batches that were sent over one connection. Finds those that an acknowledgement is about. Acknowledgements of
 * `memory` arrive in the order of the batches, and tell their LSNs. Those of higher levels apply to all batches up to
 * an LSN: if many become true at once, the server leaves some out.
 */
export class SentBatches {
  readonly #unanswered: PendingBatch[] = [];
  /** The batches that haven't reached a level, by LSN. From the highest level to the lowest. */
  readonly #waiting: readonly { readonly level: DurabilityLevel; readonly batches: PendingBatch[] }[];

  /** @param wanted the level that the batches ask for */
  constructor(wanted: DurabilityLevel) {
    const levels = durabilityLevels.slice(0, rankOf(wanted) + 1);
    this.#waiting = levels.reverse().map((level) => ({ level, batches: [] }));
  }

  add(batch: PendingBatch): void {
    this.#unanswered.push(batch);
  }

  /** The batches that the server hasn't acknowledged at any level. */
  get unanswered(): readonly PendingBatch[] {
    return this.#unanswered;
  }

  /** Whether every batch has reached its level or has failed. */
  get isDone(): boolean {
    return this.#unanswered.length === 0 && this.#waiting[0]!.batches.every(({ batch }) => batch === undefined);
  }

  acknowledge({ lsn, durabilityLevel, timestampUs, error }: WriteAck): void {
    if (durabilityLevel === 'memory') this.#accept(lsn);
    if (error === '') this.#raise(lsn, durabilityLevel, new Date(timestampUs / 1000));
    else this.#fail(lsn, error);
  }

  #raise(lsn: number, reached: DurabilityLevel, time: Date): void {
    for (const { level, batches } of this.#waiting) {
      if (rankOf(level) > rankOf(reached)) continue;
      while (batches[0] && batches[0].lsn! <= lsn) {
        const batch = batches.shift()!;
        batch.acknowledge({ lsn: batch.lsn!, level, time });
      }
    }
  }

  #accept(lsn: number): void {
    const accepted = this.#unanswered.shift();
    if (!accepted)
      throw new GrpcError(Status.INTERNAL, `LSN ${lsn} was acknowledged, but no batch waits for a response`);
    accepted.lsn = lsn;
    // A write that the server knew already has the LSN of the first time.
    for (const { batches } of this.#waiting)
      batches.splice(batches.findLastIndex((batch) => batch.lsn! <= lsn) + 1, 0, accepted);
  }

  /** Fails the batches that can't be stored in their table. */
  #fail(lsn: number, error: string): void {
    for (const batch of this.#waiting[0]!.batches)
      if (batch.lsn === lsn) batch.fail(new GrpcError(Status.FAILED_PRECONDITION, error));
  }
}
