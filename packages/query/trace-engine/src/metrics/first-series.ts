import { type Mask, maskOf, noRows, rowsIn } from '@signaldb/query-kit';
import { bucketOf, keyOfLabels, type Metrics, type TimeSteps } from '@signaldb/traceql';
import { FirstValues } from '../first-values.ts';
import type { Spans } from '../spans/spans.ts';
import { numbersOfRows } from './numbers-of-rows.ts';
import { SeriesTable } from './series-table.ts';
import { stepsOfRows } from './steps-of-rows.ts';

/**
 * Finds the first series of a metrics function in the order of their labels, without measuring any. A second pass then
 * measures only their spans. So the samples are exact, and don't depend on the order in which spans are read.
 */
export class FirstSeries {
  readonly #metrics: Metrics;
  readonly #steps: TimeSteps;
  /** The text stands for the values of `by()`, and the type for a quantile or bucket. */
  readonly #first: FirstValues<{ readonly text: string; readonly type: string }>;
  #kept: ReadonlySet<string> | undefined;

  constructor(metrics: Metrics, steps: TimeSteps, count: number) {
    this.#metrics = metrics;
    this.#steps = steps;
    this.#first = new FirstValues(count);
  }

  /** Notes the series of selected spans. */
  add(spans: Spans, selected: Mask): void {
    const { field, quantiles, function: name } = this.#metrics;
    const { mask, keyOf } = this.#groupsOf(spans, selected);
    const { rows, numbers } = field ? numbersOfRows(spans, field, mask) : { rows: rowsIn(mask), numbers: undefined };
    const parts = quantiles.length > 0 ? quantiles : [0];
    rows.forEach((row, i) => {
      for (const part of name === 'histogram_over_time' ? [bucketOf(numbers![i]!)] : parts)
        this.#first.add({ text: keyOf(row), type: String(part) });
    });
  }

  /** The selected spans that have the values of one of the first series. Call it after all spans were added. */
  keep(spans: Spans, selected: Mask): Mask {
    this.#kept ??= new Set(this.#first.sorted().map(({ text }) => text));
    const { mask, keyOf } = this.#groupsOf(spans, selected);
    return maskOf(mask.length, (row) => (mask[row] === 1 && this.#kept!.has(keyOf(row)) ? 1 : 0));
  }

  #groupsOf(spans: Spans, selected: Mask): { readonly mask: Mask; readonly keyOf: (row: number) => string } {
    const mask = stepsOfRows(spans, selected, this.#steps)?.mask ?? noRows(spans.rows);
    const table = new SeriesTable(Number.POSITIVE_INFINITY);
    const groups = table.seriesOfRows(spans, this.#metrics.by, mask);
    const keys = table.labels.map(keyOfLabels);
    return { mask, keyOf: (row) => keys[groups[row]!]! };
  }
}
