// A multilevel feedback queue for the queries of one tenant's rules. A query waits only for those that were about as
// fast as itself last time. One that outlasts its level's time moves to a slower level. If that level is full, the query
// is cancelled and waits there, so the number of running queries stays bounded. Light queries spend most of their time
// waiting for other services, above all in a storm, so more of them run at once.
import { Cache } from '@signaldb/runtime/cache';
import type { Clock } from './clock.ts';

/** Slots that are given out in the order of arrival, to urgent queries first. */
class Level {
  readonly msMax: number;
  readonly slower: Level | undefined;
  readonly #waiting = new Set<() => void>();
  readonly #urgent = new Set<() => void>();
  #free: number;

  constructor(slots: number, msMax: number, slower?: Level) {
    this.#free = slots;
    this.msMax = msMax;
    this.slower = slower;
  }

  tryEnter(): boolean {
    if (this.#free === 0) return false;
    this.#free--;
    return true;
  }

  async enter(signal: AbortSignal, isUrgent: boolean): Promise<void> {
    signal.throwIfAborted();
    if (this.tryEnter()) return;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const queue = isUrgent ? this.#urgent : this.#waiting;
    const onAbort = () => queue.delete(resolve) && reject(signal.reason);
    queue.add(resolve);
    signal.addEventListener('abort', onAbort);
    await promise.finally(() => signal.removeEventListener('abort', onAbort));
  }

  leave(): void {
    const queue = this.#urgent.size > 0 ? this.#urgent : this.#waiting;
    const [next] = queue;
    if (next && queue.delete(next)) next();
    else this.#free++;
  }
}

/** A query is light if the querier has worked on it for less than this. */
const lightMsMax = 250;
const lightSlotsFactor = 16;
const queriesKnownMax = 20_000;
const urgentAttemptsMax = 4;
const preempted = Symbol('preempted');

type Query<T> = (signal: AbortSignal) => Promise<T>;

export class QueryScheduler {
  readonly #clock: Clock;
  /** For queries that haven't run yet. Many slow ones may arrive together, so they get little time. */
  readonly #trial: Level;
  readonly #light: Level;
  /** From the fastest to the slowest. */
  readonly #levels: readonly Level[];
  /** By the text of the query. The least recently run is first. */
  readonly #known = new Cache<Level>({ entriesMax: queriesKnownMax });

  constructor(slots: number, clock: Clock) {
    const slow = new Level(slots, Infinity);
    const medium = new Level(slots, 10_000, slow);
    this.#clock = clock;
    this.#light = new Level(lightSlotsFactor * slots, 10_000, slow);
    this.#trial = new Level(slots, 1000, medium);
    this.#levels = [new Level(slots, 2000, medium), medium, slow];
  }

  /** Runs a query, perhaps several times. It has to end when its signal aborts. */
  async run<T>(
    text: string,
    signal: AbortSignal,
    query: Query<T>,
    workedMsOf?: (result: T) => number | undefined,
  ): Promise<T> {
    // A query that was fast has probably been held up by others. It goes first, and stays out of the slow level a while.
    const usual = this.#known.get(text);
    const wasFast = usual === this.#levels[0] || usual === this.#light;
    for (let attempts = 0; ; attempts++) {
      const isUrgent = wasFast && attempts < urgentAttemptsMax;
      const level = isUrgent && attempts > 0 ? this.#levels[1]! : (this.#known.get(text) ?? this.#trial);
      await level.enter(signal, isUrgent);
      const result = await this.#attempt(text, level, signal, query);
      if (result === preempted) continue;
      if ((workedMsOf?.(result) ?? Infinity) < lightMsMax) this.#known.set(text, this.#light);
      return result;
    }
  }

  /** Runs a query that has a slot of a level, and frees the slot. */
  async #attempt<T>(text: string, entered: Level, signal: AbortSignal, query: Query<T>) {
    const clock = this.#clock;
    let level = entered;
    const beganMs = clock.now();
    const attempt = new AbortController();
    const onAbort = () => attempt.abort(signal.reason);
    let cancelTimer = () => {};
    const watch = () => {
      const { slower, msMax } = level;
      if (!slower) return;
      cancelTimer = clock.after(beganMs + msMax - clock.now(), () => {
        this.#known.set(text, slower);
        if (!slower.tryEnter()) return attempt.abort(preempted);
        level.leave();
        level = slower;
        watch();
      });
    };
    signal.addEventListener('abort', onAbort);
    watch();
    try {
      signal.throwIfAborted();
      const result = await query(attempt.signal);
      this.#known.set(text, this.#levels.find(({ msMax }) => clock.now() - beganMs < msMax)!);
      return result;
    } catch (error) {
      if (attempt.signal.reason === preempted) return preempted;
      // It may have failed because it has become heavy.
      if (this.#known.get(text) === this.#light) this.#known.set(text, this.#levels[0]!);
      throw error;
    } finally {
      cancelTimer();
      signal.removeEventListener('abort', onAbort);
      level.leave();
    }
  }
}
