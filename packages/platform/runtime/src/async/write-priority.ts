import { setImmediate } from 'node:timers/promises';
import { orAfter } from './time-limit.ts';

/** Other work gets a time slice at least this often. */
const waitMsMax = 100;
/** Longer or more frequent backlogs are an overload, in which commits and queries need their usual share of the thread. */
const [burstMsMax, burstShareMax] = [3000, 0.7];
/** Ingest is heavy if writes have waited for this share of about the last half minute. */
const [heavyShareMin, decayMs] = [0.2, 30_000];

/** Lets writes that wait for this thread go before commits and queries. See docs/design/priorities.md. */
export class WritePriority {
  #sinceMs: number | undefined;
  #ended: PromiseWithResolvers<void> | undefined;
  /** The length of earlier backlogs, which decays exponentially from `#endedAtMs` on. */
  #backlogMs = 0;
  #endedAtMs = 0;

  /** Whether ingest needs a core of its own. */
  get isHeavy(): boolean {
    return this.#recentBacklogMs(performance.now()) > heavyShareMin * decayMs;
  }

  #recentBacklogMs(nowMs: number): number {
    return this.#backlogMs * Math.exp((this.#endedAtMs - nowMs) / decayMs) + nowMs - (this.#sinceMs ?? nowMs);
  }

  /** Call this when writes begin to wait. */
  beginBacklog(): void {
    this.#sinceMs = performance.now();
  }

  /** Call this when none waits any more. */
  endBacklog(): void {
    const nowMs = performance.now();
    this.#backlogMs = this.#recentBacklogMs(nowMs);
    this.#endedAtMs = nowMs;
    this.#ended?.resolve();
    this.#sinceMs = this.#ended = undefined;
  }

  /** Other work awaits this before each time slice. It is undefined if that may begin at once. */
  afterBacklog(): Promise<void> | undefined {
    if (this.#sinceMs === undefined) return undefined;
    const nowMs = performance.now();
    if (nowMs - this.#sinceMs > burstMsMax || this.#recentBacklogMs(nowMs) > burstShareMax * decayMs) return undefined;
    this.#ended ??= Promise.withResolvers();
    // The further turn lets the WAL's write begin.
    return orAfter(this.#ended.promise, waitMsMax).then(() => setImmediate());
  }
}

/** All services of a process share its event loop. */
export const writePriority = new WritePriority();
