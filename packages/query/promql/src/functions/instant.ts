// The functions of instant vectors and scalars.
import { histogramVariance } from '../histogram/estimates.ts';
import type { Histogram } from '../histogram/histogram.ts';
import type { Call } from '../parse/ast.ts';
import type { FunctionName } from '../parse/signatures.ts';
import { compareFloats } from '../vector/aggregate.ts';
import { annotations } from '../vector/annotations.ts';
import type { Frame } from '../vector/frame.ts';
import { dropNames, mapSamples } from '../vector/relabel.ts';
import { hasSamples, type Scalar, type Vector } from '../vector/series.ts';
import { estimateFraction, estimateQuantile, estimateQuantiles } from './distribution.ts';
import { absent, labelJoin, labelReplace, sortByLabels } from './label-functions.ts';
import type { RangeFunctionName } from './over-time.ts';

/** A call with its evaluated arguments, by type. No function takes two vectors. */
export interface InstantCall {
  readonly frame: Frame;
  readonly node: Call;
  /** Empty if the call has no vector. */
  readonly vector: Vector;
  readonly scalars: readonly Scalar[];
  readonly strings: readonly string[];
  /** The times of the whole query, also within a subquery. */
  readonly edgesMs: Readonly<Record<'start' | 'end' | 'step', number>>;
}

type InstantFunction = (call: InstantCall) => Vector | Scalar | Promise<Vector>;

/** Replaces each float, and removes histograms. */
const mapFloats = ({ frame, vector }: InstantCall, map: (value: number, step: number) => number | undefined): Vector =>
  mapSamples(frame, vector, (sample, step) => (typeof sample === 'number' ? map(sample, step) : undefined));

function ofFloat(map: (value: number) => number): InstantFunction {
  return (call) => {
    if (call.vector.some(({ histograms }) => histograms)) return mapFloats(call, map);
    for (const { values } of call.vector) for (let i = 0; i < values.length; i++) values[i] = map(values[i]!);
    return dropNames(call.frame, call.vector);
  };
}

/** Creates a function that gives a float for each histogram, and removes floats. */
function ofHistogram(map: (histogram: Histogram) => number): InstantFunction {
  return ({ frame, vector }) => mapSamples(frame, vector, (one) => (typeof one === 'number' ? undefined : map(one)));
}

const time = (frame: Frame): Scalar => frame.scalar(0).map((_, step) => frame.timeMs(step) / 1000);

/** Creates a function of a time in seconds. Without an argument, it uses the time of the step. */
function ofDate(part: (date: Date) => number): InstantFunction {
  return (call) => {
    const vector = call.node.args.length > 0 ? call.vector : [call.frame.seriesOf([], time(call.frame))];
    return mapFloats({ ...call, vector }, (seconds) => part(new Date(Math.trunc(seconds) * 1000)));
  };
}

function clamp(call: InstantCall, min: Scalar | undefined, max: Scalar | undefined): Vector {
  return mapFloats(call, (value, step) => {
    const least = min?.[step] ?? -Infinity;
    const greatest = max?.[step] ?? Infinity;
    return greatest < least ? undefined : Math.max(least, Math.min(greatest, value));
  });
}

function sort({ frame, node, vector }: InstantCall, direction: 1 | -1): Vector {
  if (frame.steps > 1) frame.annotate(annotations.sortInRangeQuery(), node.start);
  const floats = vector.map((series) => frame.filter(series, (_, i) => !series.histograms?.[i])).filter(hasSamples);
  return frame.steps > 1 ? floats : floats.sort((a, b) => compareFloats(a.values[0]!, b.values[0]!, direction));
}

function sortByLabel({ frame, node, vector, strings }: InstantCall, direction: 1 | -1): Vector {
  if (frame.steps > 1) frame.annotate(annotations.sortInRangeQuery(), node.start);
  const sorted = sortByLabels(frame.budget, vector, strings);
  return direction === 1 ? sorted : sorted.reverse();
}

/** Creates `min_of` or `max_of`. The infinity in its direction wins even against NaN. */
function extremeOf(choose: (a: number, b: number) => number, infinity: number): InstantFunction {
  return ({ scalars: [left, right] }) =>
    left!.map((value, step) =>
      value === infinity || right![step] === infinity ? infinity : choose(value, right![step]!),
    );
}

function scalar({ frame, vector }: InstantCall): Scalar {
  const result = frame.scalar(NaN);
  const counts = new Uint32Array(frame.steps);
  for (const { steps, values, histograms } of vector)
    for (const [i, step] of steps.entries())
      if (!histograms?.[i]) result[step] = counts[step]!++ === 0 ? values[i]! : NaN;
  return result;
}

const dayMs = 86_400_000;

