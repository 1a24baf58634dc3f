import { WakeUp } from '@signaldb/runtime';
import { orAborted } from '@signaldb/runtime/async';

/** Counts the bytes in use against a limit. `take` never fails. Callers that can wait should first wait for room. */
export class ByteBudget {
  readonly bytesMax: number;
  #used = 0;
  readonly #freed = new WakeUp();

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  get used(): number {
    return this.#used;
  }

  get isFull(): boolean {
    return this.#used >= this.bytesMax;
  }

  take(bytes: number): void {
    this.#used += bytes;
  }

  /** Takes the bytes if they fit. */
  tryTake(bytes: number): boolean {
    if (this.#used + bytes > this.bytesMax) return false;
    this.#used += bytes;
    return true;
  }

  give(bytes: number): void {
    this.#used -= bytes;
    if (!this.isFull) this.#freed.wake();
  }

  /** Resolves when there is room. Rejects with the signal's reason. */
  async room(signal: AbortSignal): Promise<void> {
    while (this.isFull) await orAborted(this.#freed.next, signal);
    signal.throwIfAborted();
  }
}
