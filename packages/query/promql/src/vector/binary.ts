// Binary operators between scalars and vectors. Series are matched once. Only the conflicts between series depend on the
// step, because two series with the same matching labels may follow each other in time.
import { QueryError } from '@signaldb/query-kit/errors';
import { multiply } from '../histogram/arithmetic.ts';
import { arithmetic, type Grouping, type Matching, type SampleOperator, type SetOperator } from '../operators.ts';
import { workOf, workPerLabel } from './budget.ts';
import type { Frame } from './frame.ts';
import { keptBy, LabelGroups } from './label-groups.ts';
import { filterLabels, formatLabels, type Labels, labelValue, withLabel, withoutName } from './labels.ts';
import { Partners } from './partners.ts';
import { dropNames, mapSamples, mergeEqual, runsOf } from './relabel.ts';
import { sampleOperation } from './sample-operation.ts';
import {
  hasSamples,
  labelsOfSeries,
  type Sample,
  type Scalar,
  type Series,
  sampleOf,
  sizeOf,
  stepsWithSamples,
  type Vector,
} from './series.ts';

/** An operator with its modifier `bool`. */
export interface Operation {
  readonly operator: SampleOperator;
  readonly bool: boolean;
}

const dropsName = ({ operator, bool }: Operation): boolean => bool || operator in arithmetic;

/** Turns the outcome of a comparison into 0 or 1, or into the sample that it keeps. */
function resultOf(outcome: Sample | boolean | undefined, bool: boolean, kept: Sample): Sample | undefined {
  if (typeof outcome !== 'boolean') return outcome;
  if (bool) return outcome ? 1 : 0;
  return outcome ? kept : undefined;
}

/** Evaluates `-vector`. */
export const negate = (frame: Frame, vector: Vector): Vector =>
  mapSamples(frame, vector, (sample) => (typeof sample === 'number' ? -sample : multiply(sample, -1)));

/** Applies an operator to two scalars. A comparison gives 0 or 1. */
export function scalarWithScalar(frame: Frame, operator: SampleOperator, left: Scalar, right: Scalar): Scalar {
  if (operator === '</' || operator === '>/')
    throw new QueryError('EXECUTION', `"${operator}" needs histograms on its left side, got a scalar`);
  const apply = sampleOperation(frame, operator);
  return left.map((value, step) => Number(apply(value, right[step]!)));
}

/** Applies an operator to a vector and a scalar, which is on the given side. */
export async function vectorWithScalar(
  frame: Frame,
  operation: Operation,
  vector: Vector,
  scalar: Scalar,
  scalarSide: 'left' | 'right',
): Promise<Vector> {
  const apply = sampleOperation(frame, operation.operator);
  const compute = (sample: Sample, step: number) =>
    resultOf(
      scalarSide === 'left' ? apply(scalar[step]!, sample) : apply(sample, scalar[step]!),
      operation.bool,
      sample,
    );
  for (const series of vector) {
    if (frame.budget.recordWork(workOf(series, series.steps.length))) await frame.budget.pause();
    frame.map(series, compute);
  }
  return dropsName(operation) ? dropNames(frame, vector) : vector.filter(hasSamples);
}

/** How the series of a set operator match. */
export interface SetMatching extends Grouping {
  /** Returns the labels of a series that count. Default: all. */
  readonly labelsOf?: (series: Series) => Labels;
}

/** Evaluates `and`, `or` and `unless`. */
export function setOperation(
  frame: Frame,
  operator: SetOperator,
  matching: SetMatching,
  left: Vector,
  right: Vector,
): Vector {
  const [filtered, other] = operator === 'or' ? [right, left] : [left, right];
  const kept = filtered.length === 0 ? [] : filterByMatch(frame, matching, operator === 'and', filtered, other);
  return operator === 'or' ? mergeEqual(frame, [...left, ...kept]) : kept;
}

