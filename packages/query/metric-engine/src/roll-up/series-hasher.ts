import { isBoundName, type Labels, plainBound } from '@signaldb/promql';
import { hashLabel } from '../series-index/hashes.ts';

/** Computes the hash by which segments know a series. Neighbouring series share most labels. */
export class SeriesHasher {
  low = 0;
  high = 0;
  #previous: Labels = [];
  #hashes = new Int32Array(0);

  take(labels: Labels): void {
    if (labels.length > this.#hashes.length) {
      this.#hashes = new Int32Array(labels.length);
      this.#previous = [];
    }
    this.low = this.high = 0;
    for (let i = 0, hasBound = false; i < labels.length; i += 2) {
      const name = labels[i]!;
      // As in `hashPlainBound`, only the first bound is respelled.
      if (isBoundName(name))
        hashLabel(name, hasBound ? labels[i + 1]! : plainBound(labels[i + 1]!), this.#hashes, i / 2);
      else if (name !== this.#previous[i] || labels[i + 1] !== this.#previous[i + 1])
        hashLabel(name, labels[i + 1]!, this.#hashes, i / 2);
      hasBound ||= isBoundName(name);
      this.low = (this.low + this.#hashes[i]!) | 0;
      this.high = (this.high + this.#hashes[i + 1]!) | 0;
    }
    this.#previous = labels;
  }
}
