import type { TicketOf } from '@signaldb/protocol';
import { readTrace } from '@signaldb/trace-engine';
import type { RecordBatch } from 'apache-arrow';
import type { QueryRun } from '../query/answers.ts';
import type { QueryContext } from './context.ts';
import { useSpans } from './use-spans.ts';

/**
 * Finds the spans of a trace, up to the limit in the ticket, and returns them as rows of `traces`, in the order of their
 * start. Columns without a value are left out.
 */
export function traceById(
  context: QueryContext,
  ticket: TicketOf<'trace'>,
  run: QueryRun,
): Promise<readonly RecordBatch[]> {
  const traceId = ticket.traceId.toLowerCase().padStart(32, '0');
  const times = { min: ticket.start, max: ticket.end };
  return useSpans(context, { ticket, times, traceId, withLongSpans: true }, run, async ({ groups }) => {
    run.outcome.addGroups(groups);
    const { batches, isCut } = await readTrace({ groups, traceId, bytesMax: ticket.bytesMax, signal: run.signal });
    run.outcome.isCut = isCut;
    return batches;
  });
}
