// Binary operators between scalars and vectors. Series are matched once. Only the conflicts between series depend on the
// step, because two series with the same matching labels may follow each other in time.
import { QueryError } from '@signaldb/query-kit/errors';
import { multiply } from '../histogram/arithmetic.ts';
import { arithmetic, type Matching, type SampleOperator, type SetOperator } from '../operators.ts';
import { workOf, workPerLabel } from './budget.ts';
import type { Frame } from './frame.ts';
import {
  filterLabels,
  formatLabels,
  groupLabels,
  type Labels,
  labelsKey,
  labelValue,
  withLabel,
  withoutName,
} from './labels.ts';
import { Partners } from './partners.ts';
import { dropNames, mapSamples, mergeEqual, runsOf } from './relabel.ts';
import { sampleOperation } from './sample-operation.ts';
import {
  groupBy,
  hasSamples,
  type Sample,
  type Scalar,
  type Series,
  sampleOf,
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

/** Evaluates `and`, `or` and `unless`. Series match if `labelsOf` gives equal labels for them. */
export function setOperation(
  frame: Frame,
  operator: SetOperator,
  labelsOf: (labels: Labels) => Labels,
  left: Vector,
  right: Vector,
): Vector {
  const [filtered, other] = operator === 'or' ? [right, left] : [left, right];
  const others = groupBy(other, labelsOf);
  const partners = new Partners(frame.steps);
  const keepsMatched = operator === 'and';
  const isKept = (step: number) => (partners.seriesAt(step) !== undefined) === keepsMatched;
  for (const [key, { members }] of groupBy(filtered, labelsOf)) {
    partners.load(others.get(key)?.members ?? []);
    for (const series of members) frame.filter(series, isKept);
  }
  const kept = filtered.filter(hasSamples);
  return operator === 'or' ? mergeEqual(frame, [...left, ...kept]) : kept;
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
  return matching.include.reduce((all, name) => withLabel(all, name, labelValue(partner, name)), labels);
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
  const labelsWith = (partner?: Series) => {
    const labels = partner && resultLabels(operation, matching, series.labels, partner.labels);
    return labels && matching.include.length > 0 ? budget.reserveLabels(series.labels, labels) : labels;
  };
  if (partners.members.length === 1 || matching.include.length === 0)
    return [{ ...series, labels: labelsWith(partners.members[0])! }];
  return [...runsOf(series, (i) => partners.seriesAt(series.steps[i]!), labelsWith)];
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
  const apply = sampleOperation(frame, operation.operator);
  const labelsOf = groupLabels(matching);
  const manyGroups = groupBy(many, labelsOf);
  const manySteps = stepsWithSamples(many, frame.steps);
  const partners = new Partners(frame.steps);
  const resultsOf = new Map<Series, Series[]>();
  // Rivals are series of which only one may have a match at a step. A step has the number of the last rivals that had one.
  const matchedBy = new Int32Array(frame.steps);
  let rivalsNumber = 0;

  function compute(series: Series, group: Labels): void {
    const { steps } = series;
    for (let i = 0; i < steps.length; i++) {
      const step = steps[i]!;
      const partner = partners.sampleAt(step);
      if (partner === undefined) continue;
      const own = sampleOf(series, i);
      const outcome = isSwapped ? apply(partner, own) : apply(own, partner);
      if (outcome === undefined) continue;
      if (matchedBy[step] === rivalsNumber) throw multipleMatchesError(matching, group);
      matchedBy[step] = rivalsNumber;
      frame.add(step, resultOf(outcome, operation.bool, isSwapped ? partner : own));
    }
    frame.replace(series);
  }

  for (const [key, { labels, members }] of groupBy(one, labelsOf)) {
    partners.load(members, (step, rivals) => {
      if (manySteps[step]) throw manyToManyError(labels, isSwapped ? 'left' : 'right', rivals);
    });
    const matches = manyGroups.get(key)?.members ?? [];
    for (const series of matches) {
      const runs = withResultLabels(frame, operation, matching, series, partners);
      resultsOf.set(series, runs);
      if (frame.budget.recordWork(runs.length * matching.include.length * workPerLabel)) await frame.budget.pause();
    }
    const results = matches.flatMap((series) => resultsOf.get(series)!);
    for (const rivals of matching.many ? Map.groupBy(results, (each) => labelsKey(each.labels)).values() : [results]) {
      rivalsNumber++;
      for (const series of rivals) {
        if (frame.budget.recordWork(workOf(series, series.steps.length))) await frame.budget.pause();
        compute(series, labels);
      }
    }
  }
  // The results keep the order of their series, which `sort` or `topk` may have set.
  return mergeEqual(frame, many.flatMap((series) => resultsOf.get(series) ?? []).filter(hasSamples));
}
