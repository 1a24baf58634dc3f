import { addAbortListener } from 'node:events';
import { GrpcError, Metadata, Status } from '@signaldb/grpc';
import { busyHeader } from '@signaldb/protocol';
import { UnreadQueries } from './unread-queries.ts';

export interface QueryQueueOptions {
  /** The number of running queries of all tenants. */
  readonly runningMax: number;
  /** The number of waiting queries of all tenants. */
  readonly waitingMax: number;
  readonly waitMs: number;
  /** How long a client may read nothing before its query can be ended in favour of a waiting one. Default: for ever. */
  readonly unreadMsMax?: number;
}

interface Waiting {
  readonly tenant: string;
  readonly enter: () => void;
}

/** How often waiting queries check for a free place. */
const checkMs = 500;

/**
 * Limits how many queries run at once. Others wait in order of arrival. One tenant gets at most half of the places, so
 * queries with slow readers can't block other tenants. Within a tenant, a query whose client doesn't read is ended in
 * favour of waiting ones.
 */
export class QueryQueue {
  readonly #options: QueryQueueOptions;
  readonly #running = new Map<string, number>();
  readonly #waiting = new Set<Waiting>();
  /** The running queries whose clients don't read. */
  readonly unread: UnreadQueries;

  constructor(options: QueryQueueOptions) {
    this.#options = options;
    this.unread = new UnreadQueries(options.unreadMsMax ?? Number.POSITIVE_INFINITY);
  }

  /** The number of running queries. */
  get running(): number {
    return [...this.#running.values()].reduce((sum, count) => sum + count, 0);
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  /**
   * Waits for a place. Returns a function that releases it, which may be called twice.
   * @throws GrpcError RESOURCE_EXHAUSTED if the queue is full or the wait takes too long; the signal's reason if it
   * aborts
   */
  async enter(tenant: string, signal?: AbortSignal): Promise<() => void> {
    signal?.throwIfAborted();
    if (this.#hasPlace(tenant)) this.#take(tenant);
    else await this.#wait(tenant, signal);
    let left = false;
    return () => {
      if (left) return;
      left = true;
      if (this.#of(tenant) > 1) this.#running.set(tenant, this.#of(tenant) - 1);
      else this.#running.delete(tenant);
      this.#next();
    };
  }

  #take(tenant: string): void {
    this.#running.set(tenant, this.#of(tenant) + 1);
  }

  #of(tenant: string): number {
    return this.#running.get(tenant) ?? 0;
  }

  #hasPlace(tenant: string): boolean {
    return this.running < this.#options.runningMax && !this.#hasItsShare(tenant);
  }

  #hasItsShare(tenant: string): boolean {
    return this.#of(tenant) >= Math.max(1, Math.floor(this.#options.runningMax / 2));
  }

  async #wait(tenant: string, signal: AbortSignal | undefined): Promise<void> {
    const { waitingMax, waitMs } = this.#options;
    if (this.#waiting.size >= waitingMax)
      throw this.#full(tenant, `${waitingMax} more are waiting (setting querier.sqlWaitingMax)`);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const entry: Waiting = { tenant, enter: resolve };
    const giveUp = (error: unknown) => this.#waiting.delete(entry) && reject(error);
    const tooLong = `none ended within ${waitMs} ms (setting querier.sqlWaitMs)`;
    using _timer = setTimeout(() => giveUp(this.#full(tenant, tooLong)), waitMs);
    using _listener = signal && addAbortListener(signal, () => giveUp(signal.reason));
    using _checks = setInterval(() => this.#makeRoom(tenant), checkMs);
    this.#waiting.add(entry);
    this.#makeRoom(tenant);
    await promise;
  }

  #makeRoom(tenant: string): void {
    this.unread.endOne(this.#hasItsShare(tenant) ? tenant : undefined);
  }

  /** Admits the queries that have waited longest, as far as there are places for their tenants. */
  #next(): void {
    const next = [...this.#waiting].find(({ tenant }) => this.#hasPlace(tenant));
    if (next === undefined) return;
    this.#waiting.delete(next);
    // The place is taken at once, so that a query that arrives before the waiting one continues can't have it too.
    this.#take(next.tenant);
    next.enter();
  }

  #full(tenant: string, why: string): GrpcError {
    return new GrpcError(
      Status.RESOURCE_EXHAUSTED,
      `too many SQL queries: ${this.running} of at most ${this.#options.runningMax} are running, ${this.#of(tenant)} of them for this tenant, which gets at most half (setting querier.sqlConcurrentMax), and ${why}; try again in a moment`,
      // Tells routers to ask another querier.
      new Metadata({ [busyHeader]: 'true' }),
    );
  }
}
