// Selectors: from stored samples to the steps of a query.
import { filterSamples, type SampledSeries, Windows } from '../functions/range.ts';
import { addSmoothed } from '../functions/range-modifiers.ts';
import { type Histogram, histogramOf, noBuckets, type ResetHint } from '../histogram/histogram.ts';
import { isReset } from '../histogram/layout.ts';
import type { InstantSelector, RangeSelector, Subquery, TimeShift } from '../parse/ast.ts';
import { annotations } from '../vector/annotations.ts';
import { workOf } from '../vector/budget.ts';
import type { Fold } from '../vector/fold.ts';
import type { Frame, Grid } from '../vector/frame.ts';
import { type Labels, metricName } from '../vector/labels.ts';
import { hasSamples, type Series, sizeOf, type Vector } from '../vector/series.ts';
import type { Session } from './session.ts';
import type { Selection, StoredSeries } from './source.ts';

/** What the operators above an expression use of its histograms: only counts and sums, or also buckets. */
export type HistogramUse = 'totals' | 'buckets' | undefined;

/** How an expression is evaluated. */
export interface Scope {
  readonly session: Session;
  readonly grid: Grid;
  readonly histogramUse: HistogramUse;
}

/** How far a selector looks back for a sample. */
export const lookbackMsDefault = 300_000;

const lookbackOf = ({ session }: Scope): number => session.options.lookbackMs ?? lookbackMsDefault;

/** How far the samples that a selector or a subquery reads may be before and after its time. */
export function reachOf(node: InstantSelector | RangeSelector | Subquery, lookbackMs: number) {
  if (node.kind === 'subquery') return { beforeMs: node.rangeMs, afterMs: 0 };
  const rangeMs = node.kind === 'range' ? node.rangeMs : 0;
  return {
    beforeMs: rangeMs + (node.kind === 'selector' || node.modifier ? lookbackMs : 0),
    afterMs: node.modifier === 'smoothed' ? lookbackMs : 0,
  };
}

/** The windows with all samples that each step reads. */
export function windowsOf(scope: Scope, node: InstantSelector | RangeSelector | Subquery): Windows {
  const { beforeMs, afterMs } = reachOf(node, lookbackOf(scope));
  const ends = shiftedGrid(scope, node);
  return new Windows({ ...ends, startMs: ends.startMs + afterMs }, beforeMs + afterMs);
}

/** The times at which a selector or a subquery is evaluated. With `@`, all steps have the same time. */
export function shiftedGrid({ session, grid }: Scope, { at, offsetMs = 0 }: TimeShift): Grid {
  if (at === undefined) return { startMs: grid.startMs - offsetMs, stepMs: grid.stepMs, steps: grid.steps };
  return { startMs: (typeof at === 'number' ? at : session.edgesMs[at]) - offsetMs, stepMs: 0, steps: grid.steps };
}

/** The time of the last step. */
export const lastTimeMs = ({ startMs, stepMs, steps }: Grid): number => startMs + (steps - 1) * stepMs;

/** Shorter ranges have too little churn to be divided for their series. */
const dividedMsMin = 3_600_000;

/** Whether steps with too many series are tried again in parts. */
export const isDivisible = ({ stepMs, steps }: Grid): boolean => (steps - 1) * stepMs >= dividedMsMin;

/** Whether an aggregation may read more series than the limit. With churn, dividing the steps is cheaper. */
export const streamsSeries = ({ session: { options } }: Scope, ends: Grid): boolean =>
  options.streamsAggregations === true && !(options.dividesSteps && isDivisible(ends));

/** Removes the buckets, which makes arithmetic cheap. Counter resets are detected first, and kept as hints. */
function withTotalsOnly(series: StoredSeries, firstHint: ResetHint): StoredSeries {
  if (!series.histograms || series.deltaStartsMs || series.baselines || series.senders) return series;
  let previous: Histogram | undefined;
  const histograms = series.histograms.map((histogram, i) => {
    if (!histogram || series.stale?.[i]) return histogram;
    let { hint } = histogram;
    if (hint === 'unknown') hint = !previous ? firstHint : isReset(previous, histogram) ? 'reset' : 'not_reset';
    previous = histogram;
    const bounds = histogram.bounds && noBuckets.indexes;
    const { schema, count, sum } = histogram;
    return histogramOf({
      schema,
      bounds,
      hint,
      count,
      sum,
      zeroThreshold: 0,
      zeroCount: 0,
      positive: noBuckets,
      negative: noBuckets,
    });
  });
  return { ...series, histograms };
}

/** What the operators above a selector use of its series. Default: everything. */
export interface SeriesUse extends Pick<Selection, 'usedLabels' | 'isStreamed'> {
  /** Whether the function is one of the `counterFunctions`. */
  readonly isCounted?: boolean | undefined;
}

/** What a selector asks of the source for all steps. */
export function selectionOf(
  scope: Scope,
  node: InstantSelector | RangeSelector,
  { usedLabels, isStreamed, isCounted }: SeriesUse = {},
): Selection {
  const { session, histogramUse } = scope;
  const { kind, matchers, start } = node;
  const { signal } = session.options;
  const ends = shiftedGrid(scope, node);
  const { beforeMs, afterMs } = reachOf(node, lookbackOf(scope));
  const times = { startMs: ends.startMs - beforeMs + 1, endMs: lastTimeMs(ends) + afterMs };
  const usesLastOnly =
    kind === 'selector' && !node.modifier && !histogramUse && (ends.steps === 1 || ends.stepMs === 0);
  return {
    matchers,
    ...times,
    usesLastOnly,
    usedLabels,
    isStreamed,
    startsAfterMs: isCounted ? times.startMs - 1 : undefined,
    seriesMax: session.seriesAvailable,
    signal,
    warn: (message) => session.frame(ends, start).annotate(`PromQL warning: ${message}`),
  };
}

