import { deltaSpreadMsMax } from '@signaldb/promql';

/**
 * The result for a sample may depend on other samples up to this far from it: those of other replicas and processes, and
 * later points that cover its time. Selectors of such series read this far beyond their own times.
 */
export const contextMs = deltaSpreadMsMax;

/** The number of ascending times that are at or before `timeMs`, by binary search. */
export function countUpTo(timesMs: Float64Array, timeMs: number): number {
  let from = 0;
  for (let to = timesMs.length; from < to; ) {
    const middle = (from + to) >>> 1;
    if (timesMs[middle]! > timeMs) to = middle;
    else from = middle + 1;
  }
  return from;
}
