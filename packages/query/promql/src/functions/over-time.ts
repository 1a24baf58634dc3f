// The functions of range vectors.
import { QueryError } from '@signaldb/query-kit/errors';
import { equalHistograms } from '../histogram/histogram.ts';
import { type SumOperator, sumOfHistograms } from '../histogram/histogram-sum.ts';
import type { FunctionName } from '../parse/signatures.ts';
import {
  CompensatedSum,
  quantileOf,
  quantileOutOfRange,
  roundingError,
  type Statistic,
  statistics,
  sumOf,
} from '../statistics.ts';
import { annotations } from '../vector/annotations.ts';
import { metricName } from '../vector/labels.ts';
import { checkedResult } from '../vector/reduce.ts';
import { type Sample, sampleOf } from '../vector/series.ts';
import {
  eachWindow,
  filterSamples,
  histogramsIn,
  type RangeCall,
  type RangeFunction,
  type SampledSeries,
} from './range.ts';
import { extrapolatedChange, instantChange, resetsOf } from './rate.ts';
import { type CountFormula, ofCount, ofExtremes, ofSums, type RunFunction, withRuns } from './run-states.ts';
import type { RunUse } from './sample-run.ts';

type FloatFunction = (
  floats: SampledSeries,
  from: number,
  to: number,
  step: number,
  call: RangeCall,
) => number | undefined;

/** Creates a function that ignores histograms. */
function ofFloats(compute: FloatFunction): RangeFunction {
  return (call) => {
    const { frame, input } = call;
    const { histograms } = input;
    if (!histograms) return eachWindow(call, (from, to, step) => compute(input, from, to, step, call));
    const floats = filterSamples(input, (i) => !histograms[i]);
    const floatsBefore = [0];
    for (let i = 0; i < histograms.length; i++) floatsBefore.push(floatsBefore[i]! + (histograms[i] ? 0 : 1));
    return eachWindow(call, (from, to, step) => {
      const [first, end] = [floatsBefore[from]!, floatsBefore[to]!];
      if (first === end) return undefined;
      if (end - first < to - from) frame.annotate(annotations.ignoredInRange(metricName(input.labels)));
      return compute(floats, first, end, step, call);
    });
  };
}

const ofValues = (statistic: Statistic): RangeFunction =>
  ofFloats(({ values }, from, to) => statistic(values, from, to));

const extremeOf = (name: 'min' | 'max'): RunFunction => withRuns(ofValues(statistics[name]), ofExtremes(name));

/** Creates a function that is the same for floats and histograms. `use` is what its formula needs of a run. */
const ofAnyKind = (use: RunUse, formula: CountFormula): RunFunction =>
  withRuns(
    ({ frame, input, windows: { steps, from, to }, first, end }) => {
      for (let i = first; i < end; i++) frame.add(steps[i]!, formula(to[i]! - from[i]!, sampleOf(input, to[i]! - 1)));
    },
    ofCount(use, formula),
  );

/** Creates a function for windows of only floats or only histograms. */
function ofEitherKind(operator: SumOperator): RunFunction {
  const statistic = statistics[operator];
  return withRuns((call) => {
    const { frame, input } = call;
    eachWindow(call, (from, to) => {
      const histograms = histogramsIn(input, from, to);
      if (histograms.length === 0) return statistic(input.values, from, to);
      const name = metricName(input.labels);
      if (histograms.length === to - from) return checkedResult(frame, sumOfHistograms(operator, histograms), name);
      frame.annotate(annotations.mixedRange(name));
      return undefined;
    });
  }, ofSums(operator));
}

/** Creates a function that counts events between neighbouring samples. An event has the index of the later sample. */
function countOf(eventsOf: (input: SampledSeries) => number[]): RangeFunction {
  return (call) => {
    const events = eventsOf(call.input);
    let first = 0;
    let next = 0;
    eachWindow(call, (from, to) => {
      while (first < events.length && events[first]! <= from) first++;
      while (next < events.length && events[next]! < to) next++;
      return next - first;
    });
  };
}

function areEqual(a: Sample, b: Sample): boolean {
  return typeof a === 'number' || typeof b === 'number' ? a === b || Object.is(a, b) : equalHistograms(a, b);
}

/** Returns the indexes of the samples that differ from the previous one. */
export function changesOf(input: SampledSeries): number[] {
  const changes: number[] = [];
  for (let i = 1; i < input.values.length; i++)
    if (!areEqual(sampleOf(input, i - 1), sampleOf(input, i))) changes.push(i);
  return changes;
}

/** Fits a line by least squares. The slope is per second, and the intercept is the value at `originMs`. */
function fitLine({ timesMs, values }: SampledSeries, from: number, to: number, originMs: number) {
  const first = values[from]!;
  let differing = from;
  while (differing < to && values[differing] === first) differing++;
  if (differing === to && Number.isFinite(first)) return { slope: 0, intercept: first };
  const count = to - from;
  const y = sumOf(values, from, to);
  let x = 0;
  let xError = 0;
  let xy = 0;
  let xyError = 0;
  let xx = 0;
  let xxError = 0;
  for (let i = from; i < to; i++) {
    const seconds = (timesMs[i]! - originMs) / 1000;
    const product = seconds * values[i]!;
    const square = seconds * seconds;
    xError += roundingError(x, seconds, x + seconds);
    x += seconds;
    xyError += roundingError(xy, product, xy + product);
    xy += product;
    xxError += roundingError(xx, square, xx + square);
    xx += square;
  }
  x += xError;
  const slope = (xy + xyError - (x * y) / count) / (xx + xxError - (x * x) / count);
  return { slope, intercept: y / count - (slope * x) / count };
}

