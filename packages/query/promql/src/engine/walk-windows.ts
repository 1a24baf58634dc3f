// Evaluates a selector with its function and aggregation by a walk through time, if the source offers one. If the open
// windows exceed the query's memory, the series are divided into shares by their hashes, with a walk for each.
import { OpenWindows, TooManyWindows } from '../functions/open-windows.ts';
import type { RunFunction } from '../functions/run-states.ts';
import type { InstantSelector, RangeSelector } from '../parse/ast.ts';
import { Fold } from '../vector/fold.ts';
import type { Frame } from '../vector/frame.ts';
import { type Labels, metricName } from '../vector/labels.ts';
import type { Vector } from '../vector/series.ts';
import { exceeds } from './parts.ts';
import { lastTimeMs, type Scope, selectionOf, windowsOf } from './select.ts';

/** Shorter selections are read at once. */
export const walkedMsMin = 3 * 3_600_000;
/** An aggregation of such windows may have many times the series of any moment, and can't be divided by steps. */
export const longWindowMsMin = 6 * 3_600_000;
/** With shorter or more overlapping windows, walking through raw samples is slower than reading whole series. */
const walkedWindowMsMin = 24 * 3_600_000;
const overlapMax = 4;
const sharesFactor = 3;
const sharesMax = sharesFactor ** 5;

/** A selector with what is computed from it. */
export interface WalkedCall {
  readonly selector: InstantSelector | RangeSelector;
  readonly runFunction: RunFunction;
  readonly isCounted: boolean;
  /** Creates the aggregation of the results, if there is one. */
  readonly createFold?: (() => Fold) | undefined;
  /** Whether reading whole series has failed. */
  readonly hasTooManySeries?: boolean | undefined;
}

interface Walked {
  /** Without an aggregation, its series still have their names. */
  readonly vector: Vector;
  /** The name of one of the selected metrics. */
  readonly name: string;
}

async function walkShares(scope: Scope, frame: Frame, call: WalkedCall, shares: number): Promise<Walked | undefined> {
  const { session } = scope;
  const { selector, runFunction, createFold } = call;
  const { ends, rangeMs } = windowsOf(scope, selector);
  if (lastTimeMs(ends) - ends.startMs + rangeMs < walkedMsMin || (ends.stepMs === 0 && ends.steps > 1))
    return undefined;
  // The maximum of a single series is that series.
  const fold = createFold?.() ?? new Fold(frame, 'max', undefined);
  const selection = selectionOf(scope, selector, { usedLabels: fold.usedLabels, isCounted: call.isCounted });
  let name = '';
  const groupOf = (labels: Labels): number => {
    name ||= metricName(labels);
    if (fold.size > selection.seriesMax) session.countSeries(fold.size);
    return fold.groupOf(labels);
  };
  for (let share = 0; share < shares; share++) {
    const windows = new OpenWindows({
      runFunction,
      ends: { ...ends, stepMs: ends.stepMs || rangeMs },
      rangeMs,
      usesStale: selector.kind === 'selector',
      share,
      shares,
      // A source needs up to a quarter for its batch.
      numbersMax: Math.floor(0.75 * (session.limits.samplesMax - frame.budget.used)),
      frame,
      results: fold,
    });
    const isPreferred =
      !!createFold &&
      rangeMs >= longWindowMsMin &&
      (call.hasTooManySeries || (rangeMs >= walkedWindowMsMin && windows.overlap <= overlapMax));
    if (!(await session.options.source.walk!({ ...selection, windows, isPreferred, groupOf }))) return undefined;
  }
  const vector = await fold.finish();
  if (runFunction.runs.mayOverflow && fold.hasInfinity) return undefined;
  session.countSeries(fold.size);
  return { vector, name };
}

/** Returns nothing if the series have to be read whole. */
export async function walkWindows(scope: Scope, frame: Frame, call: WalkedCall): Promise<Walked | undefined> {
  const { used } = frame.budget;
  for (let shares = 1; shares <= sharesMax; shares *= sharesFactor) {
    frame.budget.used = used;
    try {
      const walked = await walkShares(scope, frame, call, shares);
      if (walked) return walked;
    } catch (error) {
      if (error instanceof TooManyWindows) continue;
      // Without an aggregation, a walk's result takes twice the memory of a vector.
      if (call.createFold || !exceeds(error, 'samplesMax')) throw error;
    }
    break;
  }
  frame.budget.used = used;
  return undefined;
}
