// Decides whether a metrics function gets the samples of a scan from a block of a summary, and prepares the block for it.
import { type Mask, maskOf, noRows } from '@signaldb/query-kit';
import { type BoundedRange, latest, nsPerSecond } from '@signaldb/query-kit/time';
import {
  type Exemplar,
  fieldsOf,
  labelOf,
  type Metrics,
  type MetricsFunction,
  planOf,
  stepOf,
  type TimeSteps,
} from '@signaldb/traceql';
import type { SpanGroup } from '../run/span-group.ts';
import { type Measure, partNames, type SpanSummary } from '../run/summary-format.ts';
import type { Spans } from '../spans/spans.ts';
import {
  type BlockUse,
  type FetchedBlock,
  type FoundBlocks,
  isIn,
  type PermittedBlock,
} from '../summary/find-blocks.ts';
import { type GroupQuery, type Needs, needsOf, type SpanBlock, setsFor, timesOf } from '../summary/read-summary.ts';
import { fitsSteps, type Page, type Runs, runsOf, scanned, stepsOfIntervals } from '../summary/runs.ts';
import { intervalAt, secondOf, secondsOfRows } from '../summary/seconds.ts';
import { type PageNames, pagesOf, partsOf, type SetTable, tablesOf } from '../summary/tables.ts';

/** The tables that have what a function needs, the smaller ones first. */
export const measuresOf: Readonly<Record<MetricsFunction, readonly Measure[]>> = {
  rate: ['counts'],
  count_over_time: ['counts'],
  quantile_over_time: ['sketch'],
  histogram_over_time: ['powers', 'sketch'],
  sum_over_time: ['totals'],
  avg_over_time: ['totals'],
  max_over_time: ['totals'],
  min_over_time: [],
};

/** Undefined if no summary serves a function. */
export function needsOfMetrics({ function: name, field, by, pipeline, countsAtEnd }: Metrics): Needs | undefined {
  const { isOfSpanAlone, found } = planOf(pipeline);
  const isDuration = field?.node === 'intrinsic' && field.intrinsic === 'span:duration';
  const isServed = field === undefined || (isDuration && measuresOf[name].length > 0);
  return isOfSpanAlone && isServed && !countsAtEnd ? needsOf([found, ...by]) : undefined;
}

/** The steps in which the spans of a block or a row group may start. `to` is exclusive. */
export const stepsBetween = (steps: TimeSteps, { min, max }: BoundedRange) => ({
  from: Math.max(0, stepOf(steps, min)),
  to: Math.min(steps.count, stepOf(steps, max) + 1),
});

/** A table, and how its intervals relate to the steps of a query. */
export interface SteppedTable extends SetTable {
  /** See `stepsOfIntervals`. Those of exact steps are `scanned` too. */
  readonly stepOfInterval: Int32Array;
  /** The time from which the starts of exemplars count, and the interval of such a start. */
  readonly baseNs: bigint;
  intervalAt(ns: number): number;
}

export type MetricsUse = BlockUse & SteppedTable;

/** What a metrics function asks of summaries. */
export interface UseOptions extends GroupQuery {
  readonly metrics: Metrics;
  readonly steps: TimeSteps;
  readonly hasExemplars: boolean;
  /** For quantiles: the steps that need exact durations, which a sketch doesn't have. */
  readonly isExact: Uint8Array | undefined;
}

/** Chooses the set with the fewest groups, and the longest intervals. Undefined if none will do. */
export function useOfBlock(summary: SpanSummary, block: SpanBlock, options: UseOptions): MetricsUse | undefined {
  const { metrics, needs, steps, hasExemplars, isExact } = options;
  const { from, to } = stepsBetween(steps, timesOf(block));
  if (isExact?.subarray(from, to).includes(0) === false) return undefined;
  // If a step ends inside one of the summary's intervals, that interval's row groups have to be scanned.
  // The summary is still worth using if there are at most half as many step ends as row groups.
  const { min, max } = timesOf(block);
  const stepEnds = Math.min(steps.count, stepOf(steps, max)) - Math.max(-1, stepOf(steps, min));
  const mayDivideCells = 2 * stepEnds <= block.rowGroups;
  const tables = tablesOf(block, setsFor(summary, block, needs), measuresOf[metrics.function]);
  const table =
    tables.find(({ seconds }) => fitsSteps(block, seconds, steps)) ??
    (mayDivideCells ? tables.sort((a, b) => a.seconds - b.seconds)[0] : undefined);
  if (table === undefined) return undefined;
  const stepOfInterval = stepsOfIntervals(block, table.seconds, steps);
  if (isExact)
    for (const [i, step] of stepOfInterval.entries()) if (step >= 0 && isExact[step]) stepOfInterval[i] = scanned;
  return {
    ...table,
    stepOfInterval,
    baseNs: BigInt(block.info.base) * nsPerSecond,
    intervalAt: (ns) => intervalAt(ns, table.seconds),
    parts: firstPartsOf(table, hasExemplars),
    laterParts: (selected) => partsOf(pagesOf(table, selected)),
  };
}

/** The parts that a query can fetch before it has selected groups. */
export const firstPartsOf = (table: SetTable, hasExemplars: boolean): string[] => [
  ...(table.pages.length === 1 ? partsOf(pagesOf(table)) : []),
  ...(hasExemplars ? [partNames.exemplars] : []),
];