/** The median of the distances from the median. */
const medianDeviationOf: Statistic = (values, from, to) => {
  const window = values.subarray(from, to);
  const median = window.includes(NaN) ? NaN : quantileOf(0.5, values, from, to);
  return quantileOf(
    0.5,
    window.map((value) => Math.abs(value - median)),
    0,
    to - from,
  );
};

/** Creates a function that gives the time of the last float that equals an extreme. */
const timeOf = (extreme: Statistic): RangeFunction =>
  ofFloats(({ timesMs, values }, from, to) => {
    const index = values.lastIndexOf(extreme(values, from, to), to - 1);
    // Only NaN isn't found, and then all values are NaN.
    return timesMs[index < 0 ? to - 1 : index]! / 1000;
  });

/** Holt's linear method: each sample updates a smoothed level and a smoothed trend. */
const smoothed: FloatFunction = ({ values }, from, to, step, { scalars }) => {
  const [levelFactor, trendFactor] = ['smoothing', 'trend'].map((name, i) => {
    const factor = scalars[i]![step]!;
    if (factor <= 0 || factor >= 1)
      throw new QueryError('EXECUTION', `invalid ${name} factor ${factor}; it must be between 0 and 1`);
    return factor;
  }) as [number, number];
  if (to - from < 2) return undefined;
  let level = values[from]!;
  let trend = values[from + 1]! - level;
  for (let i = from + 1; i < to; i++) {
    const previous = level;
    level = levelFactor * values[i]! + (1 - levelFactor) * (level + trend);
    trend = trendFactor * (level - previous) + (1 - trendFactor) * trend;
  }
  return level;
};

/** The area under the samples, in seconds. Between two samples, the rule 0 takes the first, 1 the second, and 2 their mean. */
const integral: FloatFunction = ({ timesMs, values }, from, to, step, { frame, scalars }) => {
  const rule = scalars[0]?.[step] ?? 2;
  if (![0, 1, 2].includes(rule)) frame.annotate(annotations.invalidRule(rule));
  const area = new CompensatedSum();
  for (let i = from + 1; i < to; i++) {
    const [left, right] = [values[i - 1]! || 0, values[i]! || 0];
    const seconds = (timesMs[i]! - timesMs[i - 1]!) / 1000;
    if (rule === 0 || rule === 1) area.add((rule === 0 ? left : right) * seconds);
    else {
      area.add((left / 2) * seconds);
      area.add((right / 2) * seconds);
    }
  }
  return area.value;
};

/** The functions of a range vector, by name. The evaluator inverts the result of `absent_over_time`. */
export const rangeFunctions = {
  rate: extrapolatedChange('rate'),
  increase: extrapolatedChange('increase'),
  delta: extrapolatedChange('delta'),
  irate: instantChange('irate'),
  idelta: instantChange('idelta'),
  resets: countOf(resetsOf),
  changes: countOf(changesOf),
  sum_over_time: ofEitherKind('sum'),
  avg_over_time: ofEitherKind('avg'),
  min_over_time: extremeOf('min'),
  max_over_time: extremeOf('max'),
  stddev_over_time: ofValues(statistics.stddev),
  stdvar_over_time: ofValues(statistics.stdvar),
  count_over_time: ofAnyKind('change', (count) => count),
  first_over_time: (call) => eachWindow(call, (from) => sampleOf(call.input, from)),
  last_over_time: ofAnyKind('last', (_, last) => last),
  ts_of_first_over_time: (call) => eachWindow(call, (from) => call.input.timesMs[from]! / 1000),
  ts_of_last_over_time: (call) => eachWindow(call, (_, to) => call.input.timesMs[to - 1]! / 1000),
  ts_of_min_over_time: timeOf(statistics.min),
  ts_of_max_over_time: timeOf(statistics.max),
  mad_over_time: ofValues(medianDeviationOf),
  integral: ofFloats(integral),
  double_exponential_smoothing: ofFloats(smoothed),
  present_over_time: ofAnyKind('last', () => 1),
  absent_over_time: (call) => eachWindow(call, () => 1),
  quantile_over_time: ofFloats(({ values }, from, to, step, { frame, scalars }) => {
    const quantile = scalars[0]![step]!;
    if (quantileOutOfRange(quantile) !== undefined) frame.annotate(annotations.invalidQuantile(quantile));
    return quantileOf(quantile, values, from, to);
  }),
  deriv: ofFloats((floats, from, to) =>
    to - from < 2 ? undefined : fitLine(floats, from, to, floats.timesMs[from]!).slope,
  ),
  predict_linear: ofFloats((floats, from, to, step, { frame, scalars }) => {
    if (to - from < 2) return undefined;
    const { slope, intercept } = fitLine(floats, from, to, frame.timeMs(step));
    return slope * scalars[0]![step]! + intercept;
  }),
} satisfies Partial<Record<FunctionName, RangeFunction>>;

export type RangeFunctionName = keyof typeof rangeFunctions;

/** The functions whose cost for a step of floats doesn't grow with its window. */
export const constantTimeFunctions: ReadonlySet<RangeFunctionName> = new Set([
  ...(['rate', 'increase', 'delta', 'irate', 'idelta', 'resets', 'changes', 'count_over_time'] as const),
  ...(['first_over_time', 'last_over_time', 'present_over_time', 'absent_over_time'] as const),
  ...(['ts_of_first_over_time', 'ts_of_last_over_time'] as const),
]);
