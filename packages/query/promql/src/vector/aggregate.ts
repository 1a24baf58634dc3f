// Aggregations over the series of a vector. Series are grouped once, for all steps.
import { PromQLError } from '../errors.ts';
import { formatDecimal } from '../format-number.ts';
import { combine, haveConflictingHints } from '../histogram/arithmetic.ts';
import { formatHistogram, type Histogram } from '../histogram/histogram.ts';
import { areCompatible, haveDifferentBounds } from '../histogram/layout.ts';
import type { Grouping, Reduction } from '../operators.ts';
import {
  deviationOf,
  maxOf,
  meanOf,
  minOf,
  quantileOf,
  quantileOutOfRange,
  roundingError,
  type Statistic,
  sumOf,
  varianceOf,
} from '../statistics.ts';
import { annotations } from './annotations.ts';
import type { Frame } from './frame.ts';
import { groupLabels, labelsKey, metricName, withLabel } from './labels.ts';
import {
  FLOAT,
  type Group,
  groupBy,
  HISTOGRAM,
  hasSamples,
  NONE,
  type Sample,
  type Scalar,
  type Series,
  sampleAt,
  type Vector,
} from './series.ts';
import { atOnce, type Work, workPerHistogram } from './work.ts';

const statistics = { sum: sumOf, avg: meanOf, min: minOf, max: maxOf, stddev: deviationOf, stdvar: varianceOf };

/** Reading one step of many series misses the processor's cache, and quantiles sort the values. */
const workPerMember = 8;

const groupsOf = (vector: Vector, grouping: Grouping): Group[] => [...groupBy(vector, groupLabels(grouping)).values()];

/** Adds up or averages histograms. Returns nothing, with a warning, if their buckets are incompatible. */
export function mergeHistograms(
  frame: Frame,
  histograms: readonly Histogram[],
  statistic: Statistic,
  name: string,
): Histogram | undefined {
  if (!areCompatible(histograms)) {
    frame.annotate(annotations.exponentialAndCustom(name));
    return undefined;
  }
  if (haveConflictingHints(histograms)) frame.annotate(annotations.conflictingResets('aggregation'));
  if (haveDifferentBounds(histograms)) frame.annotate(annotations.reconciledBounds('aggregation'));
  return combine(histograms, statistic);
}

/** Warns about each distinct quantile that isn't between 0 and 1. */
export function checkQuantiles(frame: Frame, quantiles: Scalar, offset?: number): void {
  for (const quantile of new Set(quantiles))
    if (quantileOutOfRange(quantile) !== undefined) frame.annotate(annotations.invalidQuantile(quantile), offset);
}

/** Gives each group one sample a step, from the first `count` floats and the histograms that its members have there. */
function* reduceGroup(
  frame: Frame,
  { labels, members }: Group,
  reduce: (floats: Float64Array, count: number, histograms: Histogram[], step: number) => Sample | undefined,
): Work<Series> {
  const result = frame.series(labels);
  const floats = new Float64Array(members.length);
  for (let step = 0; step < frame.steps; step++) {
    let count = 0;
    const histograms: Histogram[] = [];
    for (const member of members) {
      const kind = member.kinds[step];
      if (kind === FLOAT) floats[count++] = member.values[step]!;
      else if (kind === HISTOGRAM) histograms.push(member.histograms![step]!);
    }
    if (count + histograms.length > 0) frame.set(result, step, reduce(floats, count, histograms, step));
    yield workPerMember * members.length + workPerHistogram * histograms.length;
  }
  return result;
}

/** The most common aggregation. It reads one series after the other, which suits the processor's cache. */
function* sumFloats(frame: Frame, { labels, members }: Group, errors: Float64Array): Work<Series> {
  const result = frame.series(labels);
  const { kinds: present, values: sums } = result;
  errors.fill(0);
  for (const { kinds, values } of members) {
    for (let step = 0; step < kinds.length; step++) {
      if (kinds[step] === NONE) continue;
      const sum = sums[step]! + values[step]!;
      errors[step]! += roundingError(sums[step]!, values[step]!, sum);
      sums[step] = sum;
      present[step] = FLOAT;
    }
  }
  for (let step = 0; step < sums.length; step++) sums[step]! += errors[step]!;
  yield members.length * frame.steps;
  return result;
}

function* mapGroups(groups: readonly Group[], compute: (group: Group) => Work<Series>): Work<Vector> {
  const results: Vector = [];
  for (const group of groups) results.push(yield* compute(group));
  return results.filter(hasSamples);
}

