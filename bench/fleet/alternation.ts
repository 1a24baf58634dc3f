import { setTimeout as sleep } from 'node:timers/promises';

/** A process compiles code and collects garbage after its response, which would count as the next one's time. */
const settleMs = 30;

/** Lets several runs take turns, so that a change in the machine's speed affects them alike. */
export class Alternation {
  #runs: number;
  #isReversed = false;
  #waiting: { readonly name: string; readonly step: () => Promise<void> }[] = [];

  constructor(runs: number) {
    this.#runs = runs;
  }

  /** Waits until every run has a step. These run one at a time, in the opposite order of the last time. */
  async step<T>(name: string, work: () => Promise<T>): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    this.#waiting.push({ name, step: () => work().then(resolve, reject) });
    void this.#advance();
    return promise;
  }

  /** Called when a run has ended or failed. */
  leave(): void {
    this.#runs--;
    void this.#advance();
  }

  async #advance(): Promise<void> {
    if (this.#waiting.length < this.#runs) return;
    const steps = this.#waiting.sort((a, b) => a.name.localeCompare(b.name));
    this.#waiting = [];
    this.#isReversed = !this.#isReversed;
    for (const { step } of this.#isReversed ? steps.reverse() : steps) {
      await step();
      if (steps.length > 1) await sleep(settleMs);
    }
  }
}
