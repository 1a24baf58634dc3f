import { withCapacity } from '@signaldb/hash';
import { noId } from '@signaldb/logql';

/** What the pipeline has given for the classes of lines that have an id: some numbers for each. */
export class ClassResults {
  /** The numbers of a class begin at its offset. `keep` may replace this array. */
  numbers = new Float64Array(0);
  /** A mark that the class is known, and its numbers. */
  readonly #stride: number;

  constructor(width: number) {
    this.#stride = 1 + width;
  }

  /** The offset of a class, or 0 if the pipeline hasn't run for it. */
  find(id: number): number {
    const at = id * this.#stride;
    return id !== noId && at < this.numbers.length && this.numbers[at] === 1 ? at + 1 : 0;
  }

  keep(id: number, numbers: readonly number[]): void {
    if (id === noId) return;
    const at = id * this.#stride;
    this.numbers = withCapacity(this.numbers, at + this.#stride);
    this.numbers[at] = 1;
    for (let i = 0; i < numbers.length; i++) this.numbers[at + 1 + i] = numbers[i]!;
  }
}
