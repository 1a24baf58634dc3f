import { type Compare, type Metrics, planOf } from '@signaldb/traceql';
import { PipelineRun, type Visits } from '../run/pipeline-run.ts';
import type { SpanGroup } from '../run/span-group.ts';
import type { TraceLimit } from '../run/trace-limit.ts';
import type { PlacesInUse } from '../run/trace-places.ts';
import type { Collector } from './collector.ts';

export interface CollectedTenant {
  /** The groups whose spans are collected. */
  readonly inspected: readonly SpanGroup[];
  readonly places: () => Promise<PlacesInUse>;
  readonly traceLimit: TraceLimit | undefined;
}

/** Gives a collector the spans that a function's pipeline selects. */
export async function collect(
  node: Metrics | Compare,
  collector: Collector,
  { tenants, signal }: { readonly tenants: readonly CollectedTenant[]; readonly signal?: AbortSignal | undefined },
  replace = async (groups: readonly SpanGroup[]): Promise<readonly SpanGroup[]> => groups,
): Promise<void> {
  for (const { inspected, places, traceLimit } of tenants) {
    const run = new PipelineRun({
      pipeline: node.pipeline,
      plan: planOf(node.pipeline),
      paths: collector.paths,
      wantsWholeTraces: collector.needsWholeTraces,
      places,
      limit: traceLimit,
      signal,
    });
    const groups = await replace(inspected);
    for await (const { spans, mask, selection } of run.findIn(groups, visitsOf(collector, run.selection)))
      await collector.add(spans, mask, selection);
  }
}

/** Groups whose results are kept needn't be read. */
function visitsOf(collector: Collector, selection: string | undefined): Visits {
  if (selection === undefined || collector.addKept === undefined) return {};
  return {
    begin: (group) => (collector.addKept!(group, selection) ? 'skip' : 'read'),
    isNeeded: (group) => !collector.hasKept?.(group, selection),
  };
}
