import type { FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { Cache } from '@signaldb/runtime/cache';

/** How many cancelled queries are remembered, so that tickets of them that arrive later are refused. */
const rememberedMax = 10_000;

/** A query as its tickets identify it. Queries without an id can't be cancelled. */
export interface QueryName {
  readonly tenant: string;
  readonly queryId?: string | undefined;
}

/** The queries that are running. A query may have several tickets. */
export class RunningQueries {
  readonly #running = new Map<string, Set<AbortController>>();
  readonly #cancelled = new Cache<true>({ entriesMax: rememberedMax });

  /** Answers a ticket until its query is cancelled. @throws GrpcError CANCELLED if it was cancelled before */
  async *run(
    { tenant, queryId }: QueryName,
    signal: AbortSignal,
    answer: (signal: AbortSignal) => AsyncIterable<FlightMessage>,
  ): AsyncGenerator<FlightMessage> {
    if (queryId === undefined) return yield* answer(signal);
    const name = `${tenant}/${queryId}`;
    if (this.#cancelled.has(name)) throw new GrpcError(Status.CANCELLED, 'the query was cancelled');
    const controller = new AbortController();
    const tickets = this.#running.get(name) ?? new Set();
    this.#running.set(name, tickets.add(controller));
    try {
      yield* answer(AbortSignal.any([signal, controller.signal]));
    } finally {
      tickets.delete(controller);
      if (tickets.size === 0) this.#running.delete(name);
    }
  }

  /**
   * Ends all tickets of a query with CANCELLED, including those that arrive later. Returns how many were being
   * answered.
   */
  cancel({ tenant, queryId }: Required<QueryName>): number {
    const name = `${tenant}/${queryId}`;
    this.#cancelled.set(name, true);
    const tickets = [...(this.#running.get(name) ?? [])];
    for (const controller of tickets) controller.abort();
    return tickets.length;
  }
}