/** Reads the series of a selector for all steps. */
export async function* readSeries(
  scope: Scope,
  node: InstantSelector | RangeSelector,
  use?: SeriesUse,
): AsyncGenerator<readonly StoredSeries[]> {
  const { session, histogramUse } = scope;
  const { source, signal } = session.options;
  // A range usually begins in the middle of a counter. Prometheus knows that from its storage, and warns accordingly.
  const firstHint = node.kind === 'range' ? 'not_reset' : 'unknown';
  for await (const batch of source.select(selectionOf(scope, node, use))) {
    signal?.throwIfAborted();
    if (use?.isStreamed) session.streamedSeries += batch.length;
    else session.countSeries(batch.length);
    const size = sizeOf(batch);
    session.budget.reserve(size);
    yield histogramUse === 'totals' ? batch.map((series) => withTotalsOnly(series, firstHint)) : batch;
    session.budget.used -= size;
  }
}

/** Removes the stale markers, which a range doesn't contain. */
export function withoutStale(series: StoredSeries): SampledSeries {
  const { stale } = series;
  return stale ? filterSamples(series, (i) => stale[i] === 0) : series;
}

/** What a selector gives for a sample. With `timesOfFloats`, a histogram stays as it is. */
type Wanted = 'values' | 'times' | 'timesOfFloats';

function addLatest(frame: Frame, input: StoredSeries, windows: Windows, wanted: Wanted): void {
  const { timesMs, values, histograms, stale } = input;
  windows.locate(timesMs);
  const { steps, to, count } = windows;
  for (let window = 0; window < count; window++) {
    const latest = to[window]! - 1;
    if (stale?.[latest]) continue;
    if (histograms?.[latest] && wanted !== 'times') frame.add(steps[window]!, histograms[latest]);
    else frame.add(steps[window]!, wanted === 'values' ? values[latest]! : timesMs[latest]! / 1000);
  }
}

/** What the operator above an expression does with each series, so that the expression needn't keep them all. */
export interface Consumer {
  /** Takes the series instead of the returned vector. */
  readonly fold?: Fold;
  /** The operator removes the floats that fail this test. A series that has no other samples may be left out. */
  readonly passes?: (value: number) => boolean;
}

/** Ends the current series of a frame. If it has wanted samples, it goes to the fold, or else to the vector. */
export function endSeries(frame: Frame, labels: Labels, vector: Vector, { fold, passes }: Consumer): Series {
  const isWanted = !passes || frame.mayPass(passes);
  const series = fold || !isWanted ? frame.borrow(labels) : frame.take(labels);
  if (!isWanted || !hasSamples(series)) return series;
  if (fold) fold.add(series);
  else vector.push(series);
  return series;
}

/**
 * Evaluates an instant selector: the latest sample within the lookback, or its time, unless it is a stale marker.
 * `smoothed` changes values, but not times.
 */
export async function selectInstant(
  scope: Scope,
  node: InstantSelector,
  wanted: Wanted,
  consumer: Consumer = {},
): Promise<Vector> {
  const { fold } = consumer;
  const { session, grid } = scope;
  const frame = session.frame(grid, node.start);
  const ends = shiftedGrid(scope, node);
  const isSmoothed = node.modifier === 'smoothed' && wanted === 'values';
  const windows = isSmoothed ? windowsOf(scope, node) : new Windows(ends, lookbackOf(scope));
  const vector: Vector = [];
  const isStreamed = fold !== undefined && streamsSeries(scope, ends);
  for await (const batch of readSeries(scope, node, { usedLabels: fold?.usedLabels, isStreamed })) {
    const groups = fold?.size ?? 0;
    for (const input of batch) {
      if (input.deltaStartsMs && wanted === 'values') frame.annotate(annotations.rawDeltas(metricName(input.labels)));
      if (isSmoothed) addSmoothed(frame, withoutStale(input), windows, ends);
      else addLatest(frame, input, windows, wanted);
      const { steps } = endSeries(frame, input.labels, vector, consumer);
      if (frame.budget.recordWork(workOf(input, input.values.length + steps.length))) await frame.budget.pause();
    }
    if (isStreamed) session.countSeries(fold.size - groups);
  }
  return vector;
}

/** Replaces the steps of series by their times. Neighbours with the same steps share them. */
export function* withTimes(vector: Vector, { startMs, stepMs }: Grid): Generator<SampledSeries> {
  let timesMs = new Float64Array(0);
  let lastSteps: Int32Array | undefined;
  for (const { labels, steps, values, histograms } of vector) {
    if (steps !== lastSteps) {
      lastSteps = steps;
      timesMs = new Float64Array(steps.length);
      for (let i = 0; i < steps.length; i++) timesMs[i] = startMs + steps[i]! * stepMs;
    }
    yield { labels, timesMs, values, histograms };
  }
}