/** The exemplars of a smaller file are cheap to read. */
const largeFileRowsMin = 250_000;
const filesPerExemplar = 4n;

/** Whether a function counts ordinary spans. Failures come in bursts, and their exemplars are the ones that people open. */
export function countsTraffic(metrics: Metrics): boolean {
  const fields = [...fieldsOf(planOf(metrics.pipeline).found), ...metrics.by];
  return metrics.field === undefined && !fields.some((field) => /status|error|event/.test(labelOf(field)));
}

/**
 * Any span can be the exemplar of such a count, and exemplars are the largest part that a count reads. So only a few large files
 * supply them for each window of time, beginning with the newest.
 */
export function withFewerExemplars<Use extends BlockUse>(
  oldestFirst: readonly FoundBlocks<Use>[],
  windowNs: bigint,
): FoundBlocks<Use>[] {
  let nextNs = latest;
  const thinned = oldestFirst.toReversed().map((found) => {
    const { rows, times } = found.file;
    if (rows < largeFileRowsMin || times.min === undefined) return found;
    if (times.min <= nextNs) {
      nextNs = times.min - windowNs / filesPerExemplar;
      return found;
    }
    const isKept = (name: string): boolean => name !== partNames.exemplars;
    return { ...found, blocks: found.blocks.map((block) => ({ ...block, parts: block.parts.filter(isKept) })) };
  });
  return thinned.reverse();
}

export type UsedBlock = MetricsUse & PermittedBlock;

/** The row groups of summarized blocks that may have spans in `scanned` intervals, each with its block. */
export async function groupsToScan(found: readonly FoundBlocks<MetricsUse>[]): Promise<Map<SpanGroup, UsedBlock>> {
  const hasScanned = ({ block, seconds, stepOfInterval }: UsedBlock, { min, max }: BoundedRange): boolean => {
    const intervalOf = (ns: bigint) => Math.ceil((Number(secondOf(ns)) - block.info.base) / seconds);
    return stepOfInterval.subarray(Math.max(0, intervalOf(min)), intervalOf(max) + 1).includes(scanned);
  };
  const entries = found.map(async ({ file, blocks: all }) => {
    const blocks = all.filter(({ stepOfInterval }) => stepOfInterval.includes(scanned));
    return (blocks.length === 0 ? [] : await file.groups()).flatMap((group) => {
      const used = blocks.find(({ block }) => isIn([block], group));
      return used && hasScanned(used, group.times) ? [[group, used] as const] : [];
    });
  });
  return new Map((await Promise.all(entries)).flat());
}

/** The selected spans of a block's row group that are in its `scanned` intervals, or those in the others. */
export function inIntervals(spans: Spans, selected: Mask, used: UsedBlock, areScanned: boolean): Mask {
  const { block, seconds, stepOfInterval } = used;
  const starts = secondsOfRows(spans, block.info.base);
  return maskOf(spans.rows, (row) =>
    (stepOfInterval[Math.ceil(starts[row]! / seconds)] === scanned) === areScanned ? selected[row]! : 0,
  );
}

/** The selected spans of a block, within the steps. */
export interface SummarizedSpans {
  /** A row for each group of the summary, and those of them that have runs. */
  readonly groups: Spans;
  readonly used: Mask;
  readonly runs: Runs;
  readonly measure: Measure;
  readonly pages: readonly Page[];
  /** Visits some of the spans, with the row of their group. The value of an exemplar is its duration. */
  forEachExemplar(visit: (row: number, step: number, duration: number, create: () => Exemplar) => void): void;
}

/** The selected spans in some pages of a table. They are valid until the next call. */
export function selectInBlock(
  table: SteppedTable,
  { groups, selected, parts }: FetchedBlock,
  names: readonly PageNames[] = pagesOf(table, selected),
): SummarizedSpans {
  const { set, measure, stepOfInterval } = table;
  const pages = names.map((page) => ({
    ...page,
    cells: parts.get(page.cells)!,
    durations: parts.get(page.durations)!,
  }));
  const runs = runsOf(pages, measure, selected, stepOfInterval);
  const used = noRows(groups.rows);
  for (let run = 0; run < runs.rows.length; run++) used[runs.rows[run]!] = 1;
  return {
    groups,
    used,
    runs,
    measure,
    pages,
    forEachExemplar(visit) {
      const part = parts.get(partNames.exemplars);
      if (part === undefined) return;
      const [rows, starts, durations] = [part.numbers(set), part.numbers('starts'), part.numbers('durations')];
      const create = (i: number): Exemplar => {
        const [traceId, spanId] = part.strings('ids')[part.numbers('ids')[i]!]!.split(' ') as [string, string];
        const startNs = table.baseNs + BigInt(starts[i]!);
        return { traceId, spanId, startNs, value: durations[i]! };
      };
      for (let i = 0; i < rows.length; i++) {
        if (used[rows[i]!] === 0) continue;
        const step = stepOfInterval[table.intervalAt(starts[i]!)]!;
        if (step >= 0) visit(rows[i]!, step, durations[i]!, () => create(i));
      }
    },
  };
}
