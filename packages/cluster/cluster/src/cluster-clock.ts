/**
 * The control plane's clock, as this process estimates it. Use it for times that services compare with each other: the
 * clocks of their machines may differ by hours and may be changed at any moment.
 *
 * It is never behind the control plane's own clock, and at most the duration of one call ahead of it. So whatever
 * happens after an answer of the control plane gets a later time than everything that the control plane did before.
 */
export class ClusterClock {
  /** The control plane's time when `elapsedMs` was 0. */
  #originMs: number | undefined;
  readonly #known = Promise.withResolvers<void>();
  readonly #elapsedMs: () => number;

  /** @param elapsedMs a clock that is never changed */
  constructor(elapsedMs: () => number = () => performance.now()) {
    this.#elapsedMs = elapsedMs;
  }

  /** Resolves after the first answer of the control plane. */
  get known(): Promise<void> {
    return this.#known.promise;
  }

  /** Milliseconds since 1970, or 0 as long as the time isn't known. */
  now(): number {
    // One more, because both clocks are rounded.
    return this.#originMs === undefined ? 0 : Math.ceil(this.#originMs + this.#elapsedMs()) + 1;
  }

  /**
   * Takes over `timeMs`, which the control plane sent in answer to a call that began and ended at these times of
   * `elapsedMs`.
   */
  learn(timeMs: number, call: { readonly beganMs: number; readonly endedMs: number }): void {
    const latest = timeMs - call.beganMs;
    const earliest = timeMs - call.endedMs;
    if (this.#originMs === undefined || this.#originMs > latest || this.#originMs < earliest) this.#originMs = latest;
    this.#known.resolve();
  }
}

/**
 * The time that decides whether data is old enough to be deleted: the earlier one of the control plane's and this
 * machine's. Either may be ahead. The control plane's time never goes back, so it stays ahead if its machine's clock once
 * was.
 */
export const deletionTime = (clusterMs: number): number => Math.min(clusterMs, Date.now());
