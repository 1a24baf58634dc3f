import { type Sample, type Series, sampleOf } from './series.ts';

/** Finds the samples of one group of series after the other, by their steps. */
export class Partners {
  members: readonly Series[] = [];
  /** Series are numbered across all groups, so the entries of earlier groups need no clearing. */
  #firstNumber = 1;
  /** For each step, the number of the series that has a sample there, and the sample's index. */
  readonly #numbers: Int32Array;
  readonly #indexes: Int32Array;

  constructor(steps: number) {
    this.#numbers = new Int32Array(steps);
    this.#indexes = new Int32Array(steps);
  }

  /** Changes to another group. `onRivals` is called if two of its series have a sample at the same step. */
  load(members: readonly Series[], onRivals?: (step: number, rivals: Series[]) => void): void {
    this.#firstNumber += this.members.length;
    this.members = members;
    for (const [position, member] of members.entries()) {
      const { steps } = member;
      for (let i = 0; i < steps.length; i++) {
        const step = steps[i]!;
        if (onRivals && this.seriesAt(step)) onRivals(step, [this.seriesAt(step)!, member]);
        this.#numbers[step] = this.#firstNumber + position;
        this.#indexes[step] = i;
      }
    }
  }

  seriesAt(step: number): Series | undefined {
    const position = this.#numbers[step]! - this.#firstNumber;
    return position < 0 ? undefined : this.members[position];
  }

  sampleAt(step: number): Sample | undefined {
    const series = this.seriesAt(step);
    return series && sampleOf(series, this.#indexes[step]!);
  }
}
