import type { QueryOutcome } from '@signaldb/protocol';
import { flag, type QueryString } from '../http/params.ts';

/** With the parameter `explain=true`, the answer also says how long each stage of the query took. */
export function explainer(query: QueryString): (outcome: QueryOutcome) => object {
  const began = performance.now();
  if (!flag(query, 'explain')) return () => ({});
  return ({ stages = [] }) => ({ explain: { ms: Math.round((performance.now() - began) * 1000) / 1000, stages } });
}

/** What a query has read, as Tempo describes it. */
export const searchMetrics = ({ metrics }: QueryOutcome): object => ({
  inspectedTraces: metrics.inspectedTraces,
  inspectedBytes: String(metrics.inspectedBytes),
  inspectedSpans: String(metrics.inspectedSpans),
  totalBlocks: metrics.inspectedFiles,
  completedJobs: 1,
  totalJobs: 1,
  ...(metrics.matchedTraces !== undefined && { matchedTraces: metrics.matchedTraces }),
});
