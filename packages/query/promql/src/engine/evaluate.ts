// Evaluates a syntax tree from its leaves up. Each node is visited once, and computes all steps.
import { deltaSpreadMsMax, ofDeltas } from '../functions/deltas.ts';
import { instantFunctions } from '../functions/instant.ts';
import { absent, checkLabelName } from '../functions/label-functions.ts';
import { constantTimeFunctions, type RangeFunctionName, rangeFunctions } from '../functions/over-time.ts';
import type { RangeFunction, SampledSeries } from '../functions/range.ts';
import { type ModifiedRanges, modifiedFunction } from '../functions/range-modifiers.ts';
import { takesRuns } from '../functions/run-states.ts';
import { addBySender, counterFunctions } from '../functions/senders.ts';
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
import { isOrdered } from '../parse/walk.ts';
import { aggregate, aggregateTop, countValues } from '../vector/aggregate.ts';
import { annotations } from '../vector/annotations.ts';
import { negate, scalarWithScalar, setOperation, vectorWithScalar, vectorWithVector } from '../vector/binary.ts';
import { workOf, workPerHistogram, workPerPause } from '../vector/budget.ts';
import { canFold, Fold, InnerFold, NeedsLabels } from '../vector/fold.ts';
import type { Frame } from '../vector/frame.ts';
import { metricName } from '../vector/labels.ts';
import { aggregateQuantile, checkQuantiles } from '../vector/reduce.ts';
import { dropNames } from '../vector/relabel.ts';
import { limitRatio } from '../vector/sampling.ts';
import { hasFloats, type Scalar, type Series, sizeOf, type Vector } from '../vector/series.ts';
import { evaluateInfo } from './info.ts';
import { consumerOfLeft, keepsName, yieldsSingly } from './operands.ts';
import { type EvaluateSteps, exceeds, foldedParts, joinedParts } from './parts.ts';
import {
  type Consumer,
  endSeries,
  type HistogramUse,
  lastTimeMs,
  readSeries,
  type Scope,
  type SeriesUse,
  selectInstant,
  shiftedGrid,
  streamsSeries,
  windowsOf,
  withoutStale,
  withTimes,
} from './select.ts';
import { longWindowMsMin, type WalkedCall, walkWindows } from './walk-windows.ts';

const subqueryStepMsDefault = 60_000;
/** The times of a subquery's series take memory, so they are made in batches of about this many. */
const subqueryBatchSamples = 4096;

/** Evaluates an expression whose type is `vector`. */
export const evaluateVector = (scope: Scope, node: Expression): Promise<Vector> =>
  evaluate(scope, node) as Promise<Vector>;

/** Evaluates an expression whose type is `scalar`. */
export const evaluateScalar = (scope: Scope, node: Expression): Promise<Scalar> =>
  evaluate(scope, node) as Promise<Scalar>;

async function evaluate(outer: Scope, node: Expression, consumer?: Consumer): Promise<Vector | Scalar> {
  const { budget, options } = outer.session;
  const { used } = budget;
  // Awaiting before the descent keeps a long chain of operators from filling the stack.
  await options.signal?.throwIfAborted();
  const value = await evaluateNode(
    { ...outer, histogramUse: histogramUseBelow(node, outer.histogramUse) },
    node,
    consumer,
  );
  const size = Array.isArray(value) ? sizeOf(value, outer.grid.steps) : value.length;
  // The operands are garbage now.
  budget.used = used + size;
  if (budget.recordWork(size)) await budget.pause();
  return value;
}

function histogramUseBelow(node: Expression, use: HistogramUse): HistogramUse {
  if ('operator' in node && ['</', '>/', '==', '!=', 'count_values'].includes(node.operator)) return 'buckets';
  if (node.kind === 'call' && node.name === 'changes') return 'buckets';
  if (node.kind !== 'call' || !node.name.startsWith('histogram_')) return use;
  return ['histogram_count', 'histogram_sum', 'histogram_avg'].includes(node.name) ? (use ?? 'totals') : 'buckets';
}

async function evaluateNode(scope: Scope, node: Expression, consumer?: Consumer): Promise<Vector | Scalar> {
  const frame = scope.session.frame(scope.grid, node.start);
  switch (node.kind) {
    case 'number':
      return frame.scalar(node.value);
    case 'selector':
      return (await evaluateByWalk(scope, node)) ?? selectInstant(scope, node, 'values', consumer);
    case 'negation': {
      const operand = await evaluate(scope, node.operand);
      return Array.isArray(operand) ? negate(frame, operand) : operand.map((value) => -value);
    }
    case 'binary':
      return evaluateBinary(scope, frame, node);
    case 'aggregate':
      return evaluateAggregate(scope, node);
    case 'call':
      return (await evaluateByWalk(scope, node)) ?? evaluateCall(scope, node, consumer);
    default:
      throw new TypeError(`a ${node.type} has no value at each step`);
  }
}

