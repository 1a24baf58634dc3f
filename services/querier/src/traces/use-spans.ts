import type { QueryStage } from '@signaldb/protocol';
import { toGrpcError } from '@signaldb/query-kit/statuses';
import { allTime, nsPerMs, type TimeRange, widen } from '@signaldb/query-kit/time';
import { type SpanGroup, TooManyTracesError, TraceLimit, type TracePlaces } from '@signaldb/trace-engine';
import type { QuerierConfig } from '../config.ts';
import type { QueryRun } from '../query/answers.ts';
import { Outcome } from '../query/outcome.ts';
import type { OpenTables } from '../tables/table-reader.ts';
import type { QueryContext } from './context.ts';
import { longSpanTimes, withoutEndedFiles } from './long-spans.ts';

/** The spans that a query can use. */
export interface SpansInUse {
  /** All row groups and batches that may have spans of the requested times, or other spans of the same traces. */
  readonly groups: readonly SpanGroup[];
  readonly places: TracePlaces;
  /** For the spans of a trace that are examined together. If a trace exceeds it, the outcome says so. */
  readonly traceLimit: TraceLimit;
}

export interface UseSpansOptions {
  readonly ticket: { readonly tenant: string };
  readonly times: TimeRange;
  /** The top-level columns that the query reads. All if absent. */
  readonly columns?: readonly string[] | undefined;
  /** Only files and batches that may have spans of this trace. */
  readonly traceId?: string;
  /** Whether spans are needed that started long before the times and were still running. */
  readonly withLongSpans?: boolean;
}

/** Opens a tenant's spans for `work` and closes them afterwards. This includes rows in the writers' memory. */
export async function useSpans<T>(
  context: QueryContext,
  options: UseSpansOptions,
  run: QueryRun,
  work: (inUse: SpansInUse) => Promise<T>,
): Promise<T> {
  const { config, reader, spans } = context;
  const { times, columns, traceId } = options;
  const { tenant } = options.ticket;
  const { outcome, signal } = run;
  const places = spans.places(tenant);
  // The other spans of a found trace are looked up in all files, unless there are very many files or traces. A request
  // for one trace with a range of times gets only spans of this range.
  const isLimited = traceId !== undefined || spans.hasManyFiles(tenant) || places.wasTooSmall;
  const around = isLimited ? widen(times, BigInt(config.traceLookAroundMs) * nsPerMs) : allTime;
  const looksBack = options.withLongSpans === true && !places.wasTooSmall;
  const listed = looksBack ? longSpanTimes(around) : around;
  const isNarrowest = isLimited && !looksBack;
  let began = performance.now();
  const result = reader.use({ tenant, tables: ['traces'], times: listed, batches: true }, outcome, async (all) => {
    const open = looksBack ? withoutEndedFiles(all, around, times) : all;
    outcome.stages.add(listStage(open, performance.now() - began));
    try {
      const groups = await outcome.stages.run('open', () => spans.open(open, { tenant, columns, traceId, signal }));
      const traceLimit = new TraceLimit({ spansMax: config.traceSpansMax, bytesMax: config.traceMemoryBytesMax });
      const result = await work({ groups, places, traceLimit });
      for (const [id, limit] of traceLimit.exceeded) outcome.addReason(tooLarge(id, limit, config));
      return result;
    } catch (error) {
      // If a file was deleted in the meantime, the tables are listed again.
      began = performance.now();
      throw toGrpcError(error, { traceFilterBytesMax: 'querier.traceFilterBytesMax' });
    }
  });
  return result.catch((error: Error) => {
    if (isNarrowest || !places.wasTooSmall || !(error.cause instanceof TooManyTracesError)) throw error;
    return useSpans(context, options, run, work);
  });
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

function listStage({ tables }: OpenTables, ms: number): QueryStage {
  const files = tables.get('traces')?.files ?? [];
  const recentBatches = files.filter(({ source }) => source.kind === 'batch').length;
  return { stage: 'list', ms, files: files.length - recentBatches, rowGroups: 0, recentBatches, bytesRead: 0 };
}

/** Opens the spans of several tenants for `work` and closes them afterwards. */
export async function useSpansOf<T>(
  context: QueryContext,
  tenants: readonly string[],
  options: Omit<UseSpansOptions, 'ticket' | 'traceId'>,
  run: QueryRun,
  work: (inUse: readonly SpansInUse[]) => Promise<T>,
): Promise<T> {
  const useNext = async ([tenant, ...others]: readonly string[], opened: readonly SpansInUse[]): Promise<T> => {
    if (tenant === undefined) return work(opened);
    // Opening tables resets the outcome, so each tenant needs its own.
    const own = opened.length === 0 ? run : { ...run, outcome: new Outcome() };
    const result = await useSpans(context, { ...options, ticket: { tenant } }, own, (inUse) =>
      useNext(others, [...opened, inUse]),
    );
    if (own !== run) {
      for (const reason of own.outcome.reasons) run.outcome.addReason(reason);
      for (const stage of own.outcome.stages.done) run.outcome.stages.add(stage);
    }
    return result;
  };
  return useNext(tenants, []);
}
