// Evaluates the steps of a query or a subquery in parts that fit its limits, so that only the result grows with the steps.
// With churn, a long range also has many times the series of any moment.
import { QueryError } from '@signaldb/query-kit/errors';
import { OpenWindows, TooManyWindows } from '../functions/open-windows.ts';
import type { RunFunction } from '../functions/run-states.ts';
import { Fold } from '../vector/fold.ts';
import type { Frame, Grid } from '../vector/frame.ts';
import { LabelGroups } from '../vector/label-groups.ts';
import { type Sample, sampleOf, sizeOf, type Vector } from '../vector/series.ts';
import { isDivisible, type Scope, withTimes } from './select.ts';

/** Evaluates an expression at the steps of a scope. */
export type EvaluateSteps = (scope: Scope) => Promise<Vector>;

interface Part {
  readonly grid: Grid;
  /** The number of its first step in the whole grid. */
  readonly firstStep: number;
  readonly vector: Vector;
  /** The characters of the labels that it has computed. */
  readonly labelChars: number;
}

/** Each failed attempt reads indexes, so the parts shrink fast. */
const divisor = 4;
/** The first part of a large range. The others are sized by its series, so that each has about this many hours of series. */
const firstPartMs = 6 * 3_600_000;
const partSeriesMs = 100_000 * 3_600_000;
const partMsMin = 3_600_000;
const growthMax = 16;

export const exceeds = (error: unknown, limit: 'samplesMax' | 'seriesMax'): boolean =>
  error instanceof QueryError && error.limit === limit;

/** Yields ever shorter parts until they fit. Unless a part is the whole grid, nothing of it counts after the yield. */
async function* partsOf(scope: Scope, evaluate: EvaluateSteps, isLarge = false): AsyncGenerator<Part> {
  const { session } = scope;
  const { startMs, stepMs, steps } = scope.grid;
  let isSizedBySeries = isLarge && (steps - 1) * stepMs > 2 * firstPartMs;
  let length = isSizedBySeries ? Math.ceil(firstPartMs / stepMs) : steps;
  for (let firstStep = 0; firstStep < steps;) {
    const grid = { startMs: startMs + firstStep * stepMs, stepMs, steps: Math.min(length, steps - firstStep) };
    const mark = session.mark();
    let vector: Vector;
    try {
      vector = await evaluate({ ...scope, grid });
    } catch (error) {
      const canShrink = exceeds(error, 'seriesMax')
        ? isDivisible(grid)
        : exceeds(error, 'samplesMax') && grid.steps > 1;
      if (!canShrink || !session.mayDivide()) throw error;
      session.resetTo(mark, { hasFailed: true });
      length = Math.ceil(grid.steps / divisor);
      isSizedBySeries = false;
      continue;
    }
    const after = session.mark();
    if (grid.steps < steps) session.resetTo(mark, { hasFailed: false });
    yield { grid, firstStep, vector, labelChars: after.budget.labelChars - mark.budget.labelChars };
    firstStep += grid.steps;
    const fittingMs = Math.max(partMsMin, partSeriesMs / (after.readSeries - mark.readSeries));
    if (isSizedBySeries) length = Math.ceil(Math.min(growthMax * length, fittingMs / stepMs));
  }
}

/** The series of all steps. If they were divided, the result alone has to keep the limits, and so does each part. */
export async function joinedParts(scope: Scope, evaluate: EvaluateSteps, isLarge = false): Promise<Vector> {
  const { session, grid } = scope;
  const { budget } = session;
  const before = session.mark();
  const groups = new LabelGroups();
  // A part's series take more memory than their few samples, so only those are kept.
  const joined: { readonly steps: number[]; readonly samples: Sample[] }[] = [];
  let [size, labelChars] = [0, 0];
  const count = (): void => {
    budget.reserve(size);
    budget.reserveLabelChars(labelChars);
    session.countSeries(groups.size);
  };
  for await (const part of partsOf(scope, evaluate, isLarge)) {
    if (part.grid.steps === grid.steps) return part.vector;
    const known = groups.size;
    for (const series of part.vector) {
      const group = groups.numberOf(series.labels);
      joined[group] ??= { steps: [], samples: [] };
      const { steps, samples } = joined[group];
      for (let i = 0; i < series.steps.length; i++) {
        steps.push(part.firstStep + series.steps[i]!);
        samples.push(sampleOf(series, i));
      }
    }
    size += sizeOf(part.vector);
    if (groups.size > known) labelChars += (part.labelChars * (groups.size - known)) / part.vector.length;
    count();
    session.resetTo(before, { hasFailed: false });
  }
  size = 0;
  count();
  const frame = session.frame(grid, 0);
  return joined.map(({ steps, samples }, group) => {
    for (let i = 0; i < steps.length; i++) frame.add(steps[i]!, samples[i]);
    steps.length = samples.length = 0;
    return frame.take(groups.labelsOf(group));
  });
}

interface WindowedCall {
  readonly frame: Frame;
  readonly runFunction: RunFunction;
  readonly ends: Grid;
  readonly rangeMs: number;
}

/**
 * Computes a function of a subquery part by part, without holding the subquery's samples. The series keep their names.
 * Returns nothing for histograms, or if too many windows overlap.
 */
export async function foldedParts(
  scope: Scope,
  evaluate: EvaluateSteps,
  { frame, runFunction, ends, rangeMs }: WindowedCall,
): Promise<Vector | undefined> {
  const { session } = scope;
  // The maximum of a single series is that series.
  const results = new Fold(frame, 'max', undefined);
  const windows = new OpenWindows({
    runFunction,
    ends: { ...ends, stepMs: ends.stepMs || rangeMs },
    rangeMs,
    usesStale: false,
    share: 0,
    shares: 1,
    numbersMax: session.limits.samplesMax - frame.budget.used,
    frame,
    results,
  });
  try {
    for await (const { grid, vector } of partsOf(scope, evaluate)) {
      const times = { startMs: grid.startMs, endMs: grid.startMs + (grid.steps - 1) * grid.stepMs };
      for (const series of withTimes(vector, grid)) {
        if (series.histograms) return undefined;
        const group = results.groupOf(series.labels);
        windows.addSamples(windows.seriesOf(group, 0, group), { ...series, stale: undefined }, times);
      }
      if (results.size > session.seriesAvailable) session.countSeries(results.size);
      windows.advance(times.endMs);
    }
  } catch (error) {
    if (error instanceof TooManyWindows) return undefined;
    throw error;
  }
  windows.advance(Infinity);
  session.countSeries(results.size);
  return runFunction.runs.mayOverflow && results.hasInfinity ? undefined : results.finish();
}
