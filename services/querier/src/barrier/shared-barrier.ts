import { hull, nsPerMs } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import type { Tail, TailRequest } from './ask-logs.ts';

/** One passage of the barrier. Its times are those of `performance.now()`. */
interface Passage {
  readonly request: TailRequest;
  readonly beganMs: number;
  readonly tail: Promise<Tail>;
  readonly endedMs?: number;
}

/** Writers keep what they have listed for longer than this. */
export const listedMsMax = 2000;

interface Busy {
  readonly running: Passage;
  /** The next barrier, with all requests that wait for it joined into one. */
  next?: { request: TailRequest; readonly tail: Promise<Tail> };
}

/**
 * Lets queries share a read barrier. Queries that arrive while one runs share the next one. It starts after all of them
 * have arrived, so its result is valid for each, and the writers are asked once, however many queries wait. Tenants
 * don't wait for each other, and queries that read rows in memory don't wait for files.
 */
export class SharedBarrier {
  readonly #ask: (request: TailRequest) => Promise<Tail>;
  /** The keys are those of `keyOf`. */
  readonly #busy = new Map<string, Busy>();
  /** The last passages for all times, with the same keys. */
  readonly #ended = new Cache<Passage>({ entriesMax: 64 });

  constructor(ask: (request: TailRequest) => Promise<Tail>) {
    this.#ask = ask;
  }

  /**
   * The uncommitted rows as of some moment after the call. May include other tables and times than requested.
   * @param waitedMs the moment may be this much earlier. So queries that have queued elsewhere share a barrier too
   */
  tail(request: TailRequest, waitedMs = 0): Promise<Tail> {
    const key = keyOf(request);
    const busy = this.#busy.get(key);
    const earlier =
      waitedMs > 0 && [this.#ended.get(key), busy?.running].find((one) => one && serves(one, request, waitedMs));
    if (earlier) return earlier.tail;
    if (busy === undefined) return this.#run(key, request);
    const start = (): Promise<Tail> => this.#run(key, busy.next!.request);
    if (busy.next) busy.next.request = joined(busy.next.request, request);
    else busy.next = { request, tail: busy.running.tail.then(start, start) };
    return busy.next.tail;
  }

  #run(key: string, request: TailRequest): Promise<Tail> {
    const running = { request, beganMs: performance.now(), tail: this.#ask(request) };
    const entry: Busy = { running };
    this.#busy.set(key, entry);
    const done = (): void => {
      if (this.#busy.get(key) === entry && entry.next === undefined) this.#busy.delete(key);
    };
    running.tail.then(() => {
      if (isForAllTimes(request)) this.#ended.set(key, { ...running, endedMs: performance.now() });
      done();
    }, done);
    return running.tail;
  }
}

const isForAllTimes = ({ times }: TailRequest): boolean => times.min === undefined && times.max === undefined;

function serves({ request, beganMs, endedMs }: Passage, { tables }: TailRequest, waitedMs: number): boolean {
  const nowMs = performance.now();
  const isRecent = beganMs > nowMs - waitedMs && nowMs - (endedMs ?? nowMs) <= listedMsMax;
  return isRecent && isForAllTimes(request) && tables.every((table) => request.tables.includes(table));
}

/** Older rows are usually committed. Their queries must not wait with others for a writer that they don't need. */
const pastMs = 600_000;

/** Whether the rows of a request are usually committed. */
export const isPast = ({ times: { max } }: TailRequest): boolean =>
  max !== undefined && max < BigInt(Date.now() - pastMs) * nsPerMs;

/** The views of rules are for all times, so they don't wait for a barrier of panels to end. */
const keyOf = (request: TailRequest): string =>
  `${request.tenant} ${request.batches ?? false} ${isPast(request)} ${isForAllTimes(request)}`;

/** A request for the rows of two requests with the same key. */
const joined = (a: TailRequest, b: TailRequest): TailRequest => ({
  ...b,
  tables: [...new Set([...a.tables, ...b.tables])],
  times: hull(a.times, b.times),
  ...(a.areMarksStale && { areMarksStale: true }),
});
