import { addAbortListener } from 'node:events';
import { GrpcError, Metadata, Status } from '@signaldb/grpc';
import { busyHeader } from '@signaldb/protocol';

export interface QueryQueueOptions {
  /** The number of running queries of all tenants. */
  readonly runningMax: number;
  /** The number of waiting queries of all tenants. */
  readonly waitingMax: number;
  readonly waitMs: number;
  /** How long a client may read nothing before its query can be ended in favour of a waiting one. Default: for ever. */
  readonly unreadMsMax?: number;
}

interface Unread {
  readonly tenant: string;
  readonly sinceMs: number;
  readonly end: (reason: GrpcError) => void;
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
  /** The running queries whose clients don't read, the longest first. */
  readonly #unread = new Set<Unread>();

  constructor(options: QueryQueueOptions) {
    this.#options = options;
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

  /**
   * Reports that a query's client isn't reading. The query keeps its place until another one needs it.
   * @param end ends the query with an error and releases its place
   * @returns a function to call when the client reads again
   */
  unread(tenant: string, end: Unread['end']): () => void {
    const entry = { tenant, sinceMs: performance.now(), end };
    this.#unread.add(entry);
    return () => this.#unread.delete(entry);
  }

  /** Ends the query that has been unread for the longest time, among those whose place the tenant could take. */
  #makeRoom(tenant: string): void {
    const { unreadMsMax = Number.POSITIVE_INFINITY } = this.#options;
    const entry = [...this.#unread].find((unread) => unread.tenant === tenant || !this.#hasItsShare(tenant));
    if (entry === undefined || performance.now() - entry.sinceMs < unreadMsMax) return;
    this.#unread.delete(entry);
    const message = `the query was ended because others were waiting and the client had read no rows for ${unreadMsMax / 1000} s (setting querier.sqlUnreadMsMax); read rows as they arrive, or select fewer`;
    entry.end(new GrpcError(Status.RESOURCE_EXHAUSTED, message));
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