/** Keeps the samples that have a match in `other` at their step, or those that have none. */
function filterByMatch(
  frame: Frame,
  matching: SetMatching,
  keepsMatched: boolean,
  vector: Vector,
  other: Vector,
): Vector {
  const { labelsOf = labelsOfSeries } = matching;
  const groups = new LabelGroups(keptBy(matching));
  // With one step, matching series always have samples at the same step.
  if (frame.steps === 1) {
    for (const series of other) if (hasSamples(series)) groups.numberOf(labelsOf(series));
    const { size } = groups;
    const isMatched = (series: Series): boolean => size > 0 && groups.numberOf(labelsOf(series)) < size;
    const kept = vector.filter((series) => hasSamples(series) && isMatched(series) === keepsMatched);
    frame.budget.used -= sizeOf(vector, 1) - sizeOf(kept, 1);
    return kept;
  }
  const others = groups.divide(other, labelsOf);
  const partners = new Partners(frame.steps);
  const isKept = (step: number) => (partners.seriesAt(step) !== undefined) === keepsMatched;
  for (const [group, members] of groups.divide(vector, labelsOf).entries()) {
    if (members.length > 0) partners.load(others[group] ?? []);
    for (const series of members) frame.filter(series, isKept);
  }
  return vector.filter(hasSamples);
}

// Users search for these errors, and Prometheus' test scripts compare them, so they begin with its texts.
function manyToManyError(group: Labels, side: string, rivals: readonly Series[]): QueryError {
  const shown = rivals.map(({ labels }) => formatLabels(labels)).sort();
  return new QueryError(
    'EXECUTION',
    `found duplicate series for the match group ${formatLabels(group)} on the ${side} hand-side of the operation: ` +
      `[${shown.join(', ')}];many-to-many matching not allowed: matching labels must be unique on one side`,
  );
}

function resultLabels(operation: Operation, matching: Matching, own: Labels, partner: Labels): Labels {
  const labels = dropsName(operation) ? withoutName(own) : own;
  if (!matching.many) return filterLabels(labels, matching);
  let all = labels;
  for (const name of matching.include) all = withLabel(all, name, labelValue(partner, name));
  return all;
}

function multipleMatchesError({ many }: Matching, labels: Labels): QueryError {
  const rule = many
    ? 'grouping labels must ensure unique matches'
    : 'many-to-one matching must be explicit (group_left/group_right)';
  return new QueryError(
    'EXECUTION',
    `multiple matches for labels: ${rule}; the match group is ${formatLabels(labels)}`,
  );
}

/** Gives a series the labels of its results. If they have labels of its partner, it is divided where that changes. */
function withResultLabels(
  { budget }: Frame,
  operation: Operation,
  matching: Matching,
  series: Series,
  partners: Partners,
): Series[] {
  const { steps, values, histograms } = series;
  const labelsWith = (partner?: Series) => {
    const labels = partner && resultLabels(operation, matching, series.labels, partner.labels);
    return labels && matching.include.length > 0 ? budget.reserveLabels(series.labels, labels) : labels;
  };
  if (partners.members.length === 1 || matching.include.length === 0)
    return [{ labels: labelsWith(partners.members[0])!, steps, values, histograms }];
  return [...runsOf(series, (i) => partners.seriesAt(steps[i]!), labelsWith)];
}

/** The series of the side `many` that have a partner, in their order. */
interface Pairs {
  readonly series: Series[];
  readonly partners: Series[];
  /** The labels of their results. */
  readonly labels: Labels[];
}

/** The usual case: no series has two partners, and no two have equal results. Undefined in other cases. */
async function uniquePairs(
  { budget }: Frame,
  operation: Operation,
  matching: Matching,
  many: Vector,
  one: Vector,
): Promise<Pairs | undefined> {
  const groups = new LabelGroups(keptBy(matching));
  for (let i = 0; i < one.length; i++) if (groups.numberOf(one[i]!.labels) < i) return undefined;
  const pairs: Pairs = { series: [], partners: [], labels: [] };
  const results = new LabelGroups();
  const isTaken = matching.many ? undefined : new Uint8Array(one.length);
  for (const series of many) {
    const group = groups.numberOf(series.labels);
    if (group >= one.length) continue;
    if (isTaken && isTaken[group]!++ > 0) return undefined;
    const labels = resultLabels(operation, matching, series.labels, one[group]!.labels);
    if (results.numberOf(labels) < pairs.labels.length) return undefined;
    if (matching.include.length > 0) budget.reserveLabels(series.labels, labels);
    pairs.series.push(series);
    pairs.partners.push(one[group]!);
    pairs.labels.push(labels);
    if (budget.recordWork(matching.include.length * workPerLabel)) await budget.pause();
  }
  return pairs;
}

