// Keeps the measured memory of a process and its children within the budget. The parts of the budget limit what is
// known in advance. The guard covers the rest: garbage, threads, and what queries build while they run.
import { addAbortListener } from 'node:events';
import { GrpcError, Status } from '@signaldb/grpc';
import type { ProcessMemory } from './process-memory.ts';

/** Running work that can be ended to get its memory. */
export interface Endable {
  bytes(): number;
  /** Whether it may use the reserve. It is then ended last, and only when that is used up. */
  readonly isReserved?: boolean;
  /** Whether it only waits for a slot. It is then ended first, because little work is lost. */
  isPaused?(): boolean;
  /** @param reason names the setting */
  end(reason: string): void;
}

export interface GuardOptions {
  readonly bytesMax: number;
  readonly process: ProcessMemory;
  /** The memory of child processes, and of others in the same container. */
  readonly childBytes: () => number;
  /** Removes about this much from the caches. Returns how much it has removed. */
  readonly shrinkCaches: (bytes: number) => number;
  /** Tells child processes by how much they may grow. They watch that themselves, also while this process is busy. */
  readonly limitChildren: (growthBytesMax: number) => void;
  /** Like `performance.now`. */
  readonly now: () => number;
}

/** What the guard has done. */
export type GuardAction = 'collected' | 'caches_shrunk' | 'query_delayed' | 'query_refused' | 'query_ended';

/** The shares of the budget above which the guard acts. Between `wait` and `end` lies the reserve of rules and metrics. */
const levels = { collect: 0.75, shrink: 0.8, wait: 0.85, end: 0.92, children: 0.94 };
/** One task takes a smaller share of a large budget, so less of that has to stay free. */
const largeLevels = { ...levels, collect: 0.81, shrink: 0.84, wait: 0.88 };
const largeBytesMin = 2 ** 31;
/** A shortage that lasts this long ends a query, because ingest comes first. */
const shortMsMax = 5000;
/** How long a query waits for memory. */
const queryWaitMsMax = 15_000;
/** The time that an ended query gets to release its memory, before the next one is ended. */
const releaseMs = 200;
/** A new query has used no memory yet. For this time it counts with an estimate, so that a burst starts in steps. */
const startingMs = 1000;

interface Waiting {
  readonly isQuery: boolean;
  readonly isReserved: boolean;
  readonly sinceMs: number;
  resolve(leave: () => void): void;
  reject(error: unknown): void;
}

