import { pause } from './pause.ts';

const pollMs = 50;

/** Counts running work, so that a shutdown can wait for it. */
export class InFlight {
  #count = 0;

  /** The work counts until the result is disposed of. */
  enter(): Disposable {
    this.#count++;
    return { [Symbol.dispose]: () => void this.#count-- };
  }

  /** Resolves when nothing runs, or after `msMax`. It polls, so that work which directly follows other work counts too. */
  async drained(msMax: number): Promise<void> {
    const deadlineMs = performance.now() + msMax;
    while (this.#count > 0 && performance.now() < deadlineMs) await pause(pollMs);
  }
}
