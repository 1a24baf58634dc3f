import { addAbortListener } from 'node:events';
import { GrpcError, Metadata, Status } from '@signaldb/grpc';
import { busyHeader, leavesRoom } from '@signaldb/protocol';

export interface QueryQueueOptions {
  /** The number of running queries of all tenants. */
  readonly runningMax: number;
  /** The number of running queries of one share. Default: half of what the tenant's others leave. */
  readonly shareRunningMax?: number;
  /** The number of waiting queries of all tenants. */
  readonly waitingMax: number;
  readonly waitMs: number;
  /** How long a client may read nothing before its query can be ended in favour of a waiting one. Default: for ever. */
  readonly unreadMsMax?: number;
  /** Replaces the message of a rejection, which names the settings of SQL. */
  readonly rejection?: string;
}

interface Query {
  readonly tenant: string;
  /** Empty for a query of no team. */
  readonly share: string;
}

interface Unread extends Query {
  readonly sinceMs: number;
  readonly end: (reason: GrpcError) => void;
}

interface Waiting extends Query {
  readonly enter: () => void;
}

/** How often waiting queries check for a free place. */
const checkMs = 500;

const isSameShare = (a: Query, b: Query): boolean => a.tenant === b.tenant && a.share === b.share;
const ofShare = <T extends Query>(queries: Iterable<T>, query: Query): T[] =>
  [...queries].filter((other) => isSameShare(other, query));

/**
 * Limits how many queries run at once. One tenant gets at most half of the places, so queries with slow readers can't
 * block other tenants. Likewise, one share, such as a team, gets at most half of the places that its tenant has left.
 * Waiting shares take turns. A query whose client doesn't read is ended in favour of waiting ones.
 */
export class QueryQueue {
  readonly #options: QueryQueueOptions;
  readonly #running = new Set<Query>();
  readonly #waiting = new Set<Waiting>();
  /** The running queries whose clients don't read, the longest first. */
  readonly #unread = new Set<Unread>();

  constructor(options: QueryQueueOptions) {
    this.#options = options;
  }

  /** The number of running queries. */
  get running(): number {
    return this.#running.size;
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  /**
   * Waits for a place. Returns a function that releases it, which may be called twice.
   * @throws GrpcError RESOURCE_EXHAUSTED if the queue is full or the wait takes too long; the signal's reason if it
   * aborts
   */
  async enter(tenant: string, signal?: AbortSignal, share = ''): Promise<() => void> {
    signal?.throwIfAborted();
    let query: Query = { tenant, share };
    if (this.#hasPlace(query)) this.#running.add(query);
    else query = await this.#wait(query, signal);
    return () => {
      if (this.#running.delete(query)) this.#next(query);
    };
  }

  #hasPlace(query: Query, running = [...this.#running]): boolean {
    const { runningMax, shareRunningMax = Number.POSITIVE_INFINITY } = this.#options;
    const tenantMax = Math.max(1, Math.floor(runningMax / 2));
    const free = tenantMax - running.filter(({ tenant }) => tenant === query.tenant).length;
    const held = query.share === '' ? 0 : ofShare(running, query).length;
    return running.length < runningMax && held < shareRunningMax && leavesRoom({ held, free });
  }

  /** Returns the query's entry among the running ones. */
  async #wait(query: Query, signal: AbortSignal | undefined): Promise<Query> {
    const { waitingMax, waitMs } = this.#options;
    const held = query.share === '' ? 0 : ofShare(this.#waiting, query).length;
    if (!leavesRoom({ held, free: waitingMax - this.waiting }))
      throw this.#full(query, `${this.waiting} more are waiting (setting querier.sqlWaitingMax)`);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const entry: Waiting = { ...query, enter: resolve };
    const giveUp = (error: unknown) => this.#waiting.delete(entry) && reject(error);
    const tooLong = `none ended within ${waitMs} ms (setting querier.sqlWaitMs)`;
    using _timer = setTimeout(() => giveUp(this.#full(query, tooLong)), waitMs);
    using _listener = signal && addAbortListener(signal, () => giveUp(signal.reason));
    using _checks = setInterval(() => this.#makeRoom(query), checkMs);
    this.#waiting.add(entry);
    this.#makeRoom(query);
    await promise;
    return entry;
  }

  /**
   * Reports that a query's client isn't reading. The query keeps its place until another one needs it.
   * @param end ends the query with an error and releases its place
   * @returns a function to call when the client reads again
   */
  unread(tenant: string, end: Unread['end'], share = ''): () => void {
    const entry = { tenant, share, sinceMs: performance.now(), end };
    this.#unread.add(entry);
    return () => this.#unread.delete(entry);
  }

  /** Ends the query that has been unread for the longest time, among those whose place a waiting one could take. */
  #makeRoom(query: Query): void {
    const { unreadMsMax = Number.POSITIVE_INFINITY } = this.#options;
    // A team that has a place doesn't end the queries of others to get a further one.
    const mayEndOthers = query.share === '' || ofShare(this.#running, query).length === 0;
    const entry = [...this.#unread].find((unread) => {
      const [ended] = ofShare(this.#running, unread);
      const others = [...this.#running].filter((other) => other !== ended);
      return isSameShare(unread, query) || (mayEndOthers && this.#hasPlace(query, others));
    });
    if (entry === undefined || performance.now() - entry.sinceMs < unreadMsMax) return;
    this.#unread.delete(entry);
    const message = `the query was ended because others were waiting and the client had read no rows for ${unreadMsMax / 1000} s (setting querier.sqlUnreadMsMax); read rows as they arrive, or select fewer`;
    entry.end(new GrpcError(Status.RESOURCE_EXHAUSTED, message));
  }

  /** Moves the share of an ended query to the end of the queue, and admits the queries that have a place now. */
  #next(ended: Query): void {
    for (const entry of ofShare(this.#waiting, ended)) {
      this.#waiting.delete(entry);
      this.#waiting.add(entry);
    }
    let blocked: Query | undefined;
    for (const entry of this.#waiting) {
      if ((blocked && isSameShare(blocked, entry)) || !this.#hasPlace(entry)) {
        blocked = entry;
        continue;
      }
      this.#waiting.delete(entry);
      // The place is taken at once, so that a query that arrives before the waiting one continues can't have it too.
      this.#running.add(entry);
      entry.enter();
    }
  }

  #full(query: Query, why: string): GrpcError {
    const ofTenant = [...this.#running].filter(({ tenant }) => tenant === query.tenant).length;
    const ofTeam =
      query.share && `, ${ofShare(this.#running, query).length} for this team, which gets half of what others leave`;
    return new GrpcError(
      Status.RESOURCE_EXHAUSTED,
      this.#options.rejection ??
        `too many SQL queries: ${this.running} of at most ${this.#options.runningMax} are running, ${ofTenant} of them for this tenant, which gets at most half (setting querier.sqlConcurrentMax)${ofTeam}, and ${why}; try again in a moment`,
      // Tells routers to ask another querier.
      new Metadata({ [busyHeader]: 'true' }),
    );
  }
}
