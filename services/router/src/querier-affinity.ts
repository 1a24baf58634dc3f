// Rendezvous hashing with bounded loads. A refresh has the text of the query before it and other times, so it reaches the
// querier that has its partial results and columns, through any router.
import { rendezvous } from '@signaldb/cluster';
import type { Ticket } from '@signaldb/protocol';

/** A querier is passed over if it runs this many queries more than 1.25 times the mean. */
const spareQueries = 2;
const loadFactor = 1.25;

/** Undefined if the ticket has no query, such as a trace's look-up. */
function keyOf(ticket: Ticket): string | undefined {
  const query = 'q' in ticket ? ticket.q : 'match' in ticket ? ticket.match : undefined;
  return query === undefined ? undefined : `${ticket.tenant} ${ticket.kind} ${query}`;
}

/** Chooses the querier for each of a router's queries. */
export class QuerierAffinity {
  /** The chosen querier of each running query. */
  readonly #running = new Set<{ readonly location: string | undefined }>();

  /** Returns the queriers in the order in which to try them. Dispose of the result when the query has ended. */
  choose<Q extends { readonly location: string }>(
    all: readonly Q[],
    ticket: Ticket,
  ): Disposable & { readonly queriers: readonly Q[] } {
    const key = all.length > 1 ? keyOf(ticket) : undefined;
    const loads = Map.groupBy(this.#running, ({ location }) => location);
    const loadMax = spareQueries + (loadFactor * this.#running.size) / all.length;
    const free = all.filter(({ location }) => (loads.get(location)?.length ?? 0) < loadMax);
    const first = key === undefined ? free[0] : rendezvous(key, free, ({ location }) => location);
    const query = { location: first?.location };
    this.#running.add(query);
    return {
      queriers: first ? [first, ...all.filter((other) => other !== first)] : all,
      [Symbol.dispose]: () => void this.#running.delete(query),
    };
  }
}
