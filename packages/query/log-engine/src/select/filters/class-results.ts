import { withCapacity } from '@signaldb/hash';
import { noId } from '@signaldb/logql';

/**
 * What the pipeline has given for the classes of lines that have an id: an integer other than 0, and a value. With many
 * classes each look-up is a cache miss, so the usual value 1 is only a bit in the array of the integers.
 */
export class ClassResults {
  #results = new Int32Array(0);
  #values = new Float64Array(0);

  /** 0 if the pipeline hasn't run for the class. */
  resultOf(id: number): number {
    return id !== noId && id < this.#results.length ? this.#results[id]! >> 1 : 0;
  }

  /** The value of a class that has a result. */
  sampleOf(id: number): number {
    return (this.#results[id]! & 1) === 1 ? 1 : this.#values[id]!;
  }

  keep(id: number, result: number, value = 1): void {
    if (id === noId) return;
    this.#results = withCapacity(this.#results, id + 1);
    this.#results[id] = (result << 1) | Number(value === 1);
    if (value === 1) return;
    this.#values = withCapacity(this.#values, id + 1);
    this.#values[id] = value;
  }
}
