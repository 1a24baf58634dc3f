// Decides whether a metrics function gets the samples of a scan from a block of a summary, and prepares the block for it.
import { type Mask, noRows, type TextValues, textOf } from '@signaldb/query-kit';
import { type BoundedRange, nsPerSecond } from '@signaldb/query-kit/time';
import type { Part } from '@signaldb/side-files/summary';
import { type Exemplar, type Metrics, type MetricsFunction, planOf, stepOf, type TimeSteps } from '@signaldb/traceql';
import { selectSpans } from '../filter/select-spans.ts';
import type { SpanGroup } from '../run/span-group.ts';
import type { SpanSummary } from '../run/summary-format.ts';
import { partNames, type SetName } from '../run/summary-format.ts';
import type { Spans } from '../spans/spans.ts';
import { type BlockUse, type FoundBlocks, isIn } from '../summary/find-blocks.ts';
import { type Needs, needsOf, type SpanBlock, setsFor, spansOfGroups, timesOf } from '../summary/read-summary.ts';
import { fitsSteps, type Runs, runsOf, stepsOfIntervals } from '../summary/runs.ts';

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
  for (const set of setsFor(summary, block, needs)) {
    const durations = metrics.field && durationParts[metrics.function]!(set);
    if (durations && !(durations in block.parts)) continue;
    const lengths = block.info.sets[set]!.seconds.slice(0, durations ? 1 : undefined);
    const seconds = lengths.findLast((length) => fitsSteps(block, length, steps));
    if (seconds === undefined) continue;
    const optional = [...(durations ? [durations] : []), ...(hasExemplars ? [partNames.exemplars] : [])];
    return { set, seconds, parts: [partNames.groups(set), partNames.cells(set, seconds), ...optional] };
  }
  return undefined;
}

/** The row groups of summarized blocks that have spans in exact steps. These steps are left out of the blocks. */
export async function groupsInExactSteps(
  found: readonly FoundBlocks<MetricsUse>[],
  steps: TimeSteps,
  isExact: Uint8Array,
): Promise<SpanGroup[]> {
  const hasExact = (times: BoundedRange): boolean => {
    const { from, to } = stepsBetween(steps, times);
    return from < to && isExact.subarray(from, to).includes(1);
  };
  const groups = found.map(async ({ file, blocks: used }) => {
    const blocks = used.map(({ block }) => block).filter((block) => hasExact(timesOf(block)));
    return blocks.length === 0 ? [] : (await file.groups()).filter((one) => isIn(blocks, one) && hasExact(one.times));
  });
  return (await Promise.all(groups)).flat();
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
  { block, set, seconds }: MetricsUse & { readonly block: SpanBlock },
  parts: ReadonlyMap<string, Part>,
  { metrics, steps, isExact }: Pick<UseOptions, 'metrics' | 'steps' | 'isExact'>,
): SummarizedSpans {
  const groups = spansOfGroups(block, set, parts.get(partNames.groups(set))!);
  const selected = selectSpans(groups, planOf(metrics.pipeline).found);
  const sketch = parts.get(partNames.sketch(set));
  const stepOfInterval = stepsOfIntervals(block, seconds, steps).map((step) =>
    step >= 0 && isExact?.[step] ? -1 : step,
  );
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
