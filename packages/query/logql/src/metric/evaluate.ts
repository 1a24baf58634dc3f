// Evaluates the operators of a metric query, for all steps at once. The caller evaluates the range aggregations.

import {
  aggregate,
  aggregateTop,
  Budget,
  compareFloats,
  compareLabels,
  computeLabels,
  Frame,
  type Grouping,
  hasSamples,
  isComparison,
  isSetOperator,
  type Labels,
  labelsFrom,
  labelValue,
  mergeEqual,
  setOperation,
  sizeOf,
  type Vector,
  vectorWithScalar,
  vectorWithVector,
  withLabel,
  workOfReplacement,
} from '@signaldb/promql/vector';
import { QueryError } from '@signaldb/query-kit/errors';
import { stepsMax } from '@signaldb/query-kit/time';
import type {
  Binary,
  Expression,
  LabelReplace,
  LogQuery,
  MetricQuery,
  RangeAggregation,
  VectorAggregation,
} from '../ast.ts';
import { templatesOf } from '../pipeline/usage.ts';
import { Leaders } from './leaders.ts';

/** The times of evaluation, from `startNs` up to and including `endNs`. An instant query has the step 0. */
export interface Steps {
  readonly startNs: bigint;
  readonly endNs: bigint;
  readonly stepNs: bigint;
}

/** What a range aggregation is evaluated for. */
export interface RangeRequest {
  readonly range: RangeAggregation;
  readonly timesNs: readonly bigint[];
  /** It allocates the series. */
  readonly frame: Frame;
  /** Whether the series are the result of the query. Then it is enough to return one more than `seriesMax`. */
  readonly isResult: boolean;
  /** Set below `topk` and `bottomk`. Samples that it doesn't admit may be left out. */
  readonly leaders?: Leaders | undefined;
}

/** Evaluates a range aggregation. For `absent_over_time`, it counts the samples. */
export type RangeSource = (request: RangeRequest) => Promise<Vector>;

export interface EvaluateOptions extends Steps {
  /** The greatest number of series in the result. */
  readonly seriesMax?: number | undefined;
  /** Whether a result with too many series is cut, with a warning. Otherwise it is an error. */
  readonly partial?: boolean | undefined;
  /** The number of samples in memory at one time. */
  readonly samplesMax?: number | undefined;
  /** Awaited between and within operators. */
  readonly pause?: () => Promise<void>;
}

/** The answer to a metric query. A scalar is one series without labels. */
export interface MetricResult {
  readonly type: 'scalar' | 'vector' | 'matrix';
  readonly series: readonly {
    readonly labels: Labels;
    readonly timesMs: Float64Array;
    readonly values: Float64Array;
  }[];
  readonly warnings: string[];
}

const labelLengthMax = 64 * 1024;
const allTogether: Grouping = { without: false, names: [] };

/** The sum of these functions over some series is the function of all their lines. */
const additive = ['count_over_time', 'rate', 'bytes_over_time', 'bytes_rate', 'sum_over_time'];

/** Replaces a sum by a grouping of its range aggregation, so that the series before the sum are never built. */
function withSumInRange(query: MetricQuery): MetricQuery {
  if (query.type !== 'aggregation' || query.operator !== 'sum') return query;
  const { operand, grouping = allTogether } = query;
  if (operand.type !== 'range' || !additive.includes(operand.operator)) return query;
  // With `without`, the sum still has to remove empty labels.
  return grouping.without ? { ...query, operand: { ...operand, grouping } } : { ...operand, grouping };
}

/** The greatest of some maxima is the maximum of all their lines, so the series in between are never built either. */
function withExtremeInRange(query: MetricQuery): MetricQuery {
  if (query.type !== 'aggregation') return query;
  const { operator, operand, grouping = allTogether } = query;
  if ((operator !== 'max' && operator !== 'min') || grouping.without) return query;
  if (operand.type !== 'range' || operand.operator !== `${operator}_over_time` || operand.grouping) return query;
  // Without a grouping of their own, series lack the label of `unwrap`.
  const names = grouping.names.filter((name) => name !== operand.unwrap?.name);
  return { ...query, operand: { ...operand, grouping: { without: false, names }, isGroupedEarly: true } };
}

/** As in Loki, operators that change or match labels take an empty label as none. */
const withoutEmpty = (labels: Labels): Labels =>
  labels.includes('') ? labels.filter((_, i) => labels[i | 1] !== '') : labels;

/** The series share their samples with the given ones. */
const withoutEmptyLabels = (vector: Vector): Vector =>
  vector.map((series) => ({ ...series, labels: withoutEmpty(series.labels) }));

type EvaluateRange = (range: RangeAggregation, leaders?: Leaders) => Promise<Vector>;

class Evaluation {
  readonly #frame: Frame;
  readonly #source: EvaluateRange;
  readonly #options: EvaluateOptions;

