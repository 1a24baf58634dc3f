const slotMs = 5000;
const slotsPerMinute = 60_000 / slotMs;
/** The shortest time that a rate is divided by, so that the first batch doesn't appear as a huge rate. */
const spanMsMin = 1000;

/** Sums of named amounts over a sliding window, which moves in steps of five seconds. */
export class RecentSums<Name extends string> {
  readonly #slots: { index: number; readonly sums: Map<Name, number> }[];
  readonly #now: () => number;
  readonly #startMs: number;

  /** @param now a monotonic clock, in milliseconds */
  constructor(windowMs: number, now: () => number) {
    this.#slots = Array.from({ length: windowMs / slotMs }, () => ({ index: -1, sums: new Map() }));
    this.#now = now;
    this.#startMs = now();
  }

  add(name: Name, amount: number): void {
    const index = Math.floor(this.#elapsedMs() / slotMs);
    const slot = this.#slots[index % this.#slots.length]!;
    if (slot.index !== index) slot.sums.clear();
    slot.index = index;
    slot.sums.set(name, (slot.sums.get(name) ?? 0) + amount);
  }

  sum(name: Name): number {
    const first = this.#firstIndex();
    return this.#slots.reduce((sum, { index, sums }) => sum + (index >= first ? (sums.get(name) ?? 0) : 0), 0);
  }

  perSecond(name: Name): number {
    const spanMs = this.#elapsedMs() - this.#firstIndex() * slotMs;
    return (this.sum(name) * 1000) / Math.max(spanMsMin, spanMs);
  }

  /** The median of the rates of the window's minutes, which a burst doesn't raise. Minutes before the start count as 0. */
  medianPerSecond(name: Name): number {
    const last = Math.floor(this.#elapsedMs() / slotMs);
    const minutes = new Float64Array(Math.ceil(this.#slots.length / slotsPerMinute));
    for (const { index, sums } of this.#slots) {
      const age = Math.floor((last - index) / slotsPerMinute);
      if (age < minutes.length) minutes[age]! += sums.get(name) ?? 0;
    }
    return minutes.sort()[minutes.length >> 1]! / 60;
  }

  #elapsedMs(): number {
    return this.#now() - this.#startMs;
  }

  #firstIndex(): number {
    return Math.max(0, Math.floor(this.#elapsedMs() / slotMs) - this.#slots.length + 1);
  }
}
