import type { QueryStage } from '@signaldb/protocol';
import { toGrpcError } from '@signaldb/query-kit/statuses';
import { allTime, nsPerMs, type TimeRange, widen } from '@signaldb/query-kit/time';
import { type ListedSpans, TooManyTracesError, TraceLimit } from '@signaldb/trace-engine';
import type { QuerierConfig } from '../config.ts';
import type { TableFile } from '../files/table-file.ts';
import type { QueryRun } from '../query/answers.ts';
import { scanTables } from '../row-groups/scan-tables.ts';
import type { QueryContext } from './context.ts';
import { longSpanTimes, withoutEndedFiles } from './long-spans.ts';
import type { OpenSpansOptions } from './span-groups.ts';

/** The spans that a query can use. */
export interface SpansInUse extends ListedSpans {
  /** For the spans of a trace that are examined together. If a trace exceeds it, the outcome says so. */
  readonly traceLimit: TraceLimit;
}

export interface UseSpansOptions extends OpenSpansOptions {
  readonly ticket: { readonly tenant: string };
  readonly times: TimeRange;
  /** Whether spans are needed that started long before the times and were still running. */
  readonly withLongSpans?: boolean;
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
  options: Omit<UseSpansOptions, 'ticket'>,
  run: QueryRun,
  work: (inUse: readonly SpansInUse[]) => Promise<T>,
): Promise<T> {
  const { config, spans } = context;
  const { outcome } = run;
  const plans = tenants.map((tenant) => planOf(context, tenant, options));
  let began = performance.now();
  try {
    return await scanTables(context, plans, run, async (listed) => {
      const files = listed.map(({ tables }, i) => plans[i]!.narrow(tables.get('traces')!.files));
      outcome.stages.add(listStage(files.flat(), performance.now() - began));
      try {
        const opening = () => Promise.all(listed.map((tables, i) => spans.open(tables, files[i]!, options)));
        const inUse = (await outcome.stages.run('open', opening)).map((opened, i) => ({
          ...opened,
          places: plans[i]!.places,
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
    const canNarrow = plans.some(({ isNarrowest, places }) => !isNarrowest && places.wasTooSmall);
    if (canNarrow && error instanceof TooManyTracesError) return useSpansOf(context, tenants, options, run, work);
    throw toGrpcError(error, { traceFilterBytesMax: 'querier.traceFilterBytesMax' });
  }
}

/** Which of a tenant's files a query lists, and which of these it opens. */
function planOf(
  { config, spans }: QueryContext,
  tenant: string,
  { times, traceId, withLongSpans = false }: Omit<UseSpansOptions, 'ticket'>,
) {
  const places = spans.places(tenant);
  // The other spans of a found trace are looked up in all files, unless there are very many files or traces. A request
  // for one trace with a range of times gets only spans of this range.
  const isLimited = traceId !== undefined || spans.hasManyFiles(tenant) || places.wasTooSmall;
  const around = isLimited ? widen(times, BigInt(config.traceLookAroundMs) * nsPerMs) : allTime;
  const looksBack = withLongSpans && !places.wasTooSmall;
  return {
    tenant,
    tables: ['traces'],
    times: looksBack ? longSpanTimes(around) : around,
    narrow: (files: readonly TableFile[]) => (looksBack ? withoutEndedFiles(files, around, times) : files),
    places,
    isNarrowest: isLimited && !looksBack,
  };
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

function listStage(files: readonly TableFile[], ms: number): QueryStage {
  const recentBatches = files.filter(({ source }) => source.kind === 'batch').length;
  return { stage: 'list', ms, files: files.length - recentBatches, rowGroups: 0, recentBatches, bytesRead: 0 };
}
