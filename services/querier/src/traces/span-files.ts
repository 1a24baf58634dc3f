import { hull, type TimeRange } from '@signaldb/query-kit/time';
import { traceFilterKind } from '@signaldb/side-files/trace-index';
import type { OpenFiles } from '../files/file-access.ts';
import type { TableFile } from '../files/table-file.ts';

/** Files that may have spans of some traces, and the range of the spans' start times. */
export interface SpanFiles {
  readonly files: readonly TableFile[];
  readonly times: TimeRange;
}

/**
 * The files that may have spans of any of the traces, according to the trace-id filters. A file without a filter may
 * have spans of any trace.
 */
export async function filesOfTraces(
  open: OpenFiles,
  files: readonly TableFile[],
  traceIds: readonly string[],
): Promise<SpanFiles> {
  const found = await Promise.all(files.map(async (file) => ({ file, times: await timesIn(open, file, traceIds) })));
  const holding = found.filter((entry): entry is { file: TableFile; times: TimeRange } => entry.times !== undefined);
  const [first, ...rest] = holding.map(({ times }) => times);
  return { files: holding.map(({ file }) => file), times: rest.reduce(hull, first ?? {}) };
}

/** When the spans of the traces start in a file. Undefined if it has none of them. */
async function timesIn(open: OpenFiles, file: TableFile, traceIds: readonly string[]): Promise<TimeRange | undefined> {
  const filter = file.hasTraceFilter ? await open.sideFile(file, traceFilterKind) : undefined;
  if (filter === undefined) return file.times;
  let times: TimeRange | undefined;
  for (const traceId of traceIds) {
    for (const { minTime: min, maxTime: max } of filter.lookup(traceId))
      times = times === undefined ? { min, max } : hull(times, { min, max });
  }
  return times;
}
