// Adds the spans of some steps to an aggregation: from summaries where these fit, and from row groups elsewhere.
import type { PartialResults } from '@signaldb/query-kit/partial-results';
import { overlaps } from '@signaldb/query-kit/time';
import { isOfSpanAlone, type Metrics, type TimeSteps } from '@signaldb/traceql';
import { pathsOfMetrics } from '../run/paths.ts';
import type { SpanGroup } from '../run/span-group.ts';
import type { SpanSummary } from '../run/summary-format.ts';
import type { TenantSpans } from '../run/tenant-spans.ts';
import { findBlocks, visitBlocks } from '../summary/find-blocks.ts';
import { type SpanBlock, timesOf } from '../summary/read-summary.ts';
import type { Aggregation, AggregationOptions } from './aggregation.ts';
import { type CollectOptions, type Collector, collect, startsOfSteps } from './collect.ts';
import { cachingCollector } from './partial-results.ts';
import {
  groupsToScan,
  inIntervals,
  needsOfMetrics,
  selectInBlock,
  stepsBetween,
  type UsedBlock,
  useOfBlock,
} from './use-summaries.ts';

export interface FunctionOptions extends Omit<CollectOptions, 'tenants'> {
  readonly tenants: readonly TenantSpans[];
  readonly steps: TimeSteps;
  readonly seriesMax: number;
  readonly exemplarsMax: number;
  /** Called if groups are left out. */
  readonly onCut: () => void;
  /** Default: nothing is kept for later queries. `scope` tells apart the tenants that share the cache. */
  readonly cache?: { readonly results: PartialResults; readonly scope: string } | undefined;
}

export const needsWholeTraces = ({ field, by }: Metrics): boolean => ![field, ...by].every(isOfSpanAlone);

export function needsOfScan(metrics: Metrics, exemplarsMax: number): Pick<Collector, 'paths' | 'needsWholeTraces'> {
  const paths = pathsOfMetrics(metrics, exemplarsMax > 0);
  return { paths: () => paths, needsWholeTraces: needsWholeTraces(metrics) };
}

/** @param isExact for quantiles: 1 for the steps that must be scanned */
export async function fill(
  aggregation: Aggregation,
  metrics: Metrics,
  limits: AggregationOptions,
  { tenants, steps, exemplarsMax, cache, signal, onPlanned }: FunctionOptions,
  isExact: Uint8Array | undefined,
): Promise<void> {
  const times = startsOfSteps(steps);
  const needs = needsOfMetrics(metrics);
  const use = needs && { metrics, needs, steps, hasExemplars: exemplarsMax > 0, isExact };
  const useOf = use && ((summary: SpanSummary, block: SpanBlock) => useOfBlock(summary, block, use));
  const found = await Promise.all(tenants.map(({ files }) => findBlocks(files, times, useOf)));
  const scan = (tenant: TenantSpans, inspected: readonly SpanGroup[], adding: Pick<Collector, 'add' | 'cached'>) =>
    collect(
      metrics,
      { ...needsOfScan(metrics, exemplarsMax), ...adding },
      { tenants: [{ ...tenant, inspected }], signal, onPlanned },
    );
  const inAllSteps = cachingCollector(metrics, aggregation, limits, cache?.results);
  const scanBlocks = (tenant: TenantSpans, blocks: ReadonlyMap<SpanGroup, UsedBlock>, areScanned: boolean) =>
    scan(tenant, [...blocks.keys()], {
      add(spans, selected, origin) {
        const group = origin!.group!;
        aggregation.addSpans(spans, inIntervals(spans, selected, blocks.get(group)!, areScanned), group);
      },
    });
  for (const [i, tenant] of tenants.entries()) {
    const { scanned, summarized } = found[i]!;
    await scan(tenant, [...tenant.groups.filter((group) => overlaps(group.times, times)), ...scanned], inAllSteps);
    await scanBlocks(tenant, await groupsToScan(summarized), true);
  }

  // Summaries come last, so that a step is complete with its last block.
  const blocksLeft = new Uint32Array(steps.count);
  for (const { block } of found.flatMap(({ summarized }) => summarized.flatMap(({ blocks }) => blocks)))
    for (let { from, to } = stepsBetween(steps, timesOf(block)); from < to; from++) blocksLeft[from]!++;
  for (const [i, tenant] of tenants.entries()) {
    const damaged = await visitBlocks(
      found[i]!.summarized,
      (own, parts) => {
        const spans = selectInBlock(own, parts, metrics);
        aggregation.addSummarized(spans, (step) => blocksLeft[step] === 1);
        for (let { from, to } = stepsBetween(steps, timesOf(own.block)); from < to; from++)
          if (--blocksLeft[from]! === 0) aggregation.closeStep(from);
      },
      signal,
    );
    await scanBlocks(tenant, damaged, false);
  }
}
