import { type TicketOf, tagValueRows } from '@signaldb/protocol';
import { fieldValues } from '@signaldb/trace-engine';
import { parseUnfinished } from '@signaldb/traceql';
import type { RecordBatch } from 'apache-arrow';
import type { QueryRun } from '../../query/answers.ts';
import type { QueryContext } from '../context.ts';
import { useSpans } from '../use-spans.ts';
import { fieldOfTag } from './tag.ts';

/**
 * Finds the values of a tag in the spans that match the complete conditions of a query. Returns the first `limit`
 * values in ascending order.
 */
export async function tagValues(
  context: QueryContext,
  ticket: TicketOf<'tag_values'>,
  run: QueryRun,
): Promise<RecordBatch> {
  const field = fieldOfTag(ticket.tag);
  if (field === undefined) return tagValueRows.encode([]);
  const condition = ticket.q === undefined ? undefined : parseUnfinished(ticket.q);
  const times = { min: ticket.start, max: ticket.end };
  return useSpans(context, { ticket, times, withLongSpans: true, opensOnDemand: true }, run, async (inUse) => {
    const limit = Math.min(ticket.limit, context.config.tagsLimitMax);
    const found = await fieldValues(field, {
      ...inUse,
      condition,
      times,
      limit,
      signal: run.signal,
      onPlanned: run.onPlanned,
    });
    run.outcome.addGroups(found.inspected);
    // The parts of a divided query are merged up to the same limit.
    run.outcome.isCut = limit < ticket.limit && found.values.length === limit;
    return tagValueRows.encode(found.values.map(({ type, text }) => ({ type, value: text })));
  });
}
