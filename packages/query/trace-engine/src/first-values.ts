import { compareText } from '@signaldb/traceql';

interface TypedText {
  readonly type: string;
  readonly text: string;
}

/** At least this many values are collected beyond the limit before the last ones are forgotten. */
const spareMin = 1000;

const compare = (a: TypedText, b: TypedText): number => compareText(a.text, b.text) || compareText(a.type, b.type);

/** Collects the first different values, ordered as texts. Millions of spans may each have a value of their own. */
export class FirstValues<V extends TypedText> {
  readonly #limit: number;
  readonly #values = new Map<string, V>();
  /** Values after this one aren't among the first. */
  #last: V | undefined;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** The number of values in memory. */
  get size(): number {
    return this.#values.size;
  }

  add(value: V): void {
    if (this.#last !== undefined && compare(value, this.#last) > 0) return;
    this.#values.set(`${value.type} ${value.text}`, value);
    if (this.#values.size < 2 * this.#limit + spareMin) return;
    const first = this.sorted();
    this.#last = first.at(-1);
    this.#values.clear();
    for (const kept of first) this.#values.set(`${kept.type} ${kept.text}`, kept);
  }

  /** At most as many values as the limit says. */
  sorted(): readonly V[] {
    return [...this.#values.values()].sort(compare).slice(0, this.#limit);
  }
}
