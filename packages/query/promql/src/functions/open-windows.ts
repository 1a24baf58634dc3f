// The windows that a walk through time has entered and not yet left. Each series has a ring with a slot for each window
// that can be open at once. A window is closed when its slot is needed again, or when the series is dropped. The results
// of closed windows are computed in batches.
import { PairIndex } from '@signaldb/hash';
import { countUpTo } from '@signaldb/query-kit';
import type { Fold } from '../vector/fold.ts';
import type { Frame, Grid } from '../vector/frame.ts';
import { filterSamples, type SampledSeries, Windows } from './range.ts';
import { type ClosedWindows, changeState, type RunFunction, type RunState } from './run-states.ts';
import { type RunUse, SampleRun } from './sample-run.ts';

/** The open windows exceed their memory. The walk has to be repeated in more shares. */
export class TooManyWindows extends Error {}

interface OpenWindowsOptions {
  readonly runFunction: RunFunction;
  /** The times at which the windows end. The length of a step is positive. */
  readonly ends: Grid;
  readonly rangeMs: number;
  readonly usesStale: boolean;
  /** Only series whose hash has the remainder `share` are computed. */
  readonly share: number;
  readonly shares: number;
  readonly numbersMax: number;
  readonly frame: Frame;
  readonly results: Pick<Fold, 'addSamples' | 'addToGroup'>;
}

/** With fewer series, dropping the finished ones costs more than it saves. */
const droppedSeriesMin = 1 << 16;
const closedMax = 256;

/** Computes one function. The runs of each series have to be added in the order of time. */
export class OpenWindows {
  readonly ends: Grid;
  readonly rangeMs: number;
  readonly use: RunUse;
  /** Whether a stale marker ends a series, as it does for an instant selector. */
  readonly usesStale: boolean;
  /** The most windows that contain one time. */
  readonly overlap: number;
  /** Whether the function's state is `changeState`. */
  readonly hasChangeState: boolean;
  /** The states of the closed windows. */
  readonly closedStates: Float64Array;
  readonly #closed: ClosedWindows;
  readonly #closedGroups = new Int32Array(closedMax);
  readonly #closedSteps = new Int32Array(closedMax);
  #closedCount = 0;
  readonly #options: OpenWindowsOptions;
  readonly #state: RunState;
  /** A series has its group and then its slots. A slot has its step and then the function's state. */
  #numbers = new Float64Array(0);
  readonly #slotSize: number;
  readonly #seriesSize: number;
  #series = new PairIndex();
  #keptSeries = 0;
  readonly #windows: Windows;
  readonly #run = new SampleRun();

  constructor(options: OpenWindowsOptions) {
    this.#options = options;
    this.#state = options.runFunction.runs;
    this.ends = options.ends;
    this.rangeMs = options.rangeMs;
    this.use = this.#state.use;
    this.usesStale = options.usesStale;
    this.overlap = Math.min(this.ends.steps, Math.ceil(this.rangeMs / this.ends.stepMs)) | 0;
    this.#slotSize = 1 + this.#state.width;
    this.#seriesSize = 1 + this.overlap * this.#slotSize;
    this.#windows = new Windows(this.ends, this.rangeMs);
    this.hasChangeState = this.#state.hasChangeState ?? false;
    this.closedStates = new Float64Array(closedMax * this.#state.width);
    this.#closed = {
      ends: this.ends,
      rangeMs: this.rangeMs,
      steps: this.#closedSteps,
      values: new Float64Array(closedMax),
    };
  }

  /** The time at which the window of a step ends. */
  endOf(step: number): number {
    return this.ends.startMs + step * this.ends.stepMs;
  }

  /** The steps from `from` to `to - 1` have windows with any of these times, both included. */
  stepsWith(startMs: number, endMs: number): { readonly from: number; readonly to: number } {
    const { ends } = this;
    const firstFrom = (ms: number) => Math.min(ends.steps, Math.max(0, Math.ceil((ms - ends.startMs) / ends.stepMs)));
    return { from: firstFrom(startMs) | 0, to: firstFrom(endMs + this.rangeMs) | 0 };
  }

  /** Whether a series belongs to this share, by the high half of its hash. */
  has(high: number): boolean {
    const { share, shares } = this.#options;
    return shares === 1 || (high >>> 1) % shares === share;
  }

