import { hull, nsPerMs } from '@signaldb/query-kit/time';
import type { Tail, TailRequest } from './ask-logs.ts';

interface Busy {
  readonly running: Promise<Tail>;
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

  constructor(ask: (request: TailRequest) => Promise<Tail>) {
    this.#ask = ask;
  }

  /** The uncommitted rows as of some moment after the call. May include other tables and times than requested. */
  tail(request: TailRequest): Promise<Tail> {
    const key = keyOf(request);
    const busy = this.#busy.get(key);
    if (busy === undefined) return this.#run(key, request);
    const start = (): Promise<Tail> => this.#run(key, busy.next!.request);
    if (busy.next) busy.next.request = joined(busy.next.request, request);
    else busy.next = { request, tail: busy.running.then(start, start) };
    return busy.next.tail;
  }

  #run(key: string, request: TailRequest): Promise<Tail> {
    const running = this.#ask(request);
    const entry: Busy = { running };
    this.#busy.set(key, entry);
    const done = (): void => {
      if (this.#busy.get(key) === entry && entry.next === undefined) this.#busy.delete(key);
    };
    running.then(done, done);
    return running;
  }
}

const isForAllTimes = ({ times }: TailRequest): boolean => times.min === undefined && times.max === undefined;

/** Older rows are usually committed. Their queries must not wait with others for a writer that they don't need. */
const pastMs = 600_000;

/** Whether the rows of a request are usually committed. */
const isPast = ({ times: { max } }: TailRequest): boolean =>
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
