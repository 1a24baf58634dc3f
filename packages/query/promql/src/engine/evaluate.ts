// Evaluates a syntax tree from its leaves up. Each node is visited once, and computes all steps.
import { deltaFunctions } from '../functions/deltas.ts';
import { instantFunctions } from '../functions/instant.ts';
import { absent, checkLabelName } from '../functions/label-functions.ts';
import { constantTimeFunctions, type RangeFunctionName, rangeFunctions } from '../functions/over-time.ts';
import { type SampledSeries, Windows } from '../functions/range.ts';
import { isSetOperator } from '../operators.ts';
import type {
  Aggregate,
  Binary,
  Call,
  Expression,
  InstantSelector,
  RangeSelector,
  StringLiteral,
  Subquery,
} from '../parse/ast.ts';
import { aggregateInParts, countValues, quantileInParts, topInParts } from '../vector/aggregate.ts';
import { annotations } from '../vector/annotations.ts';
import { negate, scalarWithScalar, setOperation, withScalarInParts, withVectorInParts } from '../vector/binary.ts';
import { canFold, Fold } from '../vector/fold.ts';
import { type Frame, type Grid, sizeOf } from '../vector/frame.ts';
import { metricName } from '../vector/labels.ts';
import { dropNames, duplicateLabelsError } from '../vector/relabel.ts';
import { FLOAT, HISTOGRAM, hasSamples, NONE, type Scalar, type Series, type Vector } from '../vector/series.ts';
import { workOf, workPerHistogram } from '../vector/work.ts';
import {
  type HistogramUse,
  lastTimeMs,
  readSeries,
  type Scope,
  selectInstant,
  shiftedGrid,
  withoutStale,
} from './select.ts';
import { samplesPerPause } from './session.ts';

const subqueryStepMsDefault = 60_000;

/** Evaluates an expression whose type is `vector`. */
export const evaluateVector = (scope: Scope, node: Expression): Promise<Vector> =>
  evaluate(scope, node) as Promise<Vector>;

/** Evaluates an expression whose type is `scalar`. */
export const evaluateScalar = (scope: Scope, node: Expression): Promise<Scalar> =>
  evaluate(scope, node) as Promise<Scalar>;

async function evaluate(outer: Scope, node: Expression): Promise<Vector | Scalar> {
  const { session } = outer;
  const { used } = session.memory;
  // Awaiting before the descent keeps a long chain of operators from filling the stack.
  await session.options.signal?.throwIfAborted();
  const value = await evaluateNode({ ...outer, histogramUse: histogramUseBelow(node, outer.histogramUse) }, node);
  const size = Array.isArray(value) ? sizeOf(value) : value.length;
  // The operands are garbage now.
  session.memory.used = used + size;
  if (session.recordWork(size)) await session.pause();
  return value;
}

function histogramUseBelow(node: Expression, use: HistogramUse): HistogramUse {
  if (node.kind === 'binary' && (node.operator === '</' || node.operator === '>/')) return 'buckets';
  if (node.kind !== 'call' || !node.name.startsWith('histogram_')) return use;
  return ['histogram_count', 'histogram_sum', 'histogram_avg'].includes(node.name) ? (use ?? 'totals') : 'buckets';
}

async function evaluateNode(scope: Scope, node: Expression): Promise<Vector | Scalar> {
  const frame = scope.session.frame(scope.grid, node.start);
  switch (node.kind) {
    case 'number':
      return frame.scalar(node.value);
    case 'selector':
      return selectInstant(scope, node, 'values');
    case 'negation': {
      const operand = await evaluate(scope, node.operand);
      return Array.isArray(operand) ? negate(frame, operand) : operand.map((value) => -value);
    }
    case 'binary':
      return evaluateBinary(scope, frame, node);
    case 'aggregate':
      return evaluateAggregate(scope, node);
    case 'call':
      return evaluateCall(scope, node);
    default:
      throw new TypeError(`a ${node.type} has no value at each step`);
  }
}

