// How `rate`, `increase` and `delta` extend the change between a window's first and last sample to the whole window.

/** The numbers of a window: the seconds between its samples, before them and after them, and its factor. */
const width = 4;

/** A series that begins or ends within the window is extended by half an interval only. */
function extensionOf(distanceMs: number, interval: number): number {
  const seconds = distanceMs / 1000;
  return seconds >= interval * 1.1 ? interval / 2 : seconds;
}

/** The extrapolation of some windows, by their numbers. It depends only on times, which many series share. */
export class Extrapolation {
  readonly #rangeMs: number;
  readonly #unitSeconds: number;
  readonly #numbers: Float64Array;
  /** With regular scrapes, a window is measured as the one before. This is its position, and what it was given. */
  #last = 0;
  readonly #lastGiven = Float64Array.of(NaN, 0, 0, 0);

  /** @param unitSeconds results are divided by it */
  constructor(windows: number, rangeMs: number, unitSeconds: number) {
    this.#rangeMs = rangeMs;
    this.#unitSeconds = unitSeconds;
    this.#numbers = new Float64Array(width * windows);
  }

  /**
   * Measures a window of at least two samples. Their ages are the times up to the window's end.
   * @param gapMs if the replica changes, the longest gap, and else 0. Samples of two replicas may be close to each other
   */
  measure(window: number, samples: number, firstAgeMs: number, lastAgeMs: number, gapMs: number): void {
    const numbers = this.#numbers;
    const given = this.#lastGiven;
    const at = width * window;
    const last = this.#last;
    this.#last = at;
    if (samples === given[0] && firstAgeMs === given[1] && lastAgeMs === given[2] && gapMs === given[3]) {
      if (at === last) return;
      numbers[at] = numbers[last]!;
      numbers[at + 1] = numbers[last + 1]!;
      numbers[at + 2] = numbers[last + 2]!;
      numbers[at + 3] = numbers[last + 3]!;
      return;
    }
    given[0] = samples;
    given[1] = firstAgeMs;
    given[2] = lastAgeMs;
    given[3] = gapMs;
    const sampled = (firstAgeMs - lastAgeMs) / 1000;
    const interval = gapMs > 0 ? gapMs / 1000 : sampled / (samples - 1);
    const before = extensionOf(this.#rangeMs - firstAgeMs, interval);
    const after = extensionOf(lastAgeMs, interval);
    numbers[at] = sampled;
    numbers[at + 1] = before;
    numbers[at + 2] = after;
    numbers[at + 3] = (sampled + before + after) / sampled / this.#unitSeconds;
  }

  /** The factor for the change within a measured window. A counter isn't extended beyond the time at which it was zero. */
  factorOf(window: number, isCounter: boolean, first: number, change: number): number {
    const numbers = this.#numbers;
    const at = width * window;
    const sampled = numbers[at]!;
    const before = numbers[at + 1]!;
    // Most counters are far from zero, and need no division. The factor 2 is a margin for rounding.
    if (!(isCounter && sampled * first <= 2 * before * change && change > 0 && first >= 0)) return numbers[at + 3]!;
    const toZero = sampled * (first / change);
    return (sampled + (toZero < before ? toZero : before) + numbers[at + 2]!) / sampled / this.#unitSeconds;
  }
}
