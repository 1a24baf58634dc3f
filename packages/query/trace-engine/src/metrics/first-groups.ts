import { type Mask, maskOf, noRows, rowsIn } from '@signaldb/query-kit';
import { keyOfLabels, type Metrics, type TimeSteps } from '@signaldb/traceql';
import { FirstValues } from '../first-values.ts';
import type { Spans } from '../spans/spans.ts';
import { Groups } from './groups.ts';
import { numbersOfRows } from './numbers-of-rows.ts';
import { stepsOfRows } from './steps-of-rows.ts';

/** Finds the first groups of a metrics function in the order of their labels, without aggregating any. */
export class FirstGroups {
  readonly #metrics: Metrics;
  readonly #steps: TimeSteps;
  readonly #keys: FirstValues<{ readonly text: string; readonly type: string }>;

  constructor(metrics: Metrics, steps: TimeSteps, count: number) {
    this.#metrics = metrics;
    this.#steps = steps;
    this.#keys = new FirstValues(count);
  }

  /** The number of groups that were found, up to the constructor's `count`. */
  get size(): number {
    return this.#keys.sorted().length;
  }

  /** Notes the groups of those selected spans that contribute to a sample. */
  add(spans: Spans, selected: Mask): void {
    const { field } = this.#metrics;
    const { mask, keyOf } = this.#groupsOf(spans, selected);
    const rows = field ? numbersOfRows(spans, field, mask).rows : rowsIn(mask);
    for (const text of new Set(Array.from(rows, keyOf))) this.#keys.add({ text, type: '' });
  }

  /** Returns a function that narrows a selection to the spans of the first `count` groups. */
  filter(count: number): (spans: Spans, selected: Mask) => Mask {
    const first = this.#keys.sorted().slice(0, count);
    const kept = new Set(first.map(({ text }) => text));
    return (spans, selected) => {
      const { mask, keyOf } = this.#groupsOf(spans, selected);
      return maskOf(mask.length, (row) => (mask[row] === 1 && kept.has(keyOf(row)) ? 1 : 0));
    };
  }

  #groupsOf(spans: Spans, selected: Mask): { readonly mask: Mask; readonly keyOf: (row: number) => string } {
    const mask = stepsOfRows(spans, selected, this.#steps)?.mask ?? noRows(spans.rows);
    const groups = new Groups(this.#metrics.by);
    const groupOfRow = groups.ofRows(spans, mask);
    const keys = groups.labels.map(keyOfLabels);
    return { mask, keyOf: (row) => keys[groupOfRow[row]!]! };
  }
}
