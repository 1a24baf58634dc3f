// The functions that can take a window run by run, in the order of time. They keep a few numbers instead of its samples.
import { roundingError } from '../statistics.ts';
import type { RangeFunctionName } from './over-time.ts';
import { extensionOf } from './rate.ts';
import { correctionOf, type RunUse, SampleRun } from './sample-run.ts';

/** The state of a window is `width` numbers from `at` on. The first counts its samples; while it is 0, the others are invalid. */
export interface RunFunction {
  readonly use: RunUse;
  readonly width: number;
  /** A window with fewer samples has no result. */
  readonly samplesMin: number;
  add(state: Float64Array, at: number, run: SampleRun): void;
  result(state: Float64Array, at: number, endMs: number, rangeMs: number): number;
  /** The result of a window that has only this run. */
  ofRun?(run: SampleRun, endMs: number, rangeMs: number): number;
}

const [valueAt, lastMsAt, firstAt, firstMsAt, correctionAt, gapMsAt, changesReplicaAt] = [1, 2, 3, 4, 5, 6, 7];
const errorAt = 2;

function addChange(state: Float64Array, at: number, run: SampleRun): void {
  if (state[at] === 0) {
    state[at + firstAt] = run.first;
    state[at + firstMsAt] = run.firstMs;
    state[at + correctionAt] = run.correction;
    state[at + gapMsAt] = run.gapMs;
    state[at + changesReplicaAt] = run.changesReplica ? 1 : 0;
  } else {
    state[at + correctionAt]! += correctionOf(state[at + valueAt]!, run.first, run.firstBaseline) + run.correction;
    state[at + gapMsAt] = Math.max(state[at + gapMsAt]!, run.firstMs - state[at + lastMsAt]!, run.gapMs);
    if (run.changesReplica || run.firstBaseline !== undefined) state[at + changesReplicaAt] = 1;
  }
  state[at]! += run.count;
  state[at + valueAt] = run.last;
  state[at + lastMsAt] = run.lastMs;
}

const joined = new SampleRun();

function extrapolatedChange(kind: 'rate' | 'increase' | 'delta'): RunFunction {
  const [isCounter, isRate] = [kind !== 'delta', kind === 'rate'];
  function ofRun(run: SampleRun, endMs: number, rangeMs: number): number {
    const { first, firstMs, lastMs } = run;
    const sampled = (lastMs - firstMs) / 1000;
    const interval = run.changesReplica ? run.gapMs / 1000 : sampled / (run.count - 1);
    const change = isCounter ? run.last - first + run.correction : run.last - first;
    let before = extensionOf(firstMs - (endMs - rangeMs), interval);
    // As in `floatChanges`, a counter isn't extended beyond the time at which it was zero.
    if (isCounter && sampled * first <= 2 * before * change && change > 0 && first >= 0)
      before = sampled * (first / change) < before ? sampled * (first / change) : before;
    return (
      change * ((sampled + before + extensionOf(endMs - lastMs, interval)) / sampled / (isRate ? rangeMs / 1000 : 1))
    );
  }
  return {
    use: 'change',
    width: changesReplicaAt + 1,
    samplesMin: 2,
    add: addChange,
    ofRun,
    result(state, at, endMs, rangeMs) {
      joined.count = state[at]!;
      joined.first = state[at + firstAt]!;
      joined.firstMs = state[at + firstMsAt]!;
      joined.last = state[at + valueAt]!;
      joined.lastMs = state[at + lastMsAt]!;
      joined.correction = state[at + correctionAt]!;
      joined.gapMs = state[at + gapMsAt]!;
      joined.changesReplica = state[at + changesReplicaAt] === 1;
      return ofRun(joined, endMs, rangeMs);
    },
  };
}

const instantChange = (kind: 'irate' | 'idelta'): RunFunction => ({
  use: 'lastTwo',
  width: firstMsAt + 1,
  samplesMin: 2,
  add(state, at, run) {
    const previous = run.count > 1 ? run.first : state[at + valueAt]!;
    state[at + firstAt] = kind === 'irate' ? (run.lastBaseline ?? previous) : previous;
    state[at + firstMsAt] = run.count > 1 ? run.firstMs : state[at + lastMsAt]!;
    state[at + valueAt] = run.last;
    state[at + lastMsAt] = run.lastMs;
    state[at]! += run.count;
  },
  result(state, at) {
    const previous = state[at + firstAt]!;
    const last = state[at + valueAt]!;
    if (kind === 'idelta') return last - previous;
    return (last < previous ? last : last - previous) / ((state[at + lastMsAt]! - state[at + firstMsAt]!) / 1000);
  },
});

/** Creates a function whose state is its result so far. `next` gets NaN for the first run. */
const ofValue = (use: RunUse, next: (value: number, run: SampleRun) => number): RunFunction => ({
  use,
  width: valueAt + 1,
  samplesMin: 1,
  add(state, at, run) {
    state[at + valueAt] = next(state[at] === 0 ? NaN : state[at + valueAt]!, run);
    state[at] = run.count;
  },
  result: (state, at) => state[at + valueAt]!,
});

const ofSum = (kind: 'sum' | 'avg'): RunFunction => ({
  use: 'totals',
  width: errorAt + 1,
  samplesMin: 1,
  add(state, at, run) {
    if (state[at] === 0) state[at + valueAt] = state[at + errorAt] = 0;
    const before = state[at + valueAt]!;
    state[at + errorAt]! += roundingError(before, run.sum, before + run.sum);
    state[at + valueAt] = before + run.sum;
    state[at]! += run.count;
  },
  result: (state, at) => (state[at + valueAt]! + state[at + errorAt]!) / (kind === 'avg' ? state[at]! : 1),
});

/** By their names. An instant selector is `last_over_time` with stale markers. */
export const runFunctions: Partial<Record<RangeFunctionName, RunFunction>> = {
  rate: extrapolatedChange('rate'),
  increase: extrapolatedChange('increase'),
  delta: extrapolatedChange('delta'),
  irate: instantChange('irate'),
  idelta: instantChange('idelta'),
  sum_over_time: ofSum('sum'),
  avg_over_time: ofSum('avg'),
  min_over_time: ofValue('totals', (least, { min }) => (min < least || Number.isNaN(least) ? min : least)),
  max_over_time: ofValue('totals', (most, { max }) => (max > most || Number.isNaN(most) ? max : most)),
  count_over_time: ofValue('change', (before, { count }) => (before || 0) + count),
  last_over_time: ofValue('last', (_, { last }) => last),
  present_over_time: ofValue('last', () => 1),
};
