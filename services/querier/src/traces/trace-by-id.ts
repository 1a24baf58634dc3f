import type { TicketOf } from '@signaldb/protocol';
import { toGrpcError } from '@signaldb/query-kit/statuses';
import { widen } from '@signaldb/query-kit/time';
import { readTrace } from '@signaldb/trace-engine';
import type { RecordBatch } from 'apache-arrow';
import type { QueryRun } from '../query/answers.ts';
import { scanTables } from '../row-groups/scan-tables.ts';
import { filesIn } from '../tables/lazy-files.ts';
import type { QueryContext } from './context.ts';
import { lookAroundOf } from './list-spans.ts';
import { longSpanTimes, withoutEndedFiles } from './long-spans.ts';
import { TraceIndex } from './trace-index.ts';
import { listStage } from './use-spans.ts';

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
  const around = widen(times, lookAroundOf(context));
  const request = { tenant: ticket.tenant, tables: ['traces'], times: longSpanTimes(around), isLazy: true };
  const began = performance.now();
  return scanTables(context, [request], run, async ([tables]) => {
    const index = new TraceIndex(context.sideFiles, tables!.tables.get('traces')!);
    const listed = await filesIn(await index.narrowTo([traceId], request.times), request.times);
    const files = withoutEndedFiles(listed, around, times);
    run.outcome.stages.add(listStage(files, performance.now() - began));
    const groups = await run.outcome.stages.run('open', () => context.spans.openTrace(tables!, files, traceId));
    run.outcome.addGroups(groups);
    const { bytesMax, spanIds, outlineAbove } = ticket;
    const { batches, isCut } = await readTrace({
      groups,
      traceId,
      bytesMax,
      spanIds,
      outlineAbove,
      signal: run.signal,
    });
    run.outcome.isCut = isCut;
    return batches;
  }).catch((error) => Promise.reject(toGrpcError(error)));
}
