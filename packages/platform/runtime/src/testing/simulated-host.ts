import { setImmediate } from 'node:timers/promises';
import { type Host, threadHost } from '../scheduler/host.ts';

/** An event loop whose clock moves only when a test says that work takes time. */
export class SimulatedHost implements Host {
  readonly afterPromises = threadHost.afterPromises;
  /** For how long the thread waits for a core, for each millisecond of work. */
  waitPerWork = 0;
  #nowMs = 0;
  #busyMs = 0;
  #idleMs = 0;
  readonly #timers = new Set<{ readonly atMs: number; readonly callback: () => void }>();
  readonly #immediates: (() => void)[] = [];

  now(): number {
    return this.#nowMs;
  }

  busyMs(): number {
    return this.#busyMs;
  }

  idleMs(): number {
    return this.#idleMs;
  }

  nextTurn(callback: () => void): void {
    this.#immediates.push(callback);
  }

  after(ms: number, callback: () => void): Disposable {
    const timer = { atMs: this.#nowMs + ms, callback };
    this.#timers.add(timer);
    return { [Symbol.dispose]: () => void this.#timers.delete(timer) };
  }

  work(ms: number): void {
    this.#busyMs += ms;
    this.#nowMs += ms * (1 + this.waitPerWork);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  /** Turns the event loop for a time. @param turnMs what each turn takes besides the callbacks */
  async run(ms: number, turnMs = 0): Promise<void> {
    const endMs = this.#nowMs + ms;
    for (await setImmediate(); this.#nowMs < endMs; this.work(turnMs)) {
      if (this.#immediates.length === 0) {
        const wakeMs = Math.max(this.#nowMs, Math.min(endMs, ...[...this.#timers].map(({ atMs }) => atMs)));
        this.#idleMs += wakeMs - this.#nowMs;
        this.#nowMs = wakeMs;
      }
      const due = [...this.#timers].filter((timer) => timer.atMs <= this.#nowMs && this.#timers.delete(timer));
      for (const callback of [...due.map(({ callback }) => callback), ...this.#immediates.splice(0)]) {
        callback();
        await setImmediate();
      }
    }
  }
}