  constructor(frame: Frame, source: EvaluateRange, options: EvaluateOptions) {
    this.#frame = frame;
    this.#source = source;
    this.#options = options;
  }

  async vector(query: MetricQuery, leaders?: Leaders): Promise<Vector> {
    const { budget, steps } = this.#frame;
    const used = budget.used;
    const vector = await this.#evaluate(withExtremeInRange(withSumInRange(query)), leaders);
    // The operands are no longer in memory.
    budget.used = used + sizeOf(vector, steps);
    await budget.pause();
    return vector;
  }

  async #evaluate(query: MetricQuery, leaders: Leaders | undefined): Promise<Vector> {
    switch (query.type) {
      case 'number':
      case 'vector':
        return [this.#constant([], query.value)];
      case 'range':
        return query.operator === 'absent_over_time' ? this.#absent(query) : this.#source(query, leaders);
      case 'aggregation':
        return this.#aggregation(query);
      case 'binary':
        return this.#binary(query);
      case 'label_replace': {
        const operand = await this.vector(query.operand);
        const work = workOfReplacement(query.replacement);
        // Series may become equal, which is fine for an aggregation around this.
        return computeLabels(this.#frame.budget, operand, work, (labels) => replaceLabel(query, labels));
      }
    }
  }

  #constant(labels: Labels, value: number): Vector[number] {
    return this.#frame.seriesOf(labels, this.#frame.scalar(value));
  }

  /** The result has the labels whose value the selector fixes. */
  async #absent(range: RangeAggregation): Promise<Vector> {
    const byName = [...Map.groupBy(range.logs.matchers, ({ name }) => name).values()];
    const fixed = byName.flatMap(([matcher, ...others]) =>
      matcher!.operator === '=' && others.length === 0 ? [[matcher!.name, matcher!.value] as const] : [],
    );
    const absent = this.#constant(labelsFrom(fixed), 1);
    return setOperation(this.#frame, 'unless', { without: false, names: [] }, [absent], await this.#source(range));
  }

  async #aggregation({ operator, parameter, grouping = allTogether, operand }: VectorAggregation): Promise<Vector> {
    if (operator === 'approx_topk' && this.#options.stepNs > 0n)
      throw new QueryError('BAD_QUERY', 'approx_topk is only supported for instant queries; use topk');
    const isTop = operator === 'topk' || operator === 'bottomk' || operator === 'approx_topk';
    const isOneGroup = !grouping.without && grouping.names.length === 0;
    const sign = operator === 'bottomk' ? -1 : 1;
    let vector = await this.vector(operand, isTop && isOneGroup ? Leaders.of(parameter!, sign) : undefined);
    if (operator === 'sort' || operator === 'sort_desc')
      return vector.sort((a, b) => compareFloats(a.values[0]!, b.values[0]!, operator === 'sort' ? 1 : -1));
    if (!isTop)
      return aggregate(this.#frame, operator, grouping, grouping.without ? withoutEmptyLabels(vector) : vector);
    if (this.#frame.steps === 1 && isOneGroup) vector = candidatesOf(vector, parameter!, sign);
    // Of equal values, those with the first labels are taken.
    vector.sort((a, b) => compareLabels(a.labels, b.labels));
    return aggregateTop(
      this.#frame,
      operator === 'bottomk' ? operator : 'topk',
      this.#frame.scalar(parameter!),
      grouping,
      vector,
    );
  }

  async #binary({
    operator,
    bool,
    matching = { without: true, names: [], include: [] },
    left,
    right,
  }: Binary): Promise<Vector> {
    const frame = this.#frame;
    const [first, second] = [await this.vector(left), await this.vector(right)];
    if (isSetOperator(operator)) {
      // The result keeps its empty labels.
      return setOperation(
        frame,
        operator,
        { ...matching, labelsOf: ({ labels }) => withoutEmpty(labels) },
        first,
        second,
      );
    }
    // This makes the result of a division by 0 NaN.
    if (operator === '/')
      for (const { values } of second) for (let step = 0; step < values.length; step++) values[step] ||= NaN;
    const operation = { operator, bool: bool && isComparison(operator) };
    if (left.type === 'number') return vectorWithScalar(frame, operation, second, first[0]!.values, 'left');
    if (right.type === 'number') return vectorWithScalar(frame, operation, first, second[0]!.values, 'right');
    return vectorWithVector(frame, operation, matching, withoutEmptyLabels(first), withoutEmptyLabels(second));
  }
}

/** The series of one step that may be among the `count` greatest, or the least for the sign -1. Sorting labels is slow. */
function candidatesOf(vector: Vector, count: number, sign: 1 | -1): Vector {
  // NaN loses against any number.
  const keys = Float64Array.from(vector, ({ values }) =>
    Number.isNaN(sign * values[0]!) ? -Infinity : sign * values[0]!,
  );
  const least = keys.toSorted()[keys.length - count] ?? -Infinity;
  return vector.filter((_, i) => keys[i]! >= least);
}

