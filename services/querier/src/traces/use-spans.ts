import type { QueryStage } from '@signaldb/protocol';
import { toGrpcError } from '@signaldb/query-kit/statuses';
import { allTime } from '@signaldb/query-kit/time';
import { type SpansOfTenant, TraceLimit } from '@signaldb/trace-engine';
import type { QuerierConfig } from '../config.ts';
import type { TableFile } from '../files/table-file.ts';
import type { QueryRun } from '../query/answers.ts';
import { scanTables } from '../row-groups/scan-tables.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';
import type { QueryContext } from './context.ts';
import { type ListOptions, listSpans } from './list-spans.ts';

/** The spans that a query can use. */
export interface SpansInUse extends SpansOfTenant {
  readonly table: TableSnapshot;
  /** For the spans of a trace that are examined together. If a trace exceeds it, the outcome says so. */
  readonly traceLimit: TraceLimit;
}

export interface UseSpansOptions extends ListOptions {
  readonly ticket: { readonly tenant: string };
}

/** Opens a tenant's spans for `work` and closes them afterwards. This includes rows in the writers' memory. */
export const useSpans = <T>(
  context: QueryContext,
  options: UseSpansOptions,
  run: QueryRun,
  work: (inUse: SpansInUse) => Promise<T>,
): Promise<T> => useSpansOf(context, [options.ticket.tenant], options, run, ([inUse]) => work(inUse!));

/** The same for several tenants. */
export async function useSpansOf<T>(
  context: QueryContext,
  tenants: readonly string[],
  options: ListOptions,
  run: QueryRun,
  work: (inUse: readonly SpansInUse[]) => Promise<T>,
): Promise<T> {
  const { config } = context;
  const { outcome } = run;
  const requests = tenants.map((tenant) => ({ tenant, tables: ['traces'], times: allTime, isLazy: true }));
  let began = performance.now();
  try {
    return await scanTables(context, requests, run, async (tables) => {
      try {
        const listed = await Promise.all(tables.map((own) => listSpans(context, own, options)));
        outcome.stages.add(
          listStage(
            listed.flatMap(({ files }) => files),
            performance.now() - began,
          ),
        );
        const opening = () => Promise.all(listed.map(({ open }) => open()));
        const inUse = (await outcome.stages.run('open', opening)).map((opened, i) => ({
          ...opened,
          table: tables[i]!.tables.get('traces')!,
          traceLimit: new TraceLimit({ spansMax: config.traceSpansMax, bytesMax: config.traceMemoryBytesMax }),
        }));
        const result = await work(inUse);
        for (const { traceLimit } of inUse)
          for (const [id, limit] of traceLimit.exceeded) outcome.addReason(tooLarge(id, limit, config));
        return result;
      } finally {
        // If a file was deleted in the meantime, the tables are listed again.
        began = performance.now();
      }
    });
  } catch (error) {
    throw toGrpcError(error);
  }
}

function tooLarge(
  traceId: string,
  limit: 'spans' | 'bytes',
  { traceSpansMax, traceMemoryBytesMax }: QuerierConfig,
): string {
  return limit === 'spans'
    ? `the trace ${traceId} has more than ${traceSpansMax} spans, the limit for queries that need whole traces (setting querier.traceSpansMax)`
    : `the spans of the trace ${traceId} take more than ${traceMemoryBytesMax} bytes, the limit for queries that need whole traces; use fewer attributes, or raise the setting querier.traceMemoryBytesMax`;
}

/** The stage in which a query has listed these files. */
export function listStage(files: readonly TableFile[], ms: number): QueryStage {
  const recentBatches = files.filter(({ source }) => source.kind === 'batch').length;
  return { stage: 'list', ms, files: files.length - recentBatches, rowGroups: 0, recentBatches, bytesRead: 0 };
}
