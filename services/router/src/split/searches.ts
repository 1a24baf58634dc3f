// Searches, divided by the times of their rows. A part is awaited only if the parts before it have found too few.
import { logEntryRows, searchRows, type TicketOf } from '@signaldb/protocol';
import { parseSearch } from '@signaldb/traceql';
import { type Answer, joinOutcomes } from '../querier-pool.ts';
import type { Split } from './split.ts';

const rowsOf = ({ batches }: Answer): number => batches.reduce((sum, { numRows }) => sum + numRows, 0);

export function splitLogSearch(ticket: TicketOf<'log_search'>): Split | undefined {
  const { start, end, limit, direction, intervalNs } = ticket;
  if (intervalNs !== undefined) return undefined;
  return {
    rows: { signal: 'logs', start, end: end - 1n },
    parts: (borders) => [...borders, end].map((to, i) => ({ ...ticket, start: borders[i - 1] ?? start, end: to })),
    async join(answers) {
      const taken: Answer[] = [];
      for (const answer of direction === 'backward' ? answers.toReversed() : answers) {
        if (taken.reduce((sum, one) => sum + rowsOf(one), 0) >= limit) break;
        taken.push(await answer);
      }
      const rows = taken.flatMap(({ batches }) => batches.flatMap((batch) => logEntryRows.parse(batch)));
      return {
        batches: [logEntryRows.encode(rows.slice(0, limit))],
        outcome: joinOutcomes(taken.map(({ outcome }) => outcome)),
      };
    },
  };
}

/** Undefined if the search wants another order than newest first, or the total number of matches. */
export function splitTraceSearch(ticket: TicketOf<'search'>): Split | undefined {
  const { q, start, end, limit } = ticket;
  const query = q === undefined ? undefined : parseSearch(q);
  if (query && (query.order.by !== 'time' || query.order.ascending || query.wantsTotal)) return undefined;
  return {
    rows: { signal: 'traces', start, end },
    parts: (borders) =>
      [...borders, undefined].map((next, i) => ({
        ...ticket,
        part: { start: borders[i - 1], end: next === undefined ? next : next - 1n },
      })),
    async join(answers) {
      const taken: Answer[] = [];
      const found = new Map<
        string,
        { readonly row: ReturnType<typeof searchRows.parse>[number]; readonly rank: bigint }
      >();
      for (const pending of answers.toReversed()) {
        if (found.size >= limit) break;
        const answer = await pending;
        const { ranks } = answer.outcome;
        // A querier of the previous version ignores `part` and sends no ranks. Its answer is that of the whole search.
        if (ranks === undefined) return answer;
        taken.push(answer);
        // A trace has its greatest rank in the newest part that finds it.
        for (const row of answer.batches.flatMap((batch) => searchRows.parse(batch)))
          if (!found.has(row.traceId)) found.set(row.traceId, { row, rank: BigInt(ranks[row.traceId]!) });
      }
      const byId = (a: { traceId: string }, b: { traceId: string }) => (a.traceId < b.traceId ? -1 : 1);
      const rows = [...found.values()]
        .sort((a, b) => Number(b.rank - a.rank) || byId(a.row, b.row))
        .slice(0, limit)
        .map(({ row }) => row)
        .sort((a, b) => Number(b.startTime - a.startTime) || byId(a, b));
      return { batches: [searchRows.encode(rows)], outcome: joinOutcomes(taken.map(({ outcome }) => outcome)) };
    },
  };
}
