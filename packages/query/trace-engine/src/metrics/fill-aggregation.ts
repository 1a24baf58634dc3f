// Adds the spans of some steps to an aggregation: from summaries where these fit, and from row groups elsewhere.
import type { PartialResults } from '@signaldb/query-kit/partial-results';
import { type BoundedRange, earliest, latest, overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { isOfSpanAlone, type Metrics, planOf, stepOf, type TimeSteps } from '@signaldb/traceql';
import { pathsOfMetrics } from '../run/paths.ts';
import type { SpanGroup } from '../run/span-group.ts';
import type { SpanSummary } from '../run/summary-format.ts';
import type { TenantSpans } from '../run/tenant-spans.ts';
import { type FetchedBlock, findBlocks, visitBlocks } from '../summary/find-blocks.ts';
import { type SpanBlock, timesOf } from '../summary/read-summary.ts';
import type { Aggregation, AggregationOptions } from './aggregation.ts';
import { type CollectOptions, type Collector, collect, startsOfSteps } from './collect.ts';
import { ranksByDuration } from './exemplars.ts';
import { cachingCollector } from './partial-results.ts';
import { groupsEndingIn } from './span-ends.ts';
import { addRollUps, chooseRollUps } from './use-roll-ups.ts';
import {
  countsTraffic,
  groupsToScan,
  inIntervals,
  needsOfMetrics,
  selectInBlock,
  stepsBetween,
  type UsedBlock,
  useOfBlock,
  withFewerExemplars,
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

/** Each tenant with all its row groups that may have spans within the steps. */
export const scanOfAll = ({ tenants, steps }: Pick<FunctionOptions, 'tenants' | 'steps'>, countsAtEnd = false) =>
  tenants.map((tenant) => ({
    tenant,
    windows: () => (countsAtEnd ? groupsEndingIn(tenant, startsOfSteps(steps)) : tenant.groupsIn(startsOfSteps(steps))),
  }));

/** @param steps with these, the start times of a large group aren't read if it lies within one step */
export function needsOfScan(
  metrics: Metrics,
  exemplarsMax: number,
  steps?: TimeSteps,
): Pick<Collector, 'paths' | 'needsWholeTraces'> {
  const ofSmall = pathsOfMetrics(metrics, { hasExemplars: exemplarsMax > 0 });
  const ofLarge = pathsOfMetrics(metrics, { hasExemplars: false });
  const withDurations = [...ofLarge, 'duration_ns'];
  const inOneStep = pathsOfMetrics(metrics, { hasExemplars: false, hasSteps: false });
  function paths({ rows, times }: SpanGroup): readonly string[] {
    if (metrics.countsAtEnd) return withDurations;
    if (ranksByDuration(rows.rows)) return ofSmall;
    return steps && stepOf(steps, times.min) === stepOf(steps, times.max) ? inOneStep : ofLarge;
  }
  return { paths, needsWholeTraces: needsWholeTraces(metrics) };
}

/**
 * @param isExact for quantiles: 1 for the steps that must be scanned
 * @throws LostRollUpError
 */
export async function fill(
  aggregation: Aggregation,
  metrics: Metrics,
  limits: AggregationOptions,
  { tenants, steps, exemplarsMax, cache, signal }: FunctionOptions,
  isExact: Uint8Array | undefined,
): Promise<void> {
  const times = startsOfSteps(steps);
  const needs = needsOfMetrics(metrics);
  const condition = planOf(metrics.pipeline).found;
  const use = needs && { metrics, condition, needs, steps, hasExemplars: exemplarsMax > 0, isExact };
  const useOf = use && ((summary: SpanSummary, block: SpanBlock) => useOfBlock(summary, block, use));
  const scan = (tenant: TenantSpans, inspected: readonly SpanGroup[], adding: Pick<Collector, 'add' | 'cached'>) =>
    collect(
      metrics,
      { ...needsOfScan(metrics, exemplarsMax), ...adding },
      { tenants: [{ tenant, windows: () => [inspected] }], signal },
    );
  const inAllSteps = {
    ...needsOfScan(metrics, exemplarsMax, steps),
    ...cachingCollector(metrics, aggregation, limits, cache?.results),
  };
  if (metrics.countsAtEnd)
    return collect(metrics, inAllSteps, { tenants: scanOfAll({ tenants, steps }, true), signal });
  const scanBlocks = (tenant: TenantSpans, blocks: ReadonlyMap<SpanGroup, UsedBlock>, areScanned: boolean) =>
    scan(tenant, [...blocks.keys()], {
      add(spans, selected, origin) {
        const group = origin!.group!;
        aggregation.addSpans(spans, inIntervals(spans, selected, blocks.get(group)!, areScanned), group);
      },
    });
  // For each step, the files and blocks that are still to come. A step is complete with its last block.
  const partsLeft = new Uint32Array(steps.count);
  const count = ({ min = earliest, max = latest }: TimeRange, change: 1 | -1): void => {
    for (let { from, to } = stepsBetween(steps, { min, max }); from < to; from++) partsLeft[from]! += change;
  };
  const rollUps = use ? (await Promise.all(tenants.map((tenant) => chooseRollUps(tenant, use, signal)))).flat() : [];
  for (const part of tenants.flatMap(({ sources }) => sources)) if (overlaps(part.times, times)) count(part.times, 1);
  const isLast = (step: number): boolean => partsLeft[step] === 1;
  const complete = (added: BoundedRange): void => {
    for (let { from, to } = stepsBetween(steps, added); from < to; from++)
      if (--partsLeft[from]! === 0) aggregation.closeStep(from);
  };
  const addBlock = (own: UsedBlock, fetched: FetchedBlock): undefined => {
    aggregation.addSummarized(selectInBlock(own, fetched), isLast);
    complete(timesOf(own.block));
  };
  await addRollUps(aggregation, rollUps, { metrics, isLast, onAdded: (rollUp) => complete(rollUp.times), signal });
  const windowNs = (times.max - times.min) / BigInt(exemplarsMax || 1);
  for (const tenant of tenants) {
    for await (const files of tenant.windows(times)) {
      const { scanned, summarized } = await findBlocks(files, times, useOf);
      await scan(tenant, scanned, inAllSteps);
      await scanBlocks(tenant, await groupsToScan(summarized), true);
      for (const file of files) count(file.times, -1);
      for (const { block } of summarized.flatMap(({ blocks }) => blocks)) count(timesOf(block), 1);
      const read = countsTraffic(metrics) ? withFewerExemplars(summarized, windowNs) : summarized;
      if (use) await scanBlocks(tenant, await visitBlocks(read, use, addBlock, signal), false);
    }
  }
}
