import type { SearchQuery } from '../../check.ts';
import { compareText } from '../../values/values.ts';
import { runPipeline, type Spanset, spansOf } from './pipeline.ts';
import type { PlainTrace } from './plain-trace.ts';
import { serviceOf, TraceFacts } from './trace-facts.ts';

/** A trace in the result of a search. Everything except `spansets` refers to the whole trace. */
export interface FoundTrace {
  readonly traceId: string;
  readonly rootName: string | undefined;
  readonly rootService: string | undefined;
  readonly startNs: bigint;
  readonly durationNs: bigint;
  readonly services: ReadonlyMap<string, { readonly spans: number; readonly errors: number }>;
  readonly spansets: readonly Spanset[];
}

/** The options of a search. */
export interface SearchOptions {
  readonly limit?: number;
  /** Limits the result to traces that overlap these times, inclusive. All of their spans can match. */
  readonly within?: { readonly from: bigint; readonly to: bigint };
}

/**
 * Evaluates a search. It selects the `limit` traces with the newest matching spans, and returns them by their start,
 * newest first. With
 * `order="duration"`, it selects the longest traces and returns them by duration. Equal ones are ordered by id.
 * Spans that start after `within` count as older than all others, so that they don't displace those within it.
 */
export function evaluateSearch(
  { pipeline, order }: SearchQuery,
  traces: readonly PlainTrace[],
  { limit, within }: SearchOptions = {},
): readonly FoundTrace[] {
  const direction = order.ascending ? 1 : -1;
  const found = traces.flatMap((trace) => {
    const facts = new TraceFacts(trace);
    if (within && (facts.startNs > within.to || facts.startNs + facts.durationNs < within.from)) return [];
    const spansets = runPipeline(facts, pipeline, trace.spans);
    if (spansets.length === 0) return [];
    const starts = spansOf(spansets).map(({ startNs }) =>
      within && startNs > within.to && !order.ascending ? startNs - 2n ** 65n : startNs,
    );
    const first = starts.reduce((a, b) => (a < b === order.ascending ? a : b));
    return [{ trace: describe(facts, spansets), rank: order.by === 'time' ? first : facts.durationNs }];
  });
  const byRank = found.toSorted(
    (a, b) => compare(a.rank, b.rank) * direction || compareText(a.trace.traceId, b.trace.traceId),
  );
  const rankOf = (trace: FoundTrace) => (order.by === 'time' ? trace.startNs : trace.durationNs);
  return byRank
    .slice(0, limit)
    .map(({ trace }) => trace)
    .toSorted((a, b) => compare(rankOf(a), rankOf(b)) * direction || compareText(a.traceId, b.traceId));
}

const compare = (a: bigint, b: bigint): number => (a < b ? -1 : a > b ? 1 : 0);

function describe(facts: TraceFacts, spansets: readonly Spanset[]): FoundTrace {
  const { root, trace, startNs, durationNs } = facts;
  const services = Map.groupBy(trace.spans, (span) => serviceOf(span) ?? '');
  return {
    traceId: trace.traceId,
    rootName: root?.name,
    rootService: root && serviceOf(root),
    startNs,
    durationNs,
    services: new Map(
      [...services].map(([name, spans]) => [
        name,
        { spans: spans.length, errors: spans.filter(({ status }) => status === 2).length },
      ]),
    ),
    spansets,
  };
}
