// Binary operators between scalars and vectors. Series are matched once. Only the conflicts between series depend on the
// step, because two series with the same matching labels may follow each other in time.
import { PromQLError } from '../errors.ts';
import { multiply } from '../histogram/arithmetic.ts';
import { arithmetic, type Matching, type SampleOperator, type SetOperator } from '../operators.ts';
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
import { dropNames, mergeEqual } from './relabel.ts';
import { sampleOperation } from './sample-operation.ts';
import {
  type Group,
  groupBy,
  hasSamples,
  NONE,
  type Sample,
  type Scalar,
  type Series,
  sampleAt,
  stepsWithSamples,
  type Vector,
} from './series.ts';
import { atOnce, type Work, workOf } from './work.ts';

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
export function negate(frame: Frame, vector: Vector): Vector {
  for (const series of vector) {
    for (let step = 0; step < frame.steps; step++) {
      const sample = sampleAt(series, step);
      if (sample !== undefined) frame.set(series, step, typeof sample === 'number' ? -sample : multiply(sample, -1));
    }
  }
  return dropNames(frame, vector);
}

/** Applies an operator to two scalars. A comparison gives 0 or 1. */
export function scalarWithScalar(frame: Frame, operator: SampleOperator, left: Scalar, right: Scalar): Scalar {
  if (operator === '</' || operator === '>/')
    throw new PromQLError('EXECUTION', `"${operator}" needs histograms on its left side, got a scalar`);
  const apply = sampleOperation(frame, operator);
  return left.map((value, step) => Number(apply(value, right[step]!)));
}

/** Applies an operator to a vector and a scalar, which is on the given side. */
export function* withScalarInParts(
  frame: Frame,
  operation: Operation,
  vector: Vector,
  scalar: Scalar,
  scalarSide: 'left' | 'right',
): Work<Vector> {
  const apply = sampleOperation(frame, operation.operator);
  for (const series of vector) {
    for (let step = 0; step < frame.steps; step++) {
      const sample = sampleAt(series, step);
      if (sample === undefined) continue;
      const outcome = scalarSide === 'left' ? apply(scalar[step]!, sample) : apply(sample, scalar[step]!);
      frame.set(series, step, resultOf(outcome, operation.bool, sample));
    }
    yield workOf(series, frame.steps);
  }
  return dropsName(operation) ? dropNames(frame, vector) : vector.filter(hasSamples);
}

/** Evaluates `and`, `or` and `unless`. */
export function setOperation(
  frame: Frame,
  operator: SetOperator,
  matching: Matching,
  left: Vector,
  right: Vector,
): Vector {
  const labelsOf = groupLabels(matching);
  const [filtered, other] = operator === 'or' ? [right, left] : [left, right];
  const others = groupBy(other, labelsOf);
  for (const [key, { members }] of groupBy(filtered, labelsOf)) {
    const present = stepsWithSamples(others.get(key)?.members ?? [], frame.steps);
    const keepsMatched = operator === 'and';
    for (const { kinds } of members)
      for (let step = 0; step < frame.steps; step++) if ((present[step] !== 0) !== keepsMatched) kinds[step] = NONE;
  }
  const kept = filtered.filter(hasSamples);
  return operator === 'or' ? mergeEqual(frame, [...left, ...kept]) : kept;
}

// Users search for these errors, and Prometheus' test scripts compare them, so they begin with its texts.
function manyToManyError(group: Labels, side: string, rivals: readonly Series[]): PromQLError {
  const shown = rivals.map(({ labels }) => formatLabels(labels)).sort();
  return new PromQLError(
    'EXECUTION',
    `found duplicate series for the match group ${formatLabels(group)} on the ${side} hand-side of the operation: ` +
      `[${shown.join(', ')}];many-to-many matching not allowed: matching labels must be unique on one side`,
  );
}

