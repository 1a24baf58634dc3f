import type { LabelPairs } from '@signaldb/otlp-rows';

/** The number of series that are compared. */
export const sampleSize = 64;
const labelsMax = 64;

/** The labels of a tenant's latest new series. They are kept across requests, because a request may have only one. */
export class LabelSample {
  #series: LabelPairs[] = [];

  get isEmpty(): boolean {
    return this.#series.length === 0;
  }

  add(series: readonly LabelPairs[]): void {
    this.#series = [...this.#series, ...series.map((labels) => labels.slice(0, labelsMax))].slice(-sampleSize);
  }

  /** Names the label with the most distinct values, which is the likeliest cause of the new series. */
  describe(noun: string): string {
    const values = new Map<string, Set<string>>();
    for (const [name, value] of this.#series.flat()) values.set(name, (values.get(name) ?? new Set()).add(value));
    // Among equals, the metric's name is the least likely cause.
    const rank = (name: string) => values.get(name)!.size - (name === '__name__' ? 0.5 : 0);
    const [worst] = [...values.keys()].sort((a, b) => rank(b) - rank(a));
    if (worst === undefined) return `The new ${noun} have no labels`;
    const example = new Map(this.#series.findLast((labels) => labels.some(([name]) => name === worst)));
    const metric = JSON.stringify(example.get('__name__') ?? '').slice(1, -1);
    const label = `{${JSON.stringify(worst).slice(1, -1)}=${JSON.stringify(example.get(worst))}}`;
    const shown = worst === '__name__' ? metric : metric + label;
    const counts = `${values.get(worst)!.size} in the last ${this.#series.length} new ${noun}`;
    return `The label with the most values is ${JSON.stringify(worst)} (${counts}), as in ${shown}`;
  }
}
