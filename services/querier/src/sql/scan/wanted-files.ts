import type { RowRange } from '@signaldb/columns';
import { intersection, type TimeRange } from '@signaldb/query-kit/time';
import type { TableFile } from '../../files/table-file.ts';
import { filesIn } from '../../tables/lazy-files.ts';
import type { OpenTables } from '../../tables/table-reader.ts';
import type { TableSnapshot } from '../../tables/table-snapshot.ts';
import { filesOfTraces } from '../../traces/span-files.ts';
import { TraceIndex } from '../../traces/trace-index.ts';
import { filesOfLogs } from '../bounds/log-files.ts';
import { isTraceId, type RowBounds } from '../bounds/row-bounds.ts';
import type { TableView } from '../table-view.ts';

/** The part of a table that a statement reads. */
export interface WantedFiles extends Pick<TableView, 'counted'> {
  readonly files: readonly TableFile[];
  /** Rows with other times are left out. */
  readonly times: TimeRange;
  /** For some of the files, the rows that are needed. */
  readonly ranges?: ReadonlyMap<TableFile, readonly RowRange[]>;
}

/** The files that may have rows within the bounds, and the range of these rows' times. */
export async function wantedFiles(
  open: OpenTables,
  table: TableSnapshot,
  { times, traceIds, needs }: RowBounds,
): Promise<WantedFiles> {
  const isLookUp = table.name === 'traces' && traceIds?.every(isTraceId);
  const narrowed = isLookUp ? await new TraceIndex(open.files, table).narrowTo(traceIds!, times) : table;
  const files = await filesIn(narrowed, times);
  if (table.name === 'logs' && needs) return { ...(await filesOfLogs(open.files, files, needs)), times };
  if (!traceIds?.every(isTraceId) || !files.some((file) => file.hasTraceFilter)) return { files, times };
  const found = await filesOfTraces(open.files, files, traceIds);
  return { files: found.files, times: intersection(times, found.times) };
}