async function evaluateBinary(scope: Scope, frame: Frame, node: Binary): Promise<Vector | Scalar> {
  const { operator, bool, matching } = node;
  const left = await evaluate(scope, node.left);
  const right = await evaluate(scope, node.right);
  if (isSetOperator(operator)) return setOperation(frame, operator, matching, left as Vector, right as Vector);
  const operation = { operator, bool };
  if (Array.isArray(left)) {
    if (Array.isArray(right)) return scope.session.run(withVectorInParts(frame, operation, matching, left, right));
    return scope.session.run(withScalarInParts(frame, operation, left, right, 'right'));
  }
  if (Array.isArray(right)) return scope.session.run(withScalarInParts(frame, operation, right, left, 'left'));
  return scalarWithScalar(frame, operator, left, right);
}

async function evaluateAggregate(scope: Scope, { operator, grouping, parameter, operand }: Aggregate): Promise<Vector> {
  const frame = scope.session.frame(scope.grid, operand.start);
  if (canFold(operator) && yieldsSingly(operand)) {
    const fold = new Fold(frame, operator, grouping, operand.kind === 'call' && !keepsName(operand.name));
    await (operand.kind === 'call'
      ? evaluateCall(scope, operand, fold)
      : selectInstant(scope, operand, 'values', fold));
    return scope.session.run(fold.finish());
  }
  const vector = await evaluateVector(scope, operand);
  switch (operator) {
    case 'count_values': {
      const label = (parameter as StringLiteral).value;
      checkLabelName(label);
      return countValues(frame, label, grouping, vector);
    }
    case 'quantile':
      return scope.session.run(
        quantileInParts(frame, await evaluateScalar(scope, parameter!), grouping, vector, parameter!.start),
      );
    case 'topk':
    case 'bottomk':
      return scope.session.run(topInParts(frame, operator, await evaluateScalar(scope, parameter!), grouping, vector));
    default:
      return scope.session.run(aggregateInParts(frame, operator, grouping, vector));
  }
}

const isRangeFunction = (name: string): name is RangeFunctionName => name in rangeFunctions;

const keepsName = (name: string): boolean => name === 'first_over_time' || name === 'last_over_time';

/** Whether each series of an expression can be computed alone. Series of several metrics may be equal without their names. */
function yieldsSingly(node: Expression): node is InstantSelector | Call {
  if (node.kind !== 'call') return node.kind === 'selector';
  const range = node.args.find((arg) => arg.kind === 'range');
  if (!range || node.name === 'absent_over_time') return false;
  return keepsName(node.name) || range.matchers.some(({ name, values }) => name === '__name__' && values?.size === 1);
}

async function evaluateCall(scope: Scope, node: Call, fold?: Fold): Promise<Vector | Scalar> {
  const { name, args } = node;
  const [first] = args;
  const frame = scope.session.frame(scope.grid, (args.find(({ type }) => type === 'vector') ?? first ?? node).start);
  if (name === 'timestamp' && first?.kind === 'selector')
    return dropNames(frame, await selectInstant(scope, first, 'times'));
  let vector: Vector = [];
  const scalars: Scalar[] = [];
  const strings: string[] = [];
  for (const arg of args) {
    if (arg.type === 'string') strings.push(arg.value);
    else if (arg.type === 'scalar') scalars.push(await evaluateScalar(scope, arg));
    else if (arg.type === 'vector') vector = await evaluateVector(scope, arg);
  }
  if (!isRangeFunction(name)) return instantFunctions[name]({ frame, node, vector, scalars, strings });
  return evaluateRangeCall(scope, frame, name, args.find((arg) => arg.type === 'matrix')!, scalars[0], fold);
}

