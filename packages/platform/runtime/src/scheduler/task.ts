import type { Flow } from './ledger.ts';
import { type Scheduled, type Scheduler, threadScheduler, type WorkClass, workClasses } from './scheduler.ts';

/** A class, and the sources within it that take turns, such as a tenant and then its sender. */
export type TaskPath = readonly [WorkClass, ...string[]];

/** How a task is scheduled. */
export interface TaskOptions extends Partial<Pick<Scheduled, 'isReady'>> {
  /** Called when the task reaches level 1 or 2. It goes on when the result has resolved. */
  readonly onLevel?: (level: number) => Promise<unknown>;
  readonly scheduler?: Scheduler;
}

/** A query that has worked for longer is heavy, and reaches level 1. */
const smallQueryMsMax = 60;
/** After this much work it reaches level 2. */
const mediumQueryMsMax = 1000;

const resolved = Promise.resolve();
const bySignal = new WeakMap<AbortSignal, Task>();

/** Work that shares its thread with other work. */
export class Task implements Scheduled {
  flow: Flow;
  /** For how long it has worked. */
  usedMs = 0;
  /** For how long other threads have worked for it. */
  elsewhereMs = 0;
  readonly #options: TaskOptions;
  readonly #scheduler: Scheduler;
  #path: TaskPath;
  #signal: AbortSignal | undefined;
  #sliceUsedMs = 0;
  #partsElsewhere = 0;
  #activeAtMs: number;
  /** All promises of the task wait for the same slice. */
  #waiting: Promise<void> | undefined;
  #level = 0;
  /** Set while it waits to enter its level. */
  #entering: Promise<unknown> | undefined;

  constructor(path: TaskPath, options: TaskOptions = {}) {
    this.#options = options;
    this.#scheduler = options.scheduler ?? threadScheduler;
    this.#path = path;
    this.flow = this.#scheduler.ledger.flow(path, workClasses[path[0]].weight);
    this.#activeAtMs = this.#scheduler.host.now();
    this.#scheduler.measure(this.#scheduler.running);
  }

  /** For how long it has been waiting for something else than a thread. */
  get blockedMs(): number {
    return this.#waiting || this.#partsElsewhere > 0 ? 0 : Math.max(0, this.#scheduler.host.now() - this.#activeAtMs);
  }

  get workClass(): WorkClass {
    return this.#path[0];
  }

  /** The rule that it works for, if any. */
  get rule(): string | undefined {
    return this.#path[0] === 'rules' ? this.#path.at(-1) : undefined;
  }

  /**
   * Bulk writes and heavy queries may be throttled. A small query may be only if its panel's recent queries together cost as
   * much as a heavy one. Work without a tenant is exempt, because a rule may be waiting for it.
   */
  get mayBackOff(): boolean {
    if (this.workClass !== 'queries') return this.flow[0]!.weight < workClasses.queries.weight;
    return (
      this.#path[1] !== '' && this.#scheduler.ledger.recentMs(this.flow, this.#scheduler.host.now()) > smallQueryMsMax
    );
  }

  isReady(): boolean {
    return this.#options.isReady?.() ?? true;
  }

  charge(ms: number): void {
    const nowMs = this.#scheduler.host.now();
    this.usedMs += ms;
    this.#sliceUsedMs += ms;
    this.#activeAtMs = Math.max(this.#activeAtMs, nowMs);
    this.#scheduler.ledger.charge(this.flow, ms, nowMs);
  }

  /** From now on, `taskOf` finds it by this signal, and its pauses reject once that has aborted. */
  follow(signal: AbortSignal): this {
    this.#signal = signal;
    bySignal.set(signal, this);
    return this;
  }

  /** Await this often. If the slice is used up, it waits for the next one. */
  pause(): Promise<void> {
    return this.#isSliceUsed() ? this.nextSlice() : resolved;
  }

  /** Await this when work arrives. It waits for a slice if other tasks do. */
  begin(): Promise<void> {
    if (this.#scheduler.running === this) return this.pause();
    return this.#scheduler.isBusy ? this.nextSlice() : resolved;
  }

  nextSlice(): Promise<void> {
    if (this.#signal?.aborted) return Promise.reject(this.#signal.reason);
    this.#waiting ??= this.#wait();
    return this.#waiting;
  }

  /** Runs a generator, with pauses between its steps. `finish` is called together with the last step. */
  async run<Done, Result>(steps: Iterator<void, Done>, finish: (done: Done) => Result): Promise<Result> {
    for (let step = steps.next(); ; step = steps.next()) {
      if (step.done) return finish(step.value);
      if (this.#isSliceUsed()) await this.nextSlice();
    }
  }

  /** Runs a part of a query in another thread. It counts as heavy, and as working all the while. */
  async runElsewhere<T>(work: () => Promise<T>): Promise<T> {
    await this.#promote(1);
    const { host } = this.#scheduler;
    const beganMs = host.now();
    this.#partsElsewhere++;
    return work().finally(() => {
      this.#partsElsewhere--;
      this.#activeAtMs = host.now();
      this.elsewhereMs += this.#activeAtMs - beganMs;
    });
  }

  #isSliceUsed(): boolean {
    this.#scheduler.measure(this);
    return this.#sliceUsedMs >= workClasses[this.#path[0]].sliceMs || this.#scheduler.hasToYield(this);
  }

  async #wait(): Promise<void> {
    const entering = this.#promote(0);
    if (entering) await entering;
    // Small queries of one line finish one after the other, not all at the end.
    await this.#scheduler.wait(this, Infinity, this.workClass === 'queries' && this.usedMs > 0);
    this.#waiting = undefined;
    this.#sliceUsedMs = 0;
    this.#signal?.throwIfAborted();
  }

  #promote(leastLevel: number): Promise<unknown> | undefined {
    const workedMs = this.usedMs + this.elsewhereMs;
    const level = workedMs > mediumQueryMsMax ? 2 : workedMs > smallQueryMsMax ? 1 : leastLevel;
    if (level <= this.#level || this.#entering) return this.#entering;
    this.#level = level;
    if (this.#path[0] === 'queries') {
      this.#path = ['heavyQueries', ...this.#path.slice(1)];
      this.flow = this.#scheduler.ledger.flow(this.#path, workClasses.heavyQueries.weight);
    }
    this.#entering = this.#options.onLevel?.(level).finally(() => {
      this.#entering = undefined;
    });
    return this.#entering;
  }
}

/** The task of the query that has this signal. Without one, a task of no tenant. */
export function taskOf(signal: AbortSignal | undefined): Task {
  if (!signal) return new Task(['queries', '']);
  return bySignal.get(signal) ?? new Task(['queries', '']).follow(signal);
}

/** Runs a generator that frees memory. */
export const inSlices = <T>(steps: Generator<void, T>): Promise<T> =>
  new Task(['commits', 'head']).run(steps, (done) => done);
