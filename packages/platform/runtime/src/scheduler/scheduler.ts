// Shares a thread by weighted fair queueing: packages/platform/runtime/docs/priorities.md.
import { type Machine, thisMachine } from '../memory/default-budget.ts';
import { CoreReserve, isThrottled } from './core-reserve.ts';
import { FairQueue, type Queued } from './fair-queue.ts';
import { type Host, threadHost } from './host.ts';
import { compareFlows, type Flow, Ledger } from './ledger.ts';

/** Classes that all have work get the thread in the ratio of their weights, for `sliceMs` at a time. */
export const workClasses = {
  rules: { weight: 8, sliceMs: 10 },
  commits: { weight: 12, sliceMs: 2 },
  samples: { weight: 8, sliceMs: 2 },
  /** Log lines and spans, as many as their senders usually send, and small writes. */
  lines: { weight: 12, sliceMs: 2 },
  /** Further ones in large requests, and large writes of streams, imports and pipelines. */
  bulk: { weight: 2, sliceMs: 2 },
  /** Large requests with more metrics than their sender usually sends. */
  bulkSamples: { weight: 3, sliceMs: 2 },
  queries: { weight: 6, sliceMs: 10 },
  heavyQueries: { weight: 2, sliceMs: 5 },
} as const;

export type WorkClass = keyof typeof workClasses;

/** Work that gets slices. */
export interface Scheduled {
  readonly flow: Flow;
  /** Whether it may be throttled while the CPU is contended: see `CoreReserve`. */
  readonly mayBackOff: boolean;
  /** While this is false, it and the tasks behind it in its line are passed over. */
  isReady(): boolean;
  /** Adds time that it has used. */
  charge(ms: number): void;
}

interface Waiting extends Queued {
  readonly task: Scheduled;
  readonly untilMs: number;
  resume(hasSlice: boolean): void;
}

/** The weight of all that runs outside of slices. Every write and rule needs several turns of it. */
const loopWeight = 8;
/** A turn of the event loop in which nothing happens is shorter than this. */
const emptyTurnMs = 0.2;
/** A longer step counts as this long. It was probably a stall of the machine, or a garbage collection. */
const stepMsMax = 100;
/** After slices of this length, the classes of a lower weight wait for the next turn of the event loop. */
const shortTurnMs = 8;
const readyCheckMs = 10;

/** Whether a flow belongs to bulk writes or to a query. Only these weigh less than the event loop. */
const isLow = (flow: Flow): boolean => flow[0]!.weight < loopWeight;

/** Gives out slices of a thread. Between them, the event loop serves I/O, timers and probes. */
export class Scheduler {
  readonly host: Host;
  readonly ledger = new Ledger();
  /** The task whose slice this is. */
  running: Scheduled | undefined;
  readonly #queue = new FairQueue<Waiting>();
  #reserve: CoreReserve | undefined;
  #isTurning = false;
  #readyCheck: Disposable | undefined;
  /** How long slices may run before the event loop turns. If negative, how long it may turn before the next slice. */
  #creditMs = 0;
  /** The time of the event loop's last turn, and of the slices since. */
  #turnMs = 0;
  #slicesMs = 0;
  /** What tasks have used outside of their slices since then. */
  #unslicedMs = 0;
  /** Waits are measured by this clock, which leaves out stalls. */
  #waitClockMs = 0;
  #steppedMs = 0;
  #measuredMs = 0;

  constructor(host: Host) {
    this.host = host;
  }

  /** Throttles bulk writes and heavy queries while the CPU is contended. Only for a service in a process of its own. */
  reserveCores(machine: Pick<Machine, 'readText'> = thisMachine): void {
    if (!isThrottled(machine)) this.#reserve = new CoreReserve(this.host);
  }

  /** Whether any task waits. */
  get isBusy(): boolean {
    return !this.#queue.isEmpty;
  }

  /** Whether a storm's tasks are passed over for a moment. */
  get isBackingOff(): boolean {
    return this.#reserve?.isBackingOff ?? false;
  }

