// Estimates a sender's series from its share of an acceptor's recent samples. Counting them would cost a second pass
// over every request.
import type { SeriesRegistry } from '@signaldb/otlp-rows';

/** A sender is large with the first share of the limit, or with the second while the acceptor is half full. */
const [largeFraction, nearLimitFraction] = [1 / 4, 1 / 10];
const halfLifeMs = 120_000;
const sendersMax = 10_000;

/** Finds the senders that outgrow this acceptor. */
export class SenderSizes {
  readonly #registry: Pick<SeriesRegistry, 'live' | 'seriesMax' | 'nowMs'>;
  readonly #samples = new Map<string, number>();
  #total = 0;
  #halvedMs: number;

  constructor(registry: Pick<SeriesRegistry, 'live' | 'seriesMax' | 'nowMs'>) {
    this.#registry = registry;
    this.#halvedMs = registry.nowMs();
  }

  /** The number of series from which a sender is divided. */
  get largeSeries(): number {
    const { live, seriesMax } = this.#registry;
    return seriesMax * (live >= seriesMax / 2 ? nearLimitFraction : largeFraction);
  }

  /** Counts stored samples. Those without a sender only lower the shares of the others. */
  add(samples: number, sender?: string): void {
    if (Math.abs(this.#registry.nowMs() - this.#halvedMs) >= halfLifeMs || this.#samples.size > sendersMax)
      this.#halve();
    this.#total += samples;
    if (sender !== undefined) this.#samples.set(sender, (this.#samples.get(sender) ?? 0) + samples);
  }

  seriesOf(sender: string): number {
    return (this.#samples.get(sender) ?? 0) * Math.min(1, this.#registry.live / Math.max(1, this.#total));
  }

  #halve(): void {
    this.#halvedMs = this.#registry.nowMs();
    for (const [sender, samples] of this.#samples)
      if (samples <= (2 * this.#total) / sendersMax) this.#samples.delete(sender);
      else this.#samples.set(sender, samples / 2);
    this.#total /= 2;
  }
}
