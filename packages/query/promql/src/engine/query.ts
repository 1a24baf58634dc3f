// Instant queries and range queries, as Prometheus' HTTP API defines them.
import { QueryError } from '@signaldb/query-kit/errors';
import { filterSamples, type SampledSeries } from '../functions/range.ts';
import { withBoundaries } from '../functions/range-modifiers.ts';
import type { Expression, InstantSelector, RangeSelector, Subquery } from '../parse/ast.ts';
import { parseQuery } from '../parse/parse.ts';
import { compareLabels } from '../vector/labels.ts';
import { sizeOf } from '../vector/series.ts';
import { evaluateRange, evaluateScalar, evaluateVector, modifiedRanges } from './evaluate.ts';
import { type EvaluateSteps, joinedParts } from './parts.ts';
import { readSeries, type Scope, windowsOf, withTimes } from './select.ts';
import { type QueryOptions, Session } from './session.ts';

/** The times of a range query, in whole milliseconds. The steps begin at `startMs`, and none is after `endMs`. */
export interface StepRangeMs {
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
}

/** The value of a query. Each series of a `vector` has one sample. The series of a `matrix` are sorted by their labels. */
export type QueryValue =
  | { readonly type: 'scalar'; readonly value: number }
  | { readonly type: 'string'; readonly value: string }
  | { readonly type: 'vector' | 'matrix'; readonly series: readonly SampledSeries[] };

/** The value of a query with its annotations. */
export type QueryResult = QueryValue & { readonly warnings: readonly string[]; readonly infos: readonly string[] };

function checkTimes(times: Readonly<Record<string, number>>): void {
  for (const [name, ms] of Object.entries(times))
    if (!Number.isSafeInteger(ms))
      throw new QueryError('BAD_QUERY', `the ${name} must be a whole number of milliseconds, got ${ms}`);
}

const annotated = (session: Session, value: QueryValue): QueryResult => ({
  ...value,
  warnings: session.annotations('warning'),
  infos: session.annotations('info'),
});

const matrixOf = (series: SampledSeries[]): QueryValue => ({
  type: 'matrix',
  series: series.sort((a, b) => compareLabels(a.labels, b.labels)),
});

async function seriesOf(scope: Scope, expression: Expression): Promise<SampledSeries[]> {
  const { session, grid } = scope;
  const evaluate: EvaluateSteps = async (part) =>
    expression.type === 'vector'
      ? evaluateVector(part, expression)
      : [session.frame(part.grid, 0).seriesOf([], await evaluateScalar(part, expression))];
  return [...withTimes(await joinedParts(scope, evaluate, session.options.isLarge), grid)];
}

async function samplesInRange(scope: Scope, node: RangeSelector | Subquery): Promise<SampledSeries[]> {
  const { ends, rangeMs } = windowsOf(scope, node);
  const isInWindow = (timeMs: number) => timeMs > ends.startMs - rangeMs && timeMs <= ends.startMs;
  const ranges = modifiedRanges(scope, node);
  const frame = scope.session.frame(scope.grid, node.start);
  const { budget } = scope.session;
  const result: SampledSeries[] = [];
  for await (const batch of evaluateRange(scope, node)) {
    for (const input of batch) {
      const inWindow = filterSamples(input, (i) => isInWindow(input.timesMs[i]!));
      const series = ranges ? withBoundaries(frame, inWindow, ranges) : inWindow;
      budget.reserve(sizeOf([series]));
      if (series.values.length > 0) result.push(series);
      if (budget.recordWork(input.values.length)) await budget.pause();
    }
  }
  return result;
}

/** What a selector gives, but with the time of each sample. */
async function latestSamples(scope: Scope, node: InstantSelector): Promise<SampledSeries[]> {
  const { ends, rangeMs } = windowsOf(scope, node);
  const result: SampledSeries[] = [];
  for await (const batch of readSeries(scope, node))
    for (const input of batch) {
      const latest = input.timesMs.findLastIndex((timeMs) => timeMs <= ends.startMs);
      if (latest < 0 || input.timesMs[latest]! <= ends.startMs - rangeMs || input.stale?.[latest]) continue;
      const series = filterSamples(input, (i) => i === latest);
      scope.session.budget.reserve(sizeOf([series]));
      result.push(series);
    }
  return result;
}

async function instantValue(scope: Scope, expression: Expression): Promise<QueryValue> {
  if (expression.kind === 'selector' && scope.session.options.keepsSampleTimes)
    return matrixOf(await latestSamples(scope, expression));
  if (expression.type === 'string') return { type: 'string', value: expression.value };
  if (expression.type === 'matrix') return matrixOf(await samplesInRange(scope, expression));
  const series = await seriesOf(scope, expression);
  return expression.type === 'scalar' ? { type: 'scalar', value: series[0]!.values[0]! } : { type: 'vector', series };
}

/**
 * Evaluates a query at one time.
 * @throws QueryError, an error of the source, or the reason of the aborted signal
 */
export async function instantQuery(query: string, timeMs: number, options: QueryOptions): Promise<QueryResult> {
  checkTimes({ time: timeMs });
  const session = new Session(query, { start: timeMs, end: timeMs, step: 0 }, options);
  const scope = { session, grid: { startMs: timeMs, stepMs: 0, steps: 1 }, histogramUse: undefined };
  return annotated(session, await instantValue(scope, options.expression ?? parseQuery(query)));
}

/**
 * Evaluates a query at each step of a time range. The result is a matrix.
 * @throws QueryError, an error of the source, or the reason of the aborted signal
 */
export async function rangeQuery(query: string, range: StepRangeMs, options: QueryOptions): Promise<QueryResult> {
  const { startMs, endMs, stepMs } = range;
  checkTimes({ start: startMs, end: endMs, step: stepMs });
  if (endMs < startMs) throw new QueryError('BAD_QUERY', 'the end of the time range must not be before its start');
  if (stepMs <= 0) throw new QueryError('BAD_QUERY', `the step must be positive, got ${stepMs} ms`);
  const session = new Session(query, { start: startMs, end: endMs, step: endMs > startMs ? stepMs : 0 }, options);
  const steps = Math.floor((endMs - startMs) / stepMs) + 1;
  const { stepsMax } = session.limits;
  if (steps - 1 > stepsMax)
    throw new QueryError('BAD_QUERY', `the time range has more than ${stepsMax} steps; use a longer step`, 'stepsMax');
  const expression = options.expression ?? parseQuery(query, { stepMs, rangeMs: endMs - startMs });
  if (expression.type === 'matrix' || expression.type === 'string')
    throw new QueryError('BAD_QUERY', 'a range query needs an expression that gives a scalar or an instant vector');
  const scope = { session, grid: { startMs, stepMs, steps }, histogramUse: undefined };
  const matrix = matrixOf(await seriesOf(scope, expression));
  options.onUsage?.(session.usage);
  return annotated(session, matrix);
}
