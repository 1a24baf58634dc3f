import { type SpanSetJson, searchRows, type TicketOf } from '@signaldb/protocol';
import { nsPerMs } from '@signaldb/query-kit/time';
import {
  columnsOfSearch,
  type FoundSpanset,
  type FoundTrace,
  searchTraces as search,
  withDistantParents,
} from '@signaldb/trace-engine';
import type { RecordBatch } from 'apache-arrow';
import type { QueryRun } from '../query/answers.ts';
import { tenantsOf } from '../row-groups/scan-tables.ts';
import type { QueryContext } from './context.ts';
import { joinTenants } from './join-tenants.ts';
import { searchOf, traceIdsOf } from './search-query.ts';
import { useSpansOf } from './use-spans.ts';

/** Runs a search. The result and its order depend only on the rows. */
export async function searchTraces(
  context: QueryContext,
  ticket: TicketOf<'search'>,
  run: QueryRun,
): Promise<RecordBatch> {
  const query = searchOf(ticket);
  const times = { min: ticket.start, max: ticket.end };
  const part = ticket.part && { min: ticket.part.start, max: ticket.part.end };
  const wanted = { times, columns: columnsOfSearch(query), traceIds: traceIdsOf(query.plan.found) };
  return useSpansOf(context, tenantsOf(ticket), wanted, run, async (tenants) => {
    const [limit, spansMax] = [Math.min(ticket.limit, context.config.searchLimitMax), ticket.spss];
    const { signal, outcome } = run;
    const inStage = <T>(stage: string, work: () => Promise<T>) => outcome.stages.run(stage, work);
    const hidesSpans = run.restrictions !== undefined;
    const options = { query, times, part, limit, spansMax, signal, inStage, hidesSpans };
    const found = await withDistantParents(joinTenants(tenants), (spans) => search({ ...spans, ...options }), signal);
    const { traces, ranks, inspected, total } = found.result;
    run.outcome.lacksParents = found.lacksParents;
    if (part) run.outcome.ranks = Object.fromEntries([...ranks].map(([id, rank]) => [id, String(rank)]));
    run.outcome.inspectedTraces += traces.length;
    run.outcome.matchedTraces = total;
    run.outcome.addGroups(inspected);
    // The result of a search by tags has no spansets.
    return toBatch(traces, { withSpansets: ticket.q !== undefined });
  });
}

function toBatch(traces: readonly FoundTrace[], { withSpansets }: { readonly withSpansets: boolean }): RecordBatch {
  return searchRows.encode(
    traces.map((trace) => ({
      traceId: trace.traceId,
      rootServiceName: trace.rootServiceName,
      rootTraceName: nameOf(trace),
      startTime: trace.startTime,
      durationMs: trace.durationNs / nsPerMs,
      spanSets: withSpansets ? trace.spansets.map(spansetJson) : undefined,
      serviceStats: trace.services,
    })),
  );
}

/** The name of a trace's root. It also says if only a part of the trace was read, since people see no other part of Tempo's answer. */
function nameOf({ rootName, isCut, services }: FoundTrace): string | undefined {
  if (!isCut) return rootName;
  const spans = Object.values(services).reduce((sum, { spanCount }) => sum + spanCount, 0);
  return `<only the first ${spans} spans were read> ${rootName ?? ''}`.trim();
}

/** A spanset in Tempo's JSON. */
function spansetJson({ spans, matched, attributes }: FoundSpanset): SpanSetJson {
  return {
    spans: spans.map(({ spanId, name, startTime, durationNs, attributes: own }) => ({
      spanID: spanId,
      ...(name !== undefined && { name }),
      startTimeUnixNano: String(BigInt.asUintN(64, startTime)),
      durationNanos: String(durationNs),
      attributes: own,
    })),
    matched,
    ...(attributes.length > 0 && { attributes }),
  };
}