/** Returns which member of a group has the sample of each step. Two may not have one while the other side has any. */
function partnersByStep({ labels, members }: Group, otherSide: Uint8Array, side: string): (Series | undefined)[] {
  const partners = new Array<Series | undefined>(otherSide.length);
  for (const member of members) {
    for (let step = 0; step < partners.length; step++) {
      if (member.kinds[step] === NONE || otherSide[step] === 0) continue;
      const rival = partners[step];
      if (rival) throw manyToManyError(labels, side, [rival, member]);
      partners[step] = member;
    }
  }
  return partners;
}

function resultLabels(operation: Operation, matching: Matching, own: Labels, partner: Labels): Labels {
  const labels = dropsName(operation) ? withoutName(own) : own;
  if (!matching.many) return filterLabels(labels, matching);
  return matching.include.reduce((all, name) => withLabel(all, name, labelValue(partner, name)), labels);
}

function multipleMatchesError({ many }: Matching, labels: Labels): PromQLError {
  const rule = many
    ? 'grouping labels must ensure unique matches'
    : 'many-to-one matching must be explicit (group_left/group_right)';
  return new PromQLError(
    'EXECUTION',
    `multiple matches for labels: ${rule}; the match group is ${formatLabels(labels)}`,
  );
}

/** Applies an operator to the matching series of two vectors. */
export function* withVectorInParts(
  frame: Frame,
  operation: Operation,
  matching: Matching,
  left: Vector,
  right: Vector,
): Work<Vector> {
  const isSwapped = matching.many === 'right';
  const [many, one] = isSwapped ? [right, left] : [left, right];
  const apply = sampleOperation(frame, operation.operator);
  const labelsOf = groupLabels(matching);
  const manyGroups = groupBy(many, labelsOf);
  const manySteps = stepsWithSamples(many, frame.steps);
  const resultsOf = new Map<Series, Map<string, Series>>();

  function* pair({ labels, members }: Group, partners: readonly (Series | undefined)[]): Work<void> {
    // The steps that already have a match, for each label set of the result, or for the whole group if it is one to one.
    const matchedSteps = new Map<string, Uint8Array>();
    for (const series of members) {
      const results = new Map<string, Series>();
      resultsOf.set(series, results);
      let partner: Series | undefined;
      let result!: Series;
      let matched: Uint8Array | undefined;
      for (let step = 0; step < frame.steps; step++) {
        if (series.kinds[step] === NONE || !partners[step]) continue;
        if (partners[step] !== partner) {
          partner = partners[step]!;
          const wanted = resultLabels(operation, matching, series.labels, partner.labels);
          const wantedKey = labelsKey(wanted);
          result = results.get(wantedKey) ?? frame.series(wanted);
          results.set(wantedKey, result);
          if (members.length > 1) {
            const key = matching.many ? wantedKey : '';
            matched = matchedSteps.get(key) ?? new Uint8Array(frame.steps);
            matchedSteps.set(key, matched);
          }
        }
        const first = sampleAt(isSwapped ? partner! : series, step)!;
        const outcome = apply(first, sampleAt(isSwapped ? series : partner!, step)!);
        if (outcome === undefined) continue;
        if (matched && matched[step]!++ > 0) throw multipleMatchesError(matching, labels);
        frame.set(result, step, resultOf(outcome, operation.bool, first));
      }
      yield workOf(series, frame.steps);
    }
  }

  for (const [key, group] of groupBy(one, labelsOf)) {
    const partners = partnersByStep(group, manySteps, isSwapped ? 'left' : 'right');
    const matches = manyGroups.get(key);
    if (matches) yield* pair(matches, partners);
  }
  // The results keep the order of their series, which `sort` or `topk` may have set.
  return mergeEqual(frame, many.flatMap((series) => [...(resultsOf.get(series)?.values() ?? [])]).filter(hasSamples));
}

/** `withScalarInParts` without pauses. */
export const vectorWithScalar = atOnce(withScalarInParts);
/** `withVectorInParts` without pauses. */
export const vectorWithVector = atOnce(withVectorInParts);