/** Call `check` many times a second. Without that, there is always room. */
export class MemoryGuard {
  onAction: (action: GuardAction) => void = () => {};
  readonly #options: GuardOptions;
  readonly #levels: typeof levels;
  readonly #startingBytes: number;
  readonly #endable = new Set<Endable>();
  readonly #waiting = new Set<Waiting>();
  readonly #starting = new Set<{ readonly sinceMs: number }>();
  #ownBytes = 0;
  /** The used share of the budget, or of the JavaScript heap if that is greater. */
  #share = 0;
  #isHeapFuller = false;
  /** The greatest share that was asked for in vain since the last reclaiming. */
  #wantedShare = 0;
  #reclaimed = { atMs: Number.NEGATIVE_INFINITY, tookMs: 0, share: 0 };
  #nextStepsAtMs = Number.NEGATIVE_INFINITY;
  #checkedAtMs: number | undefined;
  /** For how long ingest had to wait since memory was last well below that level. */
  #shortMs = 0;
  #endedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: GuardOptions) {
    this.#options = options;
    this.#levels = options.bytesMax >= largeBytesMin ? largeLevels : levels;
    this.#startingBytes = Math.min(32 * 2 ** 20, options.bytesMax / 64);
  }

  /** Whether ingest and new queries have to wait. */
  get isShort(): boolean {
    return this.#share > this.#levels.wait;
  }

  /** Says that memory is short, and which setting helps. */
  get shortage(): string {
    return this.#isHeapFuller
      ? 'the JavaScript heap is nearly full (Node’s flag --max-old-space-size)'
      : `the memory budget of ${Math.round(this.#options.bytesMax / 2 ** 20)} MiB is nearly used up (setting memory.bytesMax)`;
  }

  /** Whether work of this size can begin now. Work that is too large for any moment counts as a quarter of the budget. */
  hasRoomFor(bytes: number, isReserved = false): boolean {
    const share = Math.min(1 / 4, bytes / this.#options.bytesMax);
    if (this.#share + share <= this.#levels.wait) return true;
    this.#wantedShare = Math.max(this.#wantedShare, share);
    return isReserved && this.#share + share <= this.#levels.end;
  }

  /** Resolves when memory isn't short, however long that takes. Rejects with the signal's reason. */
  async room(signal: AbortSignal): Promise<void> {
    if (this.isShort) await this.#wait(false, signal);
  }

  /**
   * Waits until a query can begin, in the order of arrival. Call the returned function when the query has ended.
   * @throws GrpcError RESOURCE_EXHAUSTED if that takes too long; the signal's reason
   */
  async admitQuery(signal: AbortSignal, isReserved = false): Promise<() => void> {
    if (isReserved && this.#share <= this.#levels.end) return () => {};
    if (this.#waiting.size === 0 && this.#hasRoomForQuery()) return this.#start();
    this.onAction('query_delayed');
    return this.#wait(true, signal, isReserved);
  }

  /** Lets the guard end this work, until the returned function is called. */
  mayEnd(work: Endable): () => void {
    this.#endable.add(work);
    return () => void this.#endable.delete(work);
  }

  /** Returns a function that tells by how much this process has grown since now: an estimate of what new work uses. */
  growthFromNow(): () => number {
    const before = this.#ownBytes;
    return () => Math.max(0, this.#ownBytes - before);
  }

  /** How much the process may grow before `check` has anything to do. */
  get spareBytes(): number {
    return Math.max(0, (this.#levels.collect - this.#demand) * this.#options.bytesMax);
  }

  check(): void {
    const wasShort = this.isShort || this.#wantedShare > 0;
    const lastMs = this.#checkedAtMs ?? this.#options.now();
    this.#measure();
    const isDue = this.#isReclaimDue();
    if (isDue) this.#reclaim();
    this.#checkedAtMs = this.#options.now();
    // Reclaiming that helps only for a moment doesn't end a shortage.
    if (this.#share <= this.#levels.shrink || this.#endable.size === 0) this.#shortMs = 0;
    else if (wasShort) this.#shortMs += this.#checkedAtMs - lastMs;
    if (isDue) this.#endQueryIfNeeded();
    const { bytesMax, childBytes, limitChildren } = this.#options;
    limitChildren(this.#levels.children * bytesMax - this.#ownBytes - childBytes());
    this.#resumeWaiting();
  }

  #measure(): void {
    const { process, childBytes, bytesMax } = this.#options;
    this.#ownBytes = process.bytes();
    const [ofBudget, ofHeap] = [(this.#ownBytes + childBytes()) / bytesMax, process.heapShare()];
    this.#share = Math.max(ofBudget, ofHeap);
    this.#isHeapFuller = ofHeap > ofBudget;
  }

  /** The share that is used, with what has been asked for in vain. */
  get #demand(): number {
    return this.#share + this.#wantedShare;
  }

  /** Reclaiming may take a tenth of the time. The less memory is left, the more it may take. */
  #isReclaimDue(): boolean {
    if (this.#demand <= this.#levels.collect) return false;
    const { atMs, tookMs, share } = this.#reclaimed;
    const sinceMs = this.#options.now() - atMs;
    const hasGrown = this.#share > share + 0.02;
    if (this.#share > this.#levels.end) return hasGrown || sinceMs >= Math.max(tookMs, releaseMs);
    if (this.#demand > this.#levels.wait) return sinceMs >= Math.max(2 * tookMs, hasGrown ? 0 : 500);
    return hasGrown && sinceMs >= 9 * tookMs && this.#options.now() >= this.#nextStepsAtMs;
  }

  /** Takes the cheapest steps first, and stops when they have helped. */
  #reclaim(): void {
    const { process, now } = this.#options;
    const beganMs = now();
    const collect = () => {
      process.collectGarbage();
      this.#onCollected();
    };
    process.releaseFreed();
    this.#measure();
    // A forced collection stops ingest for up to a second, so it is kept for when ingest would have to wait anyway.
    if (this.#demand > this.#levels.collect && this.#demand <= this.#levels.wait && process.collectInSteps)
      void this.#collectInSteps();
    else if (this.#demand > this.#levels.collect) {
      collect();
      if (this.#shrinkCaches() && this.#demand > this.#levels.wait) collect();
    }
    this.#wantedShare = 0;
    this.#reclaimed = { atMs: now(), tookMs: now() - beganMs, share: this.#share };
  }

  async #collectInSteps(): Promise<void> {
    const { process, now } = this.#options;
    const beganMs = now();
    if (beganMs < this.#nextStepsAtMs) return;
    this.#nextStepsAtMs = Number.POSITIVE_INFINITY;
    await process.collectInSteps!();
    // Other work goes on meanwhile, so these collections may run a third of the time.
    this.#nextStepsAtMs = now() + 2 * (now() - beganMs);
    this.#onCollected();
    this.#shrinkCaches();
    this.#reclaimed.share = this.#share;
  }

  #onCollected(): void {
    this.#options.process.releaseFreed();
    this.#measure();
    this.onAction('collected');
  }

  /** Returns whether that was needed and possible. */
  #shrinkCaches(): boolean {
    const { shrinkCaches, bytesMax } = this.#options;
    const isShrunk =
      this.#demand > this.#levels.shrink && shrinkCaches((this.#demand - this.#levels.collect) * bytesMax) > 0;
    if (isShrunk) this.onAction('caches_shrunk');
    return isShrunk;
  }

  #endQueryIfNeeded(): void {
    if (!this.isShort && this.#shortMs < shortMsMax) return;
    if (this.#options.now() - this.#endedAtMs < releaseMs) return;
    const isFull = this.#share > this.#levels.end;
    const all = [...this.#endable];
    const paused = all.filter((work) => work.isPaused?.() && (isFull || !work.isReserved));
    for (const work of paused.slice(paused.length >> 1)) this.#end(work);
    if (!isFull && this.#shortMs < shortMsMax) return;
    const others = all.filter(({ isReserved }) => !isReserved);
    const candidates = (others.length === 0 && isFull ? all : others).filter((work) => this.#endable.has(work));
    if (candidates.length === 0) return;
    this.#end(candidates.reduce((a, b) => (b.bytes() > a.bytes() ? b : a)));
    this.#shortMs = 0;
  }

  #end(work: Endable): void {
    this.#endable.delete(work);
    work.end(this.shortage);
    this.onAction('query_ended');
    this.#endedAtMs = this.#options.now();
  }

  #hasRoomForQuery(): boolean {
    const nowMs = this.#options.now();
    for (const query of this.#starting) if (nowMs - query.sinceMs >= startingMs) this.#starting.delete(query);
    const startingShare = (this.#starting.size * this.#startingBytes) / this.#options.bytesMax;
    const isMeasured = this.#share > 0;
    return !isMeasured || this.#share + startingShare <= this.#levels.wait;
  }

  #start(): () => void {
    const query = { sinceMs: this.#options.now() };
    this.#starting.add(query);
    return () => {
      if (this.#starting.delete(query)) this.#resumeWaiting();
    };
  }

  async #wait(isQuery: boolean, signal: AbortSignal, isReserved = false): Promise<() => void> {
    signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<() => void>();
    const waiting: Waiting = { isQuery, isReserved, sinceMs: this.#options.now(), resolve, reject };
    this.#waiting.add(waiting);
    using _ = addAbortListener(signal, () => {
      this.#waiting.delete(waiting);
      reject(signal.reason);
    });
    return await promise;
  }

  #resumeWaiting(): void {
    for (const waiting of this.#waiting) {
      const { isQuery, isReserved, sinceMs, resolve, reject } = waiting;
      if (isReserved && this.#share <= this.#levels.end) resolve(() => {});
      else if (isQuery ? this.#hasRoomForQuery() : !this.isShort) resolve(isQuery ? this.#start() : () => {});
      else if (isQuery && this.#options.now() - sinceMs >= queryWaitMsMax) {
        this.onAction('query_refused');
        const message = `${this.shortage}, and the query has waited ${queryWaitMsMax / 1000} s for memory; try again in a moment, or raise the limit`;
        reject(new GrpcError(Status.RESOURCE_EXHAUSTED, message));
      } else continue;
      this.#waiting.delete(waiting);
    }
  }
}