async function evaluateBinary(scope: Scope, frame: Frame, node: Binary): Promise<Vector | Scalar> {
  const { operator, bool, matching } = node;
  const left = await evaluate(scope, node.left, consumerOfLeft(node));
  const right = await evaluate(scope, node.right);
  if (isSetOperator(operator)) return setOperation(frame, operator, matching, left as Vector, right as Vector);
  const operation = { operator, bool };
  if (Array.isArray(left)) {
    if (Array.isArray(right)) return vectorWithVector(frame, operation, matching, left, right);
    return vectorWithScalar(frame, operation, left, right, 'right');
  }
  if (Array.isArray(right)) return vectorWithScalar(frame, operation, right, left, 'left');
  return scalarWithScalar(frame, operator, left, right);
}

/** With churn, a long window may have more groups of an inner aggregation than a query can hold. Its steps can't be divided. */
async function evaluateNested(scope: Scope, outer: Aggregate): Promise<Vector | undefined> {
  const { session, grid } = scope;
  const inner = outer.operand;
  if (inner.kind !== 'aggregate' || inner.operand.kind !== 'call' || !yieldsSingly(inner.operand)) return undefined;
  const [{ operator, grouping, operand }, outerOperator] = [inner, outer.operator];
  const isLong = inner.operand.args.some((arg) => arg.kind === 'range' && arg.rangeMs >= longWindowMsMin);
  const keepsFewer = !outer.grouping.without && outer.grouping.names.every((name) => grouping.names.includes(name));
  const isByLabels = !grouping.without && !grouping.names.some((name) => name.startsWith('__'));
  if (!isLong || !keepsFewer || !isByLabels || !canFold(operator) || !canFold(outerOperator)) return undefined;
  const createFold = (): Fold => {
    const outerFold = new Fold(session.frame(grid, inner.start), outerOperator, outer.grouping);
    return new InnerFold(session.frame(grid, operand.start), operator, grouping, outerFold);
  };
  const mark = session.mark();
  return evaluateFolded(scope, inner.operand, createFold).catch((error) => {
    if (!(error instanceof NeedsLabels)) throw error;
    session.resetTo(mark, { hasFailed: true });
    return undefined;
  });
}

async function evaluateAggregate(scope: Scope, node: Aggregate): Promise<Vector> {
  const { operator, grouping, parameter, operand } = node;
  const nested = operand.kind === 'aggregate' && (await evaluateNested(scope, node));
  if (nested) return nested;
  const frame = scope.session.frame(scope.grid, operand.start);
  if (canFold(operator) && yieldsSingly(operand)) {
    const createFold = () => new Fold(frame, operator, grouping, operand.kind === 'call' && !keepsName(operand.name));
    return evaluateFolded(scope, operand, createFold);
  }
  const vector = await evaluateVector(scope, operand);
  switch (operator) {
    case 'count_values': {
      const label = (parameter as StringLiteral).value;
      checkLabelName(label);
      return countValues(frame, label, grouping, vector);
    }
    case 'quantile': {
      const quantiles = await evaluateScalar(scope, parameter!);
      checkQuantiles(frame, quantiles, parameter!.start);
      return aggregateQuantile(frame, quantiles, grouping, vector);
    }
    case 'topk':
    case 'bottomk':
    case 'limitk': {
      const sizes = await evaluateScalar(scope, parameter!);
      return aggregateTop(frame, operator, sizes, grouping, vector, isOrdered(operand, scope.grid.stepMs === 0));
    }
    case 'limit_ratio':
      return limitRatio(frame, await evaluateScalar(scope, parameter!), vector, parameter!.start);
    default:
      return aggregate(frame, operator, grouping, vector);
  }
}

async function evaluateFolded(scope: Scope, operand: InstantSelector | Call, createFold: () => Fold): Promise<Vector> {
  const walked = await evaluateByWalk(scope, operand, { createFold });
  if (walked) return walked;
  const fold = createFold();
  try {
    await (operand.kind === 'call'
      ? evaluateCall(scope, operand, { fold })
      : selectInstant(scope, operand, 'values', { fold }));
  } catch (error) {
    const hasTooManySeries = exceeds(error, 'seriesMax') && fold.size === 0;
    const retried = hasTooManySeries && (await evaluateByWalk(scope, operand, { createFold, hasTooManySeries }));
    if (retried) return retried;
    throw error;
  }
  return fold.finish();
}