/** Applies an operator to the matching series of two vectors. */
export async function vectorWithVector(
  frame: Frame,
  operation: Operation,
  matching: Matching,
  left: Vector,
  right: Vector,
): Promise<Vector> {
  const isSwapped = matching.many === 'right';
  const [many, one] = isSwapped ? [right, left] : [left, right];
  const pairs = await uniquePairs(frame, operation, matching, many, one);
  if (!pairs) return joinWithRivals(frame, operation, matching, many, one);
  const apply = sampleOperation(frame, operation.operator);
  for (let pair = 0; pair < pairs.series.length; pair++) {
    const series = pairs.series[pair]!;
    const partner = pairs.partners[pair]!;
    const { steps } = series;
    const otherSteps = partner.steps;
    for (let i = 0, k = 0; i < steps.length; i++) {
      while (k < otherSteps.length && otherSteps[k]! < steps[i]!) k++;
      if (k === otherSteps.length || otherSteps[k] !== steps[i]) continue;
      const first = isSwapped ? sampleOf(partner, k) : sampleOf(series, i);
      const second = isSwapped ? sampleOf(series, i) : sampleOf(partner, k);
      frame.add(steps[i]!, resultOf(apply(first, second), operation.bool, first));
    }
    frame.replace(series).labels = pairs.labels[pair]!;
    if (frame.budget.recordWork(workOf(series, steps.length + otherSteps.length))) await frame.budget.pause();
  }
  return pairs.series.filter(hasSamples);
}

/** Some series compete for a partner or a result. That is an error only if they do so at the same step. */
async function joinWithRivals(
  frame: Frame,
  operation: Operation,
  matching: Matching,
  many: Vector,
  one: Vector,
): Promise<Vector> {
  const isSwapped = matching.many === 'right';
  const apply = sampleOperation(frame, operation.operator);
  const groups = new LabelGroups(keptBy(matching));
  const oneGroups = groups.divide(one, labelsOfSeries);
  const manyGroups = groups.divide([...many.keys()], (position) => many[position]!.labels);
  const manySteps = stepsWithSamples(many, frame.steps);
  const partners = new Partners(frame.steps);
  /** By the position in `many`. */
  const resultsOf = new Array<readonly Series[]>(many.length).fill([]);
  const resultGroups = new LabelGroups();
  let resultCount = 0;
  // Rivals are series of which only one may have a match at a step. A step has the number of the last rivals that had one.
  const matchedBy = new Int32Array(frame.steps);
  let rivalsNumber = 0;

  function compute(series: Series, group: number): void {
    const { steps } = series;
    for (let i = 0; i < steps.length; i++) {
      const step = steps[i]!;
      const partner = partners.sampleAt(step);
      if (partner === undefined) continue;
      const own = sampleOf(series, i);
      const outcome = isSwapped ? apply(partner, own) : apply(own, partner);
      if (outcome === undefined) continue;
      if (matchedBy[step] === rivalsNumber) throw multipleMatchesError(matching, groups.labelsOf(group));
      matchedBy[step] = rivalsNumber;
      frame.add(step, resultOf(outcome, operation.bool, isSwapped ? partner : own));
    }
    frame.replace(series);
  }

  for (let group = 0; group < oneGroups.length; group++) {
    partners.load(oneGroups[group]!, (step, rivals) => {
      if (manySteps[step]) throw manyToManyError(groups.labelsOf(group), isSwapped ? 'left' : 'right', rivals);
    });
    const results: Series[] = [];
    const distinctBefore = resultGroups.size;
    for (const position of manyGroups[group]!) {
      const runs = withResultLabels(frame, operation, matching, many[position]!, partners);
      resultsOf[position] = runs;
      for (const run of runs) {
        results.push(run);
        resultGroups.numberOf(run.labels);
      }
      if (frame.budget.recordWork(runs.length * matching.include.length * workPerLabel)) await frame.budget.pause();
    }
    resultCount += results.length;
    const areDistinct = resultGroups.size - distinctBefore === results.length;
    const allRivals = matching.many && !areDistinct ? new LabelGroups().divide(results, labelsOfSeries) : [results];
    for (const rivals of allRivals) {
      rivalsNumber++;
      for (const series of rivals) {
        if (frame.budget.recordWork(workOf(series, series.steps.length))) await frame.budget.pause();
        if (matching.many && areDistinct) rivalsNumber++;
        compute(series, group);
      }
    }
  }
  // The results keep the order of their series, which `sort` or `topk` may have set.
  const ordered: Vector = [];
  for (const runs of resultsOf) for (const run of runs) if (hasSamples(run)) ordered.push(run);
  return resultGroups.size === resultCount ? ordered : mergeEqual(frame, ordered);
}
