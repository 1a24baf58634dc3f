// Decides whether a metrics function gets the samples of a scan from a block of a summary, and prepares the block for it.
import { type Mask, maskOf, noRows, type TextValues, textOf } from '@signaldb/query-kit';
import { type BoundedRange, nsPerSecond } from '@signaldb/query-kit/time';
import type { Part } from '@signaldb/side-files/summary';
import { type Exemplar, type Metrics, type MetricsFunction, planOf, stepOf, type TimeSteps } from '@signaldb/traceql';
import type { SpanGroup } from '../run/span-group.ts';
import type { SpanSummary } from '../run/summary-format.ts';
import { partNames, type SetName } from '../run/summary-format.ts';
import type { Spans } from '../spans/spans.ts';
import { type BlockUse, type FoundBlocks, isIn } from '../summary/find-blocks.ts';
import {
  type Needs,
  needsOf,
  type PermittedBlock,
  type SpanBlock,
  selectGroups,
  setsFor,
  timesOf,
} from '../summary/read-summary.ts';
import { fitsSteps, type Runs, runsOf, scanned, stepsOfIntervals } from '../summary/runs.ts';
import { secondOf, secondsOfRows } from '../summary/seconds.ts';

/** The part with what a function needs to know of durations. */
const durationParts: Partial<Record<MetricsFunction, (set: SetName) => string>> = {
  quantile_over_time: partNames.sketch,
  histogram_over_time: partNames.sketch,
  sum_over_time: partNames.totals,
  avg_over_time: partNames.totals,
  max_over_time: partNames.totals,
};

/** Undefined if no summary serves a function. */
export function needsOfMetrics({ function: name, field, by, pipeline }: Metrics): Needs | undefined {
  const { isOfSpanAlone, found } = planOf(pipeline);
  const isDuration = field?.node === 'intrinsic' && field.intrinsic === 'span:duration';
  const isServed = field === undefined || (isDuration && name in durationParts);
  return isOfSpanAlone && isServed ? needsOf([found, ...by]) : undefined;
}

/** The steps in which the spans of a block or a row group may start. `to` is exclusive. */
export const stepsBetween = (steps: TimeSteps, { min, max }: BoundedRange) => ({
  from: Math.max(0, stepOf(steps, min)),
  to: Math.min(steps.count, stepOf(steps, max) + 1),
});

export interface MetricsUse extends BlockUse {
  readonly set: SetName;
  readonly seconds: number;
  /** See `stepsOfIntervals`. Those of exact steps are `scanned` too. */
  readonly stepOfInterval: Int32Array;
}

interface UseOptions {
  readonly metrics: Metrics;
  readonly needs: Needs;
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
  for (const set of setsFor(summary, block, needs)) {
    const durations = metrics.field && durationParts[metrics.function]!(set);
    if (durations && !(durations in block.parts)) continue;
    const lengths = block.info.sets[set]!.seconds.slice(0, durations ? 1 : undefined);
    const seconds =
      lengths.findLast((length) => fitsSteps(block, length, steps)) ?? (mayDivideCells ? lengths[0] : undefined);
    if (seconds === undefined) continue;
    const optional = [...(durations ? [durations] : []), ...(hasExemplars ? [partNames.exemplars] : [])];
    const parts = [partNames.groups(set), partNames.cells(set, seconds), ...optional];
    const stepOfInterval = stepsOfIntervals(block, seconds, steps);
    if (isExact)
      for (const [i, step] of stepOfInterval.entries()) if (step >= 0 && isExact[step]) stepOfInterval[i] = scanned;
    return { set, seconds, stepOfInterval, parts };
  }
  return undefined;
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
  readonly sketch: Part | undefined;
  readonly totals: Part | undefined;
  /** Visits some of the spans, with the row of their group. The value of an exemplar is its duration. */
  forEachExemplar(visit: (row: number, step: number, duration: number, create: () => Exemplar) => void): void;
}

export function selectInBlock(
  { block, policy, set, seconds, stepOfInterval }: UsedBlock,
  parts: ReadonlyMap<string, Part>,
  metrics: Metrics,
): SummarizedSpans {
  const { groups, selected } = selectGroups(
    { block, policy, set },
    parts.get(partNames.groups(set))!,
    planOf(metrics.pipeline).found,
  );
  const sketch = parts.get(partNames.sketch(set));
  const runs = runsOf(parts.get(partNames.cells(set, seconds))!, sketch, selected, stepOfInterval);
  const used = noRows(groups.rows);
  for (let run = 0; run < runs.rows.length; run++) used[runs.rows[run]!] = 1;
  return {
    groups,
    used,
    runs,
    sketch,
    totals: parts.get(partNames.totals(set)),
    forEachExemplar(visit) {
      const part = parts.get(partNames.exemplars);
      if (part === undefined) return;
      const [rows, starts, durations] = [part.numbers(set), part.numbers('starts'), part.numbers('durations')];
      const create = (i: number): Exemplar => {
        const { values, codes } = part.column('ids')!;
        const [traceId, spanId] = textOf(values as TextValues, codes[i]!).split(' ') as [string, string];
        const startNs = BigInt(block.info.base) * nsPerSecond + BigInt(starts[i]!);
        return { traceId, spanId, startNs, value: durations[i]! };
      };
      const lengthNs = seconds * 1e9;
      for (let i = 0; i < rows.length; i++) {
        if (used[rows[i]!] === 0) continue;
        const whole = Math.floor(starts[i]! / lengthNs);
        const step = stepOfInterval[whole * lengthNs < starts[i]! ? whole + 1 : whole]!;
        if (step >= 0) visit(rows[i]!, step, durations[i]!, () => create(i));
      }
    },
  };
}
