/** An overload has ended when no acceptor has reported it for so long. */
const quietMs = 10_000;
/** A longer one has become the usual load, and its queries need sorted files too. */
const postponedMsMax = 600_000;

/** Knows whether acceptors are rejecting requests for lack of time. Work that can wait then leaves the cores to them. */
export class Overload {
  readonly #now: () => number;
  #reportedMs = Number.NEGATIVE_INFINITY;
  /** Calm time pays this back, so a series of storms can't postpone work for ever. */
  #postponedMs = 0;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  get postponesWork(): boolean {
    return this.#now() - this.#reportedMs < quietMs && this.#postponedMs < postponedMsMax;
  }

  report(): void {
    const gapMs = this.#now() - this.#reportedMs;
    const overloadedMs = Math.min(gapMs, quietMs);
    const calmMs = gapMs - overloadedMs;
    this.#postponedMs = Math.max(0, Math.min(this.#postponedMs + overloadedMs, postponedMsMax) - calmMs);
    this.#reportedMs = this.#now();
  }
}
