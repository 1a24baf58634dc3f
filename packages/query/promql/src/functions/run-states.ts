// What a window keeps of its samples if it gets them run by run, in the order of time. These states only join runs. Each
// function is defined once, in over-time.ts or rate.ts, and passes its formula to the state that it needs.
import { roundingError, statistics } from '../statistics.ts';
import type { Grid } from '../vector/frame.ts';
import type { RangeFunction } from './range.ts';
import { correctionOf, type RunUse, type SampleRun } from './sample-run.ts';

/** The state of a window is `width` numbers from `at` on. The first counts its samples; while it is 0, the others are invalid. */
export interface RunState {
  readonly use: RunUse;
  readonly width: number;
  /** A window with fewer samples has no result. */
  readonly samplesMin: number;
  /** Whether one sample is enough if its counter started within the window. */
  readonly countsFromStart?: boolean;
  /** Whether its state is `changeState`. */
  readonly hasChangeState?: boolean;
  /** Whether an infinite result may be due to an overflow that the samples themselves would avoid. */
  readonly mayOverflow?: boolean;
  add(state: Float64Array, at: number, run: SampleRun): void;
  /** Computes the results of `count` windows, whose states follow each other. */
  results(states: Float64Array, count: number, windows: ClosedWindows): void;
}

/** A function that can also take a window of floats in runs. */
export type RunFunction = RangeFunction & { readonly runs: RunState };

export const withRuns = (compute: RangeFunction, runs: RunState): RunFunction => Object.assign(compute, { runs });

export const takesRuns = (compute: RangeFunction): compute is RunFunction => 'runs' in compute;

/** Windows that have all their samples. */
export interface ClosedWindows {
  readonly ends: Grid;
  readonly rangeMs: number;
  readonly steps: Int32Array;
  /** Gets their results. */
  readonly values: Float64Array;
}

/** The state of `rate`, `increase` and `delta`: the fields of a `SampleRun` at these positions, after its count. */
export const changeState = {
  lastAt: 1,
  lastMsAt: 2,
  firstAt: 3,
  firstMsAt: 4,
  correctionAt: 5,
  gapMsAt: 6,
  changesReplicaAt: 7,
  firstStartMsAt: 8,
} as const;

const { lastAt: valueAt, lastMsAt, firstAt, firstMsAt, correctionAt, gapMsAt, changesReplicaAt } = changeState;
const { firstStartMsAt } = changeState;
export const changeWidth = firstStartMsAt + 1;
const errorAt = 2;

function addChange(state: Float64Array, at: number, run: SampleRun): void {
  if (state[at] === 0) {
    state[at + firstAt] = run.first;
    state[at + firstMsAt] = run.firstMs;
    state[at + correctionAt] = run.correction;
    state[at + gapMsAt] = run.gapMs;
    state[at + changesReplicaAt] = run.changesReplica ? 1 : 0;
    state[at + firstStartMsAt] = run.firstStartMs;
  } else {
    const previous = state[at + valueAt]!;
    const isRestart = run.firstStartMs > 0 && run.firstStartMs > state[at + lastMsAt]!;
    state[at + correctionAt]! +=
      (isRestart ? previous : correctionOf(previous, run.first, run.firstBaseline)) + run.correction;
    state[at + gapMsAt] = Math.max(state[at + gapMsAt]!, run.firstMs - state[at + lastMsAt]!, run.gapMs);
    if (run.changesReplica || run.firstBaseline !== undefined) state[at + changesReplicaAt] = 1;
  }
  state[at]! += run.count;
  state[at + valueAt] = run.last;
  state[at + lastMsAt] = run.lastMs;
}

/** The first and the last sample, and the corrections between them: see `changeState`. */
export const ofChange = (isCounter: boolean, results: RunState['results']): RunState => ({
  use: 'change',
  width: changeWidth,
  samplesMin: 2,
  countsFromStart: isCounter,
  hasChangeState: true,
  add: addChange,
  results,
});

/** The last two samples. For a counter, `previous` is the value that the last one's counter had then. */
export const ofLastTwo = (
  isCounter: boolean,
  formula: (previous: number, last: number, intervalMs: number) => number,
): RunState => ({
  use: 'lastTwo',
  width: firstMsAt + 1,
  samplesMin: 2,
  add(state, at, run) {
    const previous = run.count > 1 ? run.first : state[at + valueAt]!;
    const previousMs = run.count > 1 ? run.firstMs : state[at + lastMsAt]!;
    const isRestart = run.lastStartMs > 0 && run.lastStartMs > previousMs;
    state[at + firstAt] = !isCounter ? previous : isRestart ? 0 : (run.lastBaseline ?? previous);
    state[at + firstMsAt] = previousMs;
    state[at + valueAt] = run.last;
    state[at + lastMsAt] = run.lastMs;
    state[at]! += run.count;
  },
  results(states, count, { values }) {
    for (let i = 0, at = 0; i < count; i++, at += this.width) {
      const intervalMs = states[at + lastMsAt]! - states[at + firstMsAt]!;
      values[i] = formula(states[at + firstAt]!, states[at + valueAt]!, intervalMs);
    }
  },
});

/** Computes a window's result from the number of its samples and the value of its last sample. */
export type CountFormula = <T>(count: number, last: T) => number | T;

/** The number of samples and the last one. A stale marker empties the window. */
export const ofCount = (use: RunUse, formula: CountFormula): RunState => ({
  use,
  width: valueAt + 1,
  samplesMin: 1,
  add(state, at, { count, last }) {
    state[at] = count === 0 ? 0 : state[at]! + count;
    state[at + valueAt] = last;
  },
  results(states, count, { values }) {
    for (let i = 0, at = 0; i < count; i++, at += this.width) values[i] = formula(states[at]!, states[at + valueAt]!);
  },
});

const pair = new Float64Array(2);

/** The extreme of the runs' extremes. */
export function ofExtremes(name: 'min' | 'max'): RunState {
  const statistic = statistics[name];
  return {
    use: 'totals',
    width: valueAt + 1,
    samplesMin: 1,
    add(state, at, run) {
      pair[0] = state[at + valueAt]!;
      pair[1] = name === 'min' ? run.min : run.max;
      state[at + valueAt] = state[at] === 0 ? pair[1] : statistic(pair, 0, 2);
      state[at] = run.count;
    },
    results(states, count, { values }) {
      for (let i = 0; i < count; i++) values[i] = states[i * this.width + valueAt]!;
    },
  };
}

/** The compensated sum of the runs' sums. */
export const ofSums = (name: 'sum' | 'avg'): RunState => ({
  use: 'totals',
  width: errorAt + 1,
  samplesMin: 1,
  mayOverflow: name === 'avg',
  add(state, at, run) {
    if (state[at] === 0) state[at + valueAt] = state[at + errorAt] = 0;
    const before = state[at + valueAt]!;
    state[at + errorAt]! += roundingError(before, run.sum, before + run.sum);
    state[at + valueAt] = before + run.sum;
    state[at]! += run.count;
  },
  results(states, count, { values }) {
    for (let i = 0, at = 0; i < count; i++, at += this.width)
      values[i] = (states[at + valueAt]! + states[at + errorAt]!) / (name === 'avg' ? states[at]! : 1);
  },
});
