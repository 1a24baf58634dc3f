// Lets several queriers answer one long query. docs/design/read-path.md has the reasons.

import { divideTimes, type Ticket } from '@signaldb/protocol';
import { orAfter } from '@signaldb/runtime/async';
import { type Answer, collect, type Querier, type QuerierSource, runAction, runTicket } from '../querier-pool.ts';
import { splitLogSearch, splitTraceSearch } from './searches.ts';
import { splitLogMetrics, splitPromql, splitSpanMetrics } from './series.ts';
import type { Split } from './split.ts';

interface AskOptions {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs: number;
}

/** More parts would cost too much: each passes the read barrier, and the router keeps all their answers in memory. */
const partsMax = 8;
/** How long a query that is already running waits for the borders of its parts. */
const planningMsMax = 1000;
/** How often a part checks that its querier is still in the cluster. */
const checkMs = 1000;

function splitOf(ticket: Ticket): Split | undefined {
  switch (ticket.kind) {
    case 'search':
      return splitTraceSearch(ticket);
    case 'metrics':
      return splitSpanMetrics(ticket);
    case 'log_search':
      return splitLogSearch(ticket);
    case 'log_metrics':
      return splitLogMetrics(ticket);
    case 'promql':
      return splitPromql(ticket);
    default:
      return undefined;
  }
}

/**
 * Returns the whole answer to a ticket. If one querier takes longer than `splitAfterMs`, the query starts again in parts.
 * Throws the errors of `runTicket`.
 */
export async function askQueriers(
  source: QuerierSource,
  ticket: Ticket,
  { signal, timeoutMs }: AskOptions,
): Promise<Answer> {
  const { splitAfterMs } = source;
  const queriers = source.queriers();
  const beganMs = performance.now();
  const ask: Ask = (some, own, ...stops) => {
    const signals = signal ? [signal, ...stops] : stops;
    const spentMs = Math.floor(performance.now() - beganMs);
    const options = {
      timeoutMs,
      spentMs,
      ...(signals[0] && { signal: signals[1] ? AbortSignal.any(signals) : signals[0] }),
    };
    return unobserved(collect(runTicket({ queriers: () => some }, own, options)));
  };
  const split = queriers.length > 1 && splitAfterMs !== undefined ? splitOf(ticket) : undefined;
  if (!split) return ask(queriers, ticket);

  const [stopWhole, stopParts] = [new AbortController(), new AbortController()];
  const whole = splitAfterMs === 0 ? undefined : ask(queriers, ticket, stopWhole.signal);
  const soon = whole && (await orAfter(whole, splitAfterMs!));
  if (soon) return soon;

  // The first querier is busy with the whole query, so the second is asked for borders. If it has none, for example
  // because it is of the previous version, the whole query goes on.
  const request = { ...split.rows, tenant: ticket.tenant, parts: Math.min(partsMax, queriers.length) };
  const options = { timeoutMs: Math.min(timeoutMs, whole ? planningMsMax : timeoutMs), ...(signal && { signal }) };
  const planned = runAction({ queriers: () => from(queriers, 1) }, divideTimes, request, options).then(
    ([division]) => split.parts(division!.borders),
    () => [],
  );
  const parts = await Promise.race([planned, whole?.then(() => []) ?? planned]);
  if (parts.length < 2) return whole ?? ask(queriers, ticket);
  stopWhole.abort();
  try {
    const askOne: Ask = (some, part, stop) => ask(some, part, stop!, stopParts.signal);
    const joined = await split.join(parts.map((part, i) => unobserved(askForPart(source, askOne, part, i))));
    if (joined) return joined;
  } finally {
    stopParts.abort();
  }
  return ask(source.queriers(), ticket);
}

type Ask = (queriers: readonly Querier[], ticket: Ticket, ...stops: AbortSignal[]) => Promise<Answer>;

/**
 * Asks for the part with this number. It goes to the same querier each time, so that its rows are in that cache. If the
 * querier hangs and drops out of the cluster, another one is asked.
 */
async function askForPart(source: QuerierSource, ask: Ask, part: Ticket, number: number): Promise<Answer> {
  for (;;) {
    const sorted = source.queriers().toSorted((a, b) => (a.location < b.location ? -1 : 1));
    const queriers = from(sorted, number % sorted.length);
    const stop = new AbortController();
    const pending = ask(queriers, part, stop.signal);
    do {
      const answer = await orAfter(pending, checkMs);
      if (answer) return answer;
    } while (source.queriers().some(({ location }) => location === queriers[0]!.location));
    stop.abort();
  }
}

/** Keeps the failure of an abandoned answer from ending the process. Whoever awaits the answer still gets its error. */
function unobserved(answer: Promise<Answer>): Promise<Answer> {
  answer.catch(() => {});
  return answer;
}

/** Rotates the list so that it begins at index `first`. The other queriers are tried if that one fails. */
const from = (queriers: readonly Querier[], first: number): Querier[] => [
  ...queriers.slice(first),
  ...queriers.slice(0, first),
];