function replaceLabel({ name, replacement, from, regexp }: LabelReplace, labels: Labels): Labels {
  const groups = regexp.first(labelValue(labels, from));
  if (!groups) return labels;
  const value = regexp.expand(replacement, groups, (length) => {
    if (length > labelLengthMax)
      throw new QueryError('LIMIT', `label_replace gives a value of more than ${labelLengthMax} characters`);
  });
  return withLabel(withoutEmpty(labels), name, value);
}

function timesOf({ startNs, endNs, stepNs }: Steps): bigint[] {
  if (endNs < startNs || stepNs < 0n)
    throw new QueryError('BAD_QUERY', 'the end must not be before the start, and the step must not be negative');
  const last = stepNs === 0n ? 0 : Number((endNs - startNs) / stepNs);
  if (last > stepsMax)
    throw new QueryError(
      'BAD_QUERY',
      `exceeded maximum resolution of ${stepsMax} points per time series; use a longer step`,
    );
  return Array.from({ length: last + 1 }, (_, step) => startNs + BigInt(step) * stepNs);
}

const isSorted = (query: MetricQuery): boolean =>
  query.type === 'aggregation'
    ? query.operator.startsWith('sort') || isSorted(query.operand)
    : query.type === 'binary'
      ? isSorted(query.left) || isSorted(query.right)
      : query.type === 'label_replace' && isSorted(query.operand);

/**
 * Evaluates a metric query. The series are ordered by their labels, unless an instant query has `sort` or `sort_desc`.
 * @throws QueryError
 */
export async function evaluateQuery(
  query: MetricQuery,
  source: RangeSource,
  options: EvaluateOptions,
): Promise<MetricResult> {
  const { seriesMax = Infinity, samplesMax = 50_000_000, partial, stepNs } = options;
  const timesNs = timesOf(options);
  const timesMs = Float64Array.from(timesNs, (ns) => Number(ns / 1_000_000n));
  const grid = { startMs: timesMs[0]!, stepMs: Number(stepNs) / 1e6, steps: timesNs.length };
  const frame = new Frame(grid, new Budget(samplesMax, options.pause), () => {});
  const root = withSumInRange(query);
  const evaluation = new Evaluation(
    frame,
    (range, leaders) => source({ range, leaders, timesNs, frame, isResult: range === root }),
    options,
  );
  const vector = await evaluation
    .vector(root)
    .then((all) => (stepNs > 0n && root.type !== 'range' ? mergeEqual(frame, all) : all).filter(hasSamples));
  if (stepNs > 0n || !isSorted(query)) vector.sort((a, b) => compareLabels(a.labels, b.labels));
  const excess = `maximum number of series (${seriesMax}) reached for a single query`;
  if (vector.length > seriesMax && !partial)
    throw new QueryError('LIMIT', `${excess}; aggregate with sum by (…) or topk, or remove labels with keep or drop`);
  const series = vector.slice(0, seriesMax).map(({ labels, steps, values }) => {
    return { labels, timesMs: new Float64Array(steps).map((step) => timesMs[step]!), values };
  });
  const type = stepNs > 0n ? 'matrix' : query.type === 'number' ? 'scalar' : 'vector';
  return { type, series, warnings: vector.length > seriesMax ? [`${excess}; returning partial results`] : [] };
}

/** The range aggregations of a query. Each of them scans the lines. */
export function rangesIn(query: MetricQuery): RangeAggregation[] {
  if (query.type === 'range') return [query];
  if (query.type === 'binary') return [...rangesIn(query.left), ...rangesIn(query.right)];
  return 'operand' in query ? rangesIn(query.operand) : [];
}

/** The least and the greatest time of the lines that a query reads. Undefined if it reads none. */
export function timesRead(
  query: Expression,
  { startNs, endNs }: Omit<Steps, 'stepNs'>,
): { min: bigint; max: bigint } | undefined {
  if (query.type === 'logs') return { min: startNs, max: endNs - 1n };
  const bounds = rangesIn(query).flatMap(({ rangeNs, offsetNs }) => [
    startNs - offsetNs - rangeNs + 1n,
    endNs - offsetNs,
  ]);
  bounds.sort((a, b) => Number(a - b));
  return bounds.length === 0 ? undefined : { min: bounds[0]!, max: bounds.at(-1)! };
}

/** Whether a template of the query may read the current time, so that its result can't be kept. */
export const readsClock = (query: LogQuery | MetricQuery): boolean =>
  (query.type === 'logs' ? [query] : rangesIn(query).map(({ logs }) => logs)).some(({ stages }) =>
    stages.flatMap(templatesOf).some(({ source }) => /\b(?:now|date)\b/.test(source)),
  );