/** The functions without a range vector, by name. */
export const instantFunctions: Readonly<Record<Exclude<FunctionName, RangeFunctionName | 'info'>, InstantFunction>> = {
  abs: ofFloat(Math.abs),
  ceil: ofFloat(Math.ceil),
  floor: ofFloat(Math.floor),
  exp: ofFloat(Math.exp),
  sqrt: ofFloat(Math.sqrt),
  ln: ofFloat(Math.log),
  log2: ofFloat(Math.log2),
  log10: ofFloat(Math.log10),
  sgn: ofFloat(Math.sign),
  sin: ofFloat(Math.sin),
  cos: ofFloat(Math.cos),
  tan: ofFloat(Math.tan),
  asin: ofFloat(Math.asin),
  acos: ofFloat(Math.acos),
  atan: ofFloat(Math.atan),
  sinh: ofFloat(Math.sinh),
  cosh: ofFloat(Math.cosh),
  tanh: ofFloat(Math.tanh),
  asinh: ofFloat(Math.asinh),
  acosh: ofFloat(Math.acosh),
  atanh: ofFloat(Math.atanh),
  deg: ofFloat((radians) => radians * (180 / Math.PI)),
  rad: ofFloat((degrees) => degrees * (Math.PI / 180)),
  round: (call) =>
    mapFloats(call, (value, step) => {
      const inverse = 1 / (call.scalars[0]?.[step] ?? 1);
      return Math.floor(value * inverse + 0.5) / inverse;
    }),
  clamp: (call) => clamp(call, call.scalars[0], call.scalars[1]),
  clamp_min: (call) => clamp(call, call.scalars[0], undefined),
  clamp_max: (call) => clamp(call, undefined, call.scalars[0]),

  minute: ofDate((date) => date.getUTCMinutes()),
  hour: ofDate((date) => date.getUTCHours()),
  day_of_week: ofDate((date) => date.getUTCDay()),
  day_of_month: ofDate((date) => date.getUTCDate()),
  day_of_year: ofDate((date) => (date.getTime() - date.setUTCMonth(0, 0)) / dayMs),
  days_in_month: ofDate((date) => new Date(date.setUTCMonth(date.getUTCMonth() + 1, 0)).getUTCDate()),
  month: ofDate((date) => date.getUTCMonth() + 1),
  year: ofDate((date) => date.getUTCFullYear()),

  histogram_count: ofHistogram(({ count }) => count),
  histogram_sum: ofHistogram(({ sum }) => sum),
  histogram_avg: ofHistogram(({ sum, count }) => sum / count),
  histogram_stdvar: ofHistogram(histogramVariance),
  histogram_stddev: ofHistogram((histogram) => Math.sqrt(histogramVariance(histogram))),
  histogram_quantile: ({ frame, node, scalars, vector }) =>
    estimateQuantile(frame, scalars[0]!, vector, node.args[0]!.start),
  histogram_quantiles: ({ frame, node, scalars, strings, vector }) =>
    estimateQuantiles(
      frame,
      vector,
      strings[0]!,
      scalars.map((values, i) => [values, node.args[i + 2]!.start]),
    ),
  histogram_fraction: ({ frame, scalars, vector }) => estimateFraction(frame, scalars[0]!, scalars[1]!, vector),

  absent: ({ frame, vector, node }) => absent(frame, vector, node.args[0]!),
  label_join: ({ frame, vector, strings }) => labelJoin(frame, vector, strings),
  label_replace: ({ frame, vector, strings }) => labelReplace(frame, vector, strings),
  sort: (call) => sort(call, 1),
  sort_desc: (call) => sort(call, -1),
  sort_by_label: (call) => sortByLabel(call, 1),
  sort_by_label_desc: (call) => sortByLabel(call, -1),
  min_of: extremeOf(Math.min, -Infinity),
  max_of: extremeOf(Math.max, Infinity),
  start: ({ frame, edgesMs }) => frame.scalar(edgesMs.start / 1000),
  end: ({ frame, edgesMs }) => frame.scalar(edgesMs.end / 1000),
  range: ({ frame, edgesMs }) => frame.scalar((edgesMs.end - edgesMs.start) / 1000),
  step: ({ frame, edgesMs }) => frame.scalar(edgesMs.step / 1000),
  pi: ({ frame }) => frame.scalar(Math.PI),
  time: ({ frame }) => time(frame),
  // For a plain selector, the evaluator gives the samples' own times instead.
  timestamp: ({ frame, vector }) => mapSamples(frame, vector, (_, step) => frame.timeMs(step) / 1000),
  scalar,
  vector: ({ frame, scalars }) => [frame.seriesOf([], scalars[0]!)],
};