const isRangeFunction = (name: string): name is RangeFunctionName => name in rangeFunctions;

/** Returns nothing unless both the source and the function support a walk through time. */
async function evaluateByWalk(
  scope: Scope,
  node: InstantSelector | Call,
  { createFold, hasTooManySeries }: Pick<WalkedCall, 'createFold' | 'hasTooManySeries'> = {},
): Promise<Vector | undefined> {
  if (!scope.session.options.source.walk) return undefined;
  const name = node.kind === 'call' ? node.name : 'last_over_time';
  const selector = node.kind === 'call' ? node.args.find((arg) => arg.kind === 'range') : node;
  const runFunction = isRangeFunction(name) && rangeFunctions[name];
  if (!runFunction || !takesRuns(runFunction) || !selector || selector.modifier) return undefined;
  const frame = scope.session.frame(scope.grid, selector.start);
  const isCounted = counterFunctions.has(name);
  const walked = await walkWindows(scope, frame, { selector, runFunction, isCounted, createFold, hasTooManySeries });
  if (!walked) return undefined;
  const checkedNames = new Set(['']);
  for (const series of name === 'rate' || name === 'increase' ? walked.vector : [])
    checkCounterName(frame, createFold ? { ...series, labels: ['__name__', walked.name] } : series, checkedNames);
  return createFold || keepsName(name) ? walked.vector : dropNames(frame, walked.vector);
}

async function evaluateCall(scope: Scope, node: Call, consumer: Consumer = {}): Promise<Vector | Scalar> {
  const { name, args } = node;
  const [first] = args;
  const frame = scope.session.frame(scope.grid, (args.find(({ type }) => type === 'vector') ?? first ?? node).start);
  if (name === 'timestamp' && first?.kind === 'selector')
    return dropNames(frame, await selectInstant(scope, first, 'times'));
  if (name === 'info') return evaluateInfo(scope, frame, node, await evaluateVector(scope, first!));
  let vector: Vector = [];
  const scalars: Scalar[] = [];
  const strings: string[] = [];
  for (const arg of args) {
    if (arg.type === 'string') strings.push(arg.value);
    else if (arg.type === 'scalar') scalars.push(await evaluateScalar(scope, arg));
    else if (arg.type === 'vector') vector = await evaluateVector(scope, arg);
  }
  if (!isRangeFunction(name))
    return instantFunctions[name]({ frame, node, vector, scalars, strings, edgesMs: scope.session.edgesMs });
  const range = args.find((arg) => arg.type === 'matrix')!;
  const whole = (): Promise<Vector> => evaluateRangeCall(scope, frame, name, range, scalars, consumer);
  return range.kind === 'subquery' ? evaluateSubqueryCall(scope, name, range, whole) : whole();
}

/** If a subquery's samples don't fit, a function that can take them in runs gets them part by part. */
async function evaluateSubqueryCall(
  scope: Scope,
  name: RangeFunctionName,
  node: Subquery,
  whole: () => Promise<Vector>,
): Promise<Vector> {
  const { session } = scope;
  const mark = session.mark();
  try {
    return await whole();
  } catch (error) {
    const runFunction = rangeFunctions[name];
    if (!takesRuns(runFunction) || !exceeds(error, 'samplesMax') || !session.mayDivide()) throw error;
    session.resetTo(mark, { hasFailed: true });
    const frame = session.frame(scope.grid, node.start);
    // With `@`, all steps have the same window.
    const own = node.at === undefined ? scope : { ...scope, grid: { ...scope.grid, steps: 1 } };
    const call = { frame: session.frame(own.grid, node.start), runFunction, ends: shiftedGrid(own, node) };
    const operand: EvaluateSteps = (part) => evaluateVector(part, node.operand);
    const folded = await foldedParts(scopeWithin(own, node), operand, { ...call, rangeMs: node.rangeMs });
    if (!folded) throw error;
    const repeated = ({ labels, values }: Series): Series =>
      frame.seriesOf(labels, new Float64Array(frame.steps).fill(values[0]!));
    const vector = own === scope ? folded : folded.map(repeated);
    const checkedNames = new Set(['']);
    for (const series of name === 'rate' || name === 'increase' ? vector : [])
      checkCounterName(frame, series, checkedNames);
    return keepsName(name) ? vector : dropNames(frame, vector);
  }
}

