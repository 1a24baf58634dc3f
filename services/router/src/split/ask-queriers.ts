// Lets several queriers answer one long query. docs/design/read-path.md has the reasons.
import { orAfter } from '@signaldb/async';
import { divideTimes, type Ticket } from '@signaldb/protocol';
import { type Answer, collect, type Querier, type QuerierSource, runAction, runTicket } from '../querier-pool.ts';
import { splitLogSearch, splitTraceSearch } from './searches.ts';
import { splitLogMetrics, splitPromql, splitSpanMetrics } from './series.ts';
import type { Split } from './split.ts';

interface AskOptions {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs: number;
}

/** Each part passes the read barrier, and the router holds all their answers. */
const partsMax = 8;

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
  const ask = (some: readonly Querier[], own: Ticket, stop?: AbortSignal) => {
    const signals = [signal, stop].filter((one) => one !== undefined);
    const options = { timeoutMs, ...(signals[0] && { signal: signals[1] ? AbortSignal.any(signals) : signals[0] }) };
    const answer = collect(runTicket({ queriers: () => some }, own, options));
    answer.catch(() => {}); // Nobody waits for a cancelled one.
    return answer;
  };
  const split = queriers.length > 1 && splitAfterMs !== undefined ? splitOf(ticket) : undefined;
  if (!split) return ask(queriers, ticket);

  const [stopWhole, stopParts] = [new AbortController(), new AbortController()];
  const whole = splitAfterMs === 0 ? undefined : ask(queriers, ticket, stopWhole.signal);
  const soon = whole && (await orAfter(whole, splitAfterMs!));
  if (soon) return soon;

  // The first querier is busy. If the times can't be divided, for example by a querier of the previous version, it goes on.
  const request = { ...split.rows, tenant: ticket.tenant, parts: Math.min(partsMax, queriers.length) };
  const planned = runAction({ queriers: () => from(queriers, 1) }, divideTimes, request, {
    timeoutMs,
    ...(signal && { signal }),
  }).then(
    ([division]) => split.parts(division!.borders),
    () => [],
  );
  const parts = await Promise.race([planned, whole?.then(() => []) ?? planned]);
  if (parts.length < 2) return whole ?? ask(queriers, ticket);
  stopWhole.abort();
  try {
    // A querier gets the same part each time, so that its cache has the rows.
    const sorted = queriers.toSorted((a, b) => (a.location < b.location ? -1 : 1));
    const joined = await split.join(parts.map((part, i) => ask(from(sorted, i), part, stopParts.signal)));
    if (joined) return joined;
  } finally {
    stopParts.abort();
  }
  return ask(queriers, ticket);
}

/** All queriers, beginning with one of them. */
const from = (queriers: readonly Querier[], first: number): Querier[] => [
  ...queriers.slice(first),
  ...queriers.slice(0, first),
];
