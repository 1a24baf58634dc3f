// A k-way merge by scanning, which keeps the order of the series within a step. Each block of 64 series knows its earliest
// next step, so series that have ended or not yet begun cost almost nothing.
import type { StepSamples } from './step-samples.ts';

const blockSeries = 64;
/** The next step of a series that has no more samples. */
const never = 2 ** 30 - 1;

/** Visits several series together, one step after the other. It skips the steps at which none has a sample. */
export class StepMerge {
  step = -1;
  /** The number of series that have a sample at this step. */
  count = 0;
  /** The first `count` elements are the positions of these series in the list, ascending. */
  readonly members: number[];
  readonly #series: readonly StepSamples[];
  /** For each series, the index and the step of its next sample. */
  readonly #cursors: number[];
  readonly #nextSteps: number[];
  readonly #nextStepsOfBlocks: number[];
  #nextStep: number;
  /** If all series share their steps, only the first is advanced. That makes dense aggregations a fifth faster. */
  readonly #areAligned: boolean;

  constructor(series: readonly StepSamples[]) {
    this.#series = series;
    this.#areAligned = series.every(({ steps }) => steps === series[0]!.steps);
    this.members = series.map((_, i) => i);
    this.#nextSteps = series.slice(0, this.#areAligned ? 1 : undefined).map(({ steps }) => steps[0] ?? never);
    this.#cursors = this.#nextSteps.map(() => 0);
    this.#nextStepsOfBlocks = new Array(Math.ceil(this.#nextSteps.length / blockSeries)).fill(0);
    this.#nextStep = this.#nextSteps.reduce((least, step) => Math.min(least, step), never);
  }

  /** The index of a member's sample at this step, in its own arrays. */
  indexIn(member: number): number {
    return this.#cursors[this.#areAligned ? 0 : member]! - 1;
  }

  /** Moves to the next step that has samples. Returns false if there is none. */
  next(): boolean {
    if (this.#nextStep === never) return false;
    const blocks = this.#nextStepsOfBlocks;
    this.step = this.#nextStep;
    this.count = 0;
    this.#nextStep = never;
    for (let block = 0; block < blocks.length; block++) {
      if (blocks[block]! <= this.step) blocks[block] = this.#advance(block * blockSeries);
      this.#nextStep = Math.min(this.#nextStep, blocks[block]!);
    }
    if (this.#areAligned) this.count = this.members.length;
    return true;
  }

  /** Adds the members of a block, and returns its next step. */
  #advance(first: number): number {
    const nextSteps = this.#nextSteps;
    const end = Math.min(first + blockSeries, nextSteps.length);
    let earliest = never;
    for (let i = first; i < end; i++) {
      if (nextSteps[i] === this.step) {
        const { steps } = this.#series[i]!;
        const cursor = ++this.#cursors[i]!;
        nextSteps[i] = cursor < steps.length ? steps[cursor]! : never;
        this.members[this.count++] = i;
      }
      if (nextSteps[i]! < earliest) earliest = nextSteps[i]!;
    }
    return earliest;
  }
}