/** Evaluates an aggregation without a parameter, such as `sum`. */
export function aggregateInParts(frame: Frame, operator: Reduction, grouping: Grouping, vector: Vector): Work<Vector> {
  const errors = new Float64Array(frame.steps);
  return mapGroups(groupsOf(vector, grouping), (group) => {
    if (operator === 'sum' && !group.members.some(({ histograms }) => histograms))
      return sumFloats(frame, group, errors);
    if (operator === 'group') return reduceGroup(frame, group, () => 1);
    if (operator === 'count') return reduceGroup(frame, group, (_, count, histograms) => count + histograms.length);
    const statistic = statistics[operator];
    const name = metricName(group.members.at(-1)!.labels);
    return reduceGroup(frame, group, (floats, count, histograms) => {
      if (histograms.length === 0) return statistic(floats, 0, count);
      if (operator !== 'sum' && operator !== 'avg') {
        frame.annotate(annotations.ignoredInGroup(operator));
        return count > 0 ? statistic(floats, 0, count) : undefined;
      }
      if (count === 0) return mergeHistograms(frame, histograms, statistic, name);
      frame.annotate(annotations.mixedGroup());
      return undefined;
    });
  });
}

/** Evaluates `quantile`, whose parameter is at `offset` in the query. */
export function quantileInParts(
  frame: Frame,
  quantiles: Scalar,
  grouping: Grouping,
  vector: Vector,
  offset?: number,
): Work<Vector> {
  checkQuantiles(frame, quantiles, offset);
  return mapGroups(groupsOf(vector, grouping), (group) =>
    reduceGroup(frame, group, (floats, count, histograms, step) => {
      if (histograms.length > 0) frame.annotate(annotations.ignoredInGroup('quantile'));
      return count > 0 ? quantileOf(quantiles[step]!, floats, 0, count) : undefined;
    }),
  );
}

/** Orders floats, ascending for the direction 1 and descending for -1. NaN is always last. */
export function compareFloats(a: number, b: number, direction: 1 | -1): number {
  if (a < b) return -direction;
  return a > b ? direction : Number(Number.isNaN(a)) - Number(Number.isNaN(b));
}

/** Removes all but the first `size` floats of a step. Returns the series that keep their sample, in order. */
function keepFirst(members: Series[], step: number, size: number, direction: 1 | -1): Series[] {
  const compare = (a: Series, b: Series) => compareFloats(a.values[step]!, b.values[step]!, direction);
  const kept: Series[] = [];
  let last: Series | undefined;
  // Sorting only when the candidates have doubled keeps the cost near one comparison for each series.
  const cut = () => {
    for (const { kinds } of kept.sort(compare).splice(size)) kinds[step] = NONE;
    last = kept.at(-1);
  };
  for (const member of members) {
    if (member.kinds[step] !== FLOAT || (last && compare(member, last) >= 0)) member.kinds[step] = NONE;
    else if (kept.push(member) > 2 * size) cut();
  }
  cut();
  return kept;
}

/** Evaluates `topk` and `bottomk`. With a single step, each group's series are in the order of their values. */
export function* topInParts(
  frame: Frame,
  operator: 'topk' | 'bottomk',
  sizes: Scalar,
  grouping: Grouping,
  vector: Vector,
): Work<Vector> {
  if (sizes.every((size) => size < 1)) return [];
  if (sizes.some(Number.isNaN)) throw new PromQLError('EXECUTION', 'Parameter value is NaN');
  if (sizes.some((size) => Math.abs(size) >= 2 ** 63))
    throw new PromQLError('EXECUTION', `the parameter of ${operator} must fit into 64 bits`);
  if (vector.some(({ kinds }) => kinds.includes(HISTOGRAM))) frame.annotate(annotations.ignoredInGroup(operator));
  const results = new Set<Series>();
  for (const { members } of groupsOf(vector, grouping)) {
    for (let step = 0; step < frame.steps; step++) {
      const size = Math.max(0, Math.trunc(sizes[step]!));
      for (const series of keepFirst(members, step, size, operator === 'topk' ? -1 : 1)) results.add(series);
      yield workPerMember * members.length;
    }
  }
  return [...results];
}

/** Evaluates `count_values`. */
export function countValues(frame: Frame, label: string, grouping: Grouping, vector: Vector): Vector {
  const labelsOf = groupLabels(grouping.without ? grouping : { without: false, names: [...grouping.names, label] });
  const results = new Map<string, Series>();
  for (const series of vector) {
    let previous: Sample | undefined;
    let result: Series | undefined;
    for (let step = 0; step < frame.steps; step++) {
      const sample = sampleAt(series, step);
      if (sample === undefined) continue;
      if (!result || !Object.is(sample, previous)) {
        const text = typeof sample === 'number' ? formatDecimal(sample) : formatHistogram(sample);
        const labels = labelsOf(withLabel(series.labels, label, text));
        const key = labelsKey(labels);
        result = results.get(key) ?? frame.series(labels);
        results.set(key, result);
        previous = sample;
      }
      frame.set(result, step, result.values[step]! + 1);
    }
  }
  return [...results.values()];
}

/** `aggregateInParts` without pauses. */
export const aggregate = atOnce(aggregateInParts);
/** `topInParts` without pauses. */
export const aggregateTop = atOnce(topInParts);