/** The steps of a subquery are multiples of their length, so they don't depend on the time of the query. */
function scopeWithin(scope: Scope, node: Subquery): Scope {
  const { session } = scope;
  const ends = shiftedGrid(scope, node);
  const stepMs = node.stepMs ?? session.options.subqueryStepMs ?? subqueryStepMsDefault;
  const startMs = (Math.floor((ends.startMs - node.rangeMs) / stepMs) + 1) * stepMs;
  const steps = Math.max(0, Math.floor((lastTimeMs(ends) - startMs) / stepMs) + 1);
  // Some operators allocate arrays for all steps, even for an empty vector.
  session.budget.reserve(steps);
  return { session, grid: { startMs, stepMs, steps }, histogramUse: 'buckets' };
}

/** Undefined unless the node is a selector with `anchored` or `smoothed`. */
export function modifiedRanges(scope: Scope, node: RangeSelector | Subquery): ModifiedRanges | undefined {
  if (node.kind === 'subquery' || !node.modifier) return undefined;
  return { modifier: node.modifier, ends: shiftedGrid(scope, node), rangeMs: node.rangeMs };
}

async function evaluateRangeCall(
  scope: Scope,
  frame: Frame,
  name: RangeFunctionName,
  range: RangeSelector | Subquery,
  scalars: readonly Scalar[],
  consumer: Consumer,
): Promise<Vector> {
  const { fold } = consumer;
  const { budget } = frame;
  const ranges = modifiedRanges(scope, range);
  const modified = ranges && modifiedFunction(name, ranges);
  const windows = windowsOf(scope, range);
  const vector: Vector = [];
  const checkedNames = new Set(['']);
  const aheadMs = modified ? 0 : Math.max(0, deltaSpreadMsMax - range.rangeMs);
  const hasConstantCost = !modified && constantTimeFunctions.has(name);
  const isStreamed = fold !== undefined && (range.rangeMs >= longWindowMsMin || streamsSeries(scope, windows.ends));
  const prepare = ({ timesMs, deltaStartsMs }: SampledSeries): RangeFunction => {
    // The rate of a window may come from a delta that ends after it.
    windows.locate(timesMs, deltaStartsMs && name === 'rate' ? aheadMs : 0);
    return modified ?? (deltaStartsMs ? ofDeltas(name) : rangeFunctions[name]);
  };
  const use = { usedLabels: fold?.usedLabels, isStreamed, isCounted: counterFunctions.has(name) };
  for await (const batch of evaluateRange(scope, range, use)) {
    const groups = fold?.size ?? 0;
    for (const input of batch) {
      const compute = prepare(input);
      const isCheap = !input.histograms && !input.deltaStartsMs && !input.baselines && hasConstantCost;
      const work = workOf(input, windows.count + (isCheap ? input.values.length : windows.size));
      // Long windows that overlap can take minutes for one series, so it is computed in runs.
      const runSize = Math.max(workPerPause / (input.histograms ? workPerHistogram : 1), input.values.length);
      if (input.senders) await addBySender({ frame, input, windows, scalars }, prepare);
      else
        for (let first = 0, end = 0; first < windows.count; first = end) {
          end = isCheap || work <= workPerPause ? windows.count : windows.endOfRun(first, runSize);
          compute({ frame, input, windows, first, end, scalars });
          if (end < windows.count) await budget.pause();
        }
      const result = endSeries(frame, input.labels, vector, consumer);
      if (name === 'rate' || name === 'increase') checkCounterName(frame, result, checkedNames);
      if (budget.recordWork(work)) await budget.pause();
    }
    if (isStreamed) scope.session.countSeries(fold.size - groups);
  }
  if (name === 'absent_over_time') return absent(frame, vector, range);
  return keepsName(name) ? vector : dropNames(frame, vector);
}

function checkCounterName(frame: Frame, series: Series, checked: Set<string>): void {
  const name = metricName(series.labels);
  if (checked.has(name) || !hasFloats(series)) return;
  checked.add(name);
  if (!/_(total|sum|count|bucket)$/.test(name)) frame.annotate(annotations.possiblyNotCounter(name));
}

/** Yields the series of a range vector in batches, with the samples for the windows of all steps. */
export async function* evaluateRange(
  scope: Scope,
  node: RangeSelector | Subquery,
  use?: SeriesUse,
): AsyncGenerator<SampledSeries[]> {
  if (node.kind === 'range') {
    for await (const batch of readSeries(scope, node, use)) yield batch.map(withoutStale);
    return;
  }
  const inner = scopeWithin(scope, node);
  const { grid } = inner;
  if (grid.steps === 0) return;
  const vector = await joinedParts(inner, (part) => evaluateVector(part, node.operand));
  let batch: SampledSeries[] = [];
  for (const series of withTimes(vector, grid)) {
    if (batch.push(series.histograms ? withUnknownResets(series) : series) * grid.steps < subqueryBatchSamples)
      continue;
    yield batch;
    batch = [];
  }
  yield batch;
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
