// Searches with a limit, split by the times of their rows. Results are merged in the search's order, and a sub-query is
// awaited only if those before it have found too few rows.
import { logEntryRows, searchRows, type TicketOf } from '@signaldb/protocol';
import { parseSearch } from '@signaldb/traceql';
import { type Answer, joinOutcomes } from './answer.ts';
import type { Split } from './split.ts';

type LogEntryRow = ReturnType<typeof logEntryRows.parse>[number];
type SearchRow = ReturnType<typeof searchRows.parse>[number];

const byId = (a: SearchRow, b: SearchRow) => (a.traceId < b.traceId ? -1 : 1);

export function splitLogSearch(ticket: TicketOf<'log_search'>): Split | undefined {
  const { start, end, limit, direction, intervalNs } = ticket;
  if (intervalNs !== undefined) return undefined;
  return {
    rows: { signal: 'logs', start, end: end - 1n },
    subqueries: (boundaries) =>
      [...boundaries, end].map((to, i) => ({ ...ticket, start: boundaries[i - 1] ?? start, end: to })),
    async merge(results) {
      const taken: Answer[] = [];
      const rows: LogEntryRow[] = [];
      for (const pending of direction === 'backward' ? results.toReversed() : results) {
        if (rows.length >= limit) break;
        taken.push(await pending);
        for (const batch of taken.at(-1)!.batches) for (const row of logEntryRows.parse(batch)) rows.push(row);
      }
      return {
        batches: [logEntryRows.encode(rows.slice(0, limit))],
        outcome: joinOutcomes(taken.map(({ outcome }) => outcome)),
      };
    },
  };
}

/** Undefined if the search wants another order than newest first, or the total number of matches. */
export function splitTraceSearch(ticket: TicketOf<'search'>): Split | undefined {
  const { q, start, end, limit, part } = ticket;
  const query = q === undefined ? undefined : parseSearch(q);
  if (query && (query.order.by !== 'time' || query.order.ascending || query.wantsTotal)) return undefined;
  return {
    rows: { signal: 'traces', start: part?.start ?? start, end: part?.end ?? end },
    subqueries: (boundaries) =>
      [...boundaries, undefined].map((next, i) => ({
        ...ticket,
        part: { start: boundaries[i - 1] ?? part?.start, end: next === undefined ? part?.end : next - 1n },
      })),
    async merge(results) {
      const taken: Answer[] = [];
      // The rank of a trace is the time by which the queriers chose it.
      const found = new Map<string, { readonly row: SearchRow; readonly rank: bigint }>();
      for (const pending of results.toReversed()) {
        if (found.size >= limit) break;
        const result = await pending;
        const { ranks = {} } = result.outcome;
        taken.push(result);
        // A trace has its greatest rank in the newest sub-query that finds it.
        for (const row of result.batches.flatMap((batch) => searchRows.parse(batch)))
          if (!found.has(row.traceId)) found.set(row.traceId, { row, rank: BigInt(ranks[row.traceId]!) });
      }
      const best = [...found.values()].sort((a, b) => Number(b.rank - a.rank) || byId(a.row, b.row)).slice(0, limit);
      const rows = best.map(({ row }) => row).sort((a, b) => Number(b.startTime - a.startTime) || byId(a, b));
      const ranks = part && Object.fromEntries(best.map(({ row, rank }) => [row.traceId, String(rank)]));
      const outcome = { ...joinOutcomes(taken.map((result) => result.outcome)), ranks };
      return { batches: [searchRows.encode(rows)], outcome };
    },
  };
}