  /**
   * Finds or adds the series with a 64-bit hash. The result is valid until `advance`, and -1 for another share's series.
   * @throws TooManyWindows
   */
  seriesOf(low: number, high: number, group: number): number {
    const { numbersMax } = this.#options;
    if (!this.has(high)) return -1;
    const series = this.#series.numberOf(low, high) * this.#seriesSize;
    const end = series + this.#seriesSize;
    if (end > this.#numbers.length) {
      if (end > numbersMax) throw new TooManyWindows();
      const larger = new Float64Array(Math.min(numbersMax, 4 * end));
      larger.set(this.#numbers);
      this.#numbers = larger;
    }
    this.#numbers[series] = group;
    return series;
  }

  /** Adds a run that lies within the window of a step. */
  add(series: number, step: number, run: SampleRun): void {
    const numbers = this.#numbers;
    const slot = series + 1 + (this.overlap === 1 ? 0 : step % this.overlap) * this.#slotSize;
    if (numbers[slot] !== step) {
      this.#close(series, slot);
      numbers[slot] = step;
    }
    this.#state.add(numbers, slot + 1, run);
  }

  /** Adds a whole window with enough samples for a result. The caller writes `closedStates` at the returned position. */
  addClosed(group: number, step: number): number {
    if (this.#closedCount === closedMax) this.#flush();
    const position = this.#closedCount++;
    this.#closedGroups[position] = group;
    this.#closedSteps[position] = step;
    return position * (this.#slotSize - 1);
  }

  /** Adds the floats from `startMs` to `endMs`, both included, to all their windows. */
  addSamples(
    series: number,
    stored: SampledSeries & { readonly stale: Uint8Array | undefined },
    { startMs, endMs }: { readonly startMs: number; readonly endMs: number },
  ): void {
    const { stale } = stored;
    const input = stale && !this.usesStale ? filterSamples(stored, (i) => stale[i] === 0) : stored;
    const first = countUpTo(input.timesMs, startMs - 1);
    const end = countUpTo(input.timesMs, endMs);
    const windows = this.#windows;
    windows.locate(input.timesMs);
    // A function knows no stale markers, and would search all samples for changes of the replica, also between windows.
    const computesInner = !(this.usesStale && stale) && !input.baselines;
    for (let i = 0, runFrom = 0, runTo = 0; i < windows.count; i++) {
      const from = Math.max(first, windows.from[i]!);
      const to = Math.min(end, windows.to[i]!);
      if (from >= to) continue;
      if (from > first && to < end && computesInner) {
        i = this.#computeInner(this.#numbers[series]! | 0, input, i, end) - 1;
        continue;
      }
      if (from !== runFrom || to !== runTo) this.#run.setSamples(input, from, to, this.use);
      runFrom = from;
      runTo = to;
      if (this.usesStale && stale?.[to - 1]) this.#run.count = 0;
      this.add(series, windows.steps[i]!, this.#run);
    }
  }

  /** Declares that all samples up to a time have been added. With Infinity, it computes all remaining results. */
  advance(timeMs: number): void {
    const [before, numbers, size] = [this.#series, this.#numbers, this.#seriesSize];
    const isLarge = before.size >= droppedSeriesMin || 4 * before.size * size > this.#options.numbersMax;
    if (timeMs < Infinity && (timeMs < this.ends.startMs || !isLarge || before.size < 1.5 * this.#keptSeries)) return;
    this.#series = new PairIndex();
    for (let number = 0, series = 0; number < before.size; number++, series += size) {
      let isOpen = false;
      for (let slot = series + 1; slot < series + size; slot += this.#slotSize)
        if (this.endOf(numbers[slot]!) <= timeMs) this.#close(series, slot);
        else isOpen ||= numbers[slot + 1] !== 0;
      if (!isOpen) continue;
      const kept = this.#series.numberOf(before.firstOf(number), before.secondOf(number));
      numbers.copyWithin(kept * size, series, series + size);
    }
    this.#keptSeries = this.#series.size;
    numbers.fill(0, this.#keptSeries * size, before.size * size);
    this.#flush();
  }

  /**
   * Computes the located windows from `first` on that end before the sample `end - 1`, and returns the next one. With
   * samples on both of their sides, no other run adds to them, so they need no state.
   */
  #computeInner(group: number, input: SampledSeries, first: number, end: number): number {
    const { runFunction, frame, results } = this.#options;
    const windows = this.#windows;
    const next = countUpTo(windows.to, end - 1, first, windows.count);
    runFunction({ frame, input, windows, first, end: next, scalars: [] });
    results.addToGroup(group, frame.borrow(input.labels));
    return next;
  }

  #flush(): void {
    const { steps, values } = this.#closed;
    this.#state.results(this.closedStates, this.#closedCount, this.#closed);
    this.#options.results.addSamples(this.#closedGroups, { steps, values }, this.#closedCount);
    this.#closedCount = 0;
  }

  #hasStart(slot: number): boolean {
    if (!this.#state.countsFromStart) return false;
    const startMs = this.#numbers[slot + 1 + changeState.firstStartMsAt]!;
    return startMs > 0 && startMs > this.endOf(this.#numbers[slot]!) - this.rangeMs;
  }

  #close(series: number, slot: number): void {
    const numbers = this.#numbers;
    if (numbers[slot + 1]! >= this.#state.samplesMin || (numbers[slot + 1] === 1 && this.#hasStart(slot))) {
      const at = this.addClosed(numbers[series]! | 0, numbers[slot]! | 0);
      for (let i = 0, width = this.#slotSize - 1; i < width; i++) this.closedStates[at + i] = numbers[slot + 1 + i]!;
    }
    numbers[slot + 1] = 0;
  }
}