async function evaluateRangeCall(
  scope: Scope,
  frame: Frame,
  name: RangeFunctionName,
  range: RangeSelector | Subquery,
  parameter: Scalar | undefined,
  fold: Fold | undefined,
): Promise<Vector> {
  const { session } = scope;
  const windows = new Windows(shiftedGrid(scope, range), range.rangeMs);
  const vector: Vector = [];
  const checkedNames = new Set(['']);
  const hasConstantCost = constantTimeFunctions.has(name);
  for await (const batch of evaluateRange(scope, range, name in deltaFunctions)) {
    for (const input of batch) {
      const size = windows.locate(input.timesMs);
      if (size === 0) continue;
      const result = (fold ?? frame).series(input.labels);
      const call = { frame, input, windows, parameter, result };
      const compute = input.deltaStartsMs ? deltaFunctions[name]! : rangeFunctions[name];
      const isCheap = !input.histograms && !input.deltaStartsMs && hasConstantCost;
      if (isCheap || workOf(input, size) <= samplesPerPause) compute(call);
      else {
        // Long windows that overlap can take minutes for one series, so it is computed in parts.
        for (const _ of windows.runs(
          Math.max(samplesPerPause / (input.histograms ? workPerHistogram : 1), input.values.length),
        )) {
          compute(call);
          await session.pause();
        }
      }
      if (name === 'rate' || name === 'increase') checkCounterName(frame, result, checkedNames);
      if (fold) fold.add(result);
      else if (hasSamples(result)) vector.push(result);
      if (session.recordWork(workOf(input, frame.steps + (isCheap ? input.values.length : size))))
        await session.pause();
    }
  }
  if (name === 'absent_over_time') return absent(frame, vector, range);
  if (keepsName(name)) return vector;
  const unnamed = dropNames(frame, vector);
  // Unlike other operations, these functions refuse equal labels even at different steps.
  if (unnamed.length < vector.length) throw duplicateLabelsError();
  return unnamed;
}

function checkCounterName(frame: Frame, { labels, kinds }: Series, checked: Set<string>): void {
  const name = metricName(labels);
  if (checked.has(name) || !kinds.includes(FLOAT)) return;
  checked.add(name);
  if (!/_(total|sum|count|bucket)$/.test(name)) frame.annotate(annotations.possiblyNotCounter(name));
}

/** Yields the series of a range vector in batches, with the samples for the windows of all steps. */
export async function* evaluateRange(
  scope: Scope,
  node: RangeSelector | Subquery,
  keepsDeltas = false,
): AsyncGenerator<SampledSeries[]> {
  const { session } = scope;
  const ends = shiftedGrid(scope, node);
  if (node.kind === 'range') {
    for await (const batch of readSeries(scope, node, ends, node.rangeMs, keepsDeltas)) yield batch.map(withoutStale);
    return;
  }
  // The steps of a subquery are multiples of their length, so they don't depend on the time of the query.
  const stepMs = node.stepMs ?? session.options.subqueryStepMs ?? subqueryStepMsDefault;
  const startMs = (Math.floor((ends.startMs - node.rangeMs) / stepMs) + 1) * stepMs;
  const grid = { startMs, stepMs, steps: Math.floor((lastTimeMs(ends) - startMs) / stepMs) + 1 };
  if (grid.steps <= 0) return;
  // Operators allocate arrays for all steps, even for an empty vector.
  session.memory.reserve(grid.steps);
  for (const series of await evaluateVector({ session, grid, histogramUse: 'buckets' }, node.operand))
    yield [withUnknownResets(toSampled(series, grid))];
}

/** A subquery skips or repeats samples, so a hint about the previous sample doesn't hold in its result. */
function withUnknownResets(series: SampledSeries): SampledSeries {
  const histograms = series.histograms?.map((histogram) =>
    histogram?.hint === 'reset' || histogram?.hint === 'not_reset'
      ? { ...histogram, hint: 'unknown' as const }
      : histogram,
  );
  return { ...series, histograms };
}

/** Lists the samples of a series with their times. */
export function toSampled({ labels, kinds, values, histograms }: Series, { startMs, stepMs }: Grid): SampledSeries {
  let length = 0;
  for (const kind of kinds) if (kind !== NONE) length++;
  const result: SampledSeries = {
    labels,
    timesMs: new Float64Array(length),
    values: new Float64Array(length),
    histograms: histograms && kinds.includes(HISTOGRAM) ? new Array(length).fill(undefined) : undefined,
  };
  for (let step = 0, i = 0; step < kinds.length; step++) {
    if (kinds[step] === NONE) continue;
    if (kinds[step] === HISTOGRAM) result.histograms![i] = histograms![step];
    else result.values[i] = values[step]!;
    result.timesMs[i++] = startMs + step * stepMs;
  }
  return result;
}
