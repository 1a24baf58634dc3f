import { GrpcError, Status } from '@signaldb/grpc';

/** Queries whose clients are currently not reading rows. They keep their places until another query needs one. */
export class UnreadQueries {
  readonly #unreadMsMax: number;
  readonly #unread = new Set<Unread>();

  /** @param unreadMsMax how long a client may read nothing before its query can be ended in favour of others */
  constructor(unreadMsMax: number) {
    this.#unreadMsMax = unreadMsMax;
  }

  /**
   * Reports that a query's client isn't reading.
   * @param end ends the query with an error and releases its place
   * @returns a function to call when the client reads again
   */
  add(tenant: string, end: (reason: GrpcError) => void): () => void {
    const entry = { tenant, sinceMs: performance.now(), end };
    this.#unread.add(entry);
    return () => this.#unread.delete(entry);
  }

  /**
   * Ends the query that has been unread for the longest time. @param tenant limits this to the queries of one tenant
   */
  endOne(tenant: string | undefined): void {
    const latestMs = performance.now() - this.#unreadMsMax;
    for (const entry of this.#unread) {
      if (entry.sinceMs > latestMs) return;
      if (tenant !== undefined && entry.tenant !== tenant) continue;
      this.#unread.delete(entry);
      entry.end(
        new GrpcError(
          Status.RESOURCE_EXHAUSTED,
          `the query was ended because others were waiting and the client had read no rows for ${this.#unreadMsMax / 1000} s (setting querier.sqlUnreadMsMax); read rows as they arrive, or select fewer`,
        ),
      );
      return;
    }
  }
}

interface Unread {
  readonly tenant: string;
  readonly sinceMs: number;
  readonly end: (reason: GrpcError) => void;
}
