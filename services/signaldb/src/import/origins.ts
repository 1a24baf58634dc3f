import { numberText } from './progress.ts';

const countedMax = 10_000;
const shownMax = 20;

/** Counts missing rows by metric, stream or service, so that the user can find their senders. */
export class Origins {
  readonly #rows = new Map<string, number>();

  add(origins: Iterable<readonly [name: string, rows: number]>): void {
    for (const [name, rows] of origins)
      if (rows > 0 && (this.#rows.size < countedMax || this.#rows.has(name)))
        this.#rows.set(name, (this.#rows.get(name) ?? 0) + rows);
  }

  /** Lists those with the most rows. Empty if nothing is missing. */
  lines(noun: string): string[] {
    if (this.#rows.size === 0) return [];
    const shown = [...this.#rows].sort(([, a], [, b]) => b - a).slice(0, shownMax);
    const more = this.#rows.size - shown.length;
    return [
      `Missing ${noun}:`,
      ...shown.map(
        ([name, rows]) => `${numberText(rows).padStart(13)}  ${name.slice(0, 300).replace(/\p{Cc}/gu, ' ')}`,
      ),
      ...(more > 0 ? [`and those of at least ${numberText(more)} others. --match selects what is compared.`] : []),
    ];
  }
}