  /**
   * Whether a task has to wait for a slice, although it has time left. Many may wake at once, such as at the end of a read
   * barrier, and their remainders would add up to one long turn.
   */
  hasToYield(task: Scheduled): boolean {
    return this.#unslicedMs >= shortTurnMs && task !== this.running && isLow(task.flow);
  }

  /** Whether new work would stand behind some of its class that has waited for over `waitMs`. */
  isOverloaded(flow: Flow, waitMs: number): boolean {
    const overdue = this.#queue.first(
      (other) => other.flow[0] === flow[0] && this.#waitClockMs - other.sinceMs > waitMs,
    );
    return overdue !== undefined && compareFlows(overdue.flow, flow) <= 0;
  }

  /** Charges a task with the time since the last call. Outside of its slice, that may include other work. */
  measure(task: Scheduled | undefined): void {
    const nowMs = this.host.busyMs();
    const ms = Math.max(0, nowMs - this.#measuredMs);
    this.#measuredMs = nowMs;
    if (task && task !== this.running) this.#unslicedMs += ms;
    if (ms > 0) task?.charge(task === this.running ? ms : Math.min(ms, stepMsMax / 4));
  }

  /** Resolves when the task's next slice begins. That lasts until it waits for anything. False after `msMax`. */
  wait(task: Scheduled, msMax = Infinity, goesFirst = false): Promise<boolean> {
    this.#wake();
    return new Promise((resume) => {
      const waiting = {
        task,
        flow: task.flow,
        sinceMs: this.#waitClockMs,
        untilMs: this.#waitClockMs + msMax,
        resume,
      };
      this.#queue.add(waiting, goesFirst);
    });
  }

  readonly #wake = (): void => {
    if (this.#isTurning) return;
    this.#isTurning = true;
    this.#readyCheck?.[Symbol.dispose]();
    this.#readyCheck = undefined;
    this.#creditMs = 0;
    this.#step();
    this.host.nextTurn(this.#onTurn);
  };

  /** Returns the time since the last step. */
  #step(): number {
    const nowMs = this.host.now();
    const ms = Math.min(nowMs - this.#steppedMs, stepMsMax);
    this.#steppedMs = nowMs;
    this.#waitClockMs += ms;
    return ms;
  }

  readonly #onTurn = (): void => {
    const ms = this.#step();
    this.#slicesMs = this.#unslicedMs = 0;
    this.#turnMs = ms;
    this.measure(undefined);
    for (let late = this.#late(); late && this.#queue.delete(late); late = this.#late()) late.resume(false);
    this.#creditMs = ms < emptyTurnMs ? 1 : Math.min(0, this.#creditMs) + ms;
    this.#next();
  };

  #late(): Waiting | undefined {
    return this.#queue.first(({ untilMs }) => untilMs < this.#waitClockMs);
  }

  readonly #onSliceEnd = (): void => {
    this.measure(this.running);
    const ms = this.#step();
    this.#slicesMs += ms;
    this.#creditMs -= (ms * loopWeight) / this.#queue.weightWith(this.running!.flow);
    if (this.running!.mayBackOff)
      this.#reserve?.afterSlice(this.#queue.some(({ task, flow }) => isLow(flow) && task !== this.running));
    this.running = undefined;
    this.#next();
  };

  #next(): void {
    const isLong = this.#slicesMs >= shortTurnMs;
    const isOver = this.#creditMs <= 0 || (isLong && this.#slicesMs >= this.#turnMs);
    const { isBackingOff } = this;
    const mayRun = ({ task, flow }: Waiting): boolean =>
      (!isLong || !isLow(flow)) && !(isBackingOff && task.mayBackOff) && task.isReady();
    const next = isOver ? undefined : this.#queue.first(mayRun);
    if (!next && (isOver || isLong) && this.isBusy) {
      this.host.nextTurn(this.#onTurn);
      return;
    }
    if (!next) {
      this.#isTurning = false;
      if (this.isBusy) this.#readyCheck = this.host.after(readyCheckMs, this.#wake);
      return;
    }
    this.#queue.delete(next);
    this.running = next.task;
    next.resume(true);
    this.host.afterPromises(this.#onSliceEnd);
  }
}

/** All services of a process share its event loop. */
export const threadScheduler = new Scheduler(threadHost);
