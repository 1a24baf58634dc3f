// Aggregations that take one series at a time. Their memory grows with their result, not with their operand.
import { SeriesTable, StepCells, type StepSamples } from '@signaldb/query-kit/series';
import type { Aggregation, Grouping } from '../operators.ts';
import type { Frame } from './frame.ts';
import { groupLabels, type Labels, labelsKey, labelValue, withoutName } from './labels.ts';
import { reduce } from './reduce.ts';
import { floatsSize, hasSamples, type Series, type Vector } from './series.ts';

// The numbers of a cell after its count: the sum or the extreme, what the sum has lost by rounding, and the sum of the
// values divided by `scale`, which doesn't overflow.
const valueAt = 1;
const errorAt = 2;
const scaledSumAt = 3;
const scale = 2 ** 32;

/** How many of these numbers each operator needs. */
const widths = { count: 1, group: 1, min: 2, max: 2, sum: 3, avg: 4 };
type FoldedOperator = keyof typeof widths;

export const canFold = (operator: Aggregation): operator is FoldedOperator => operator in widths;

/** @param sign 1 for `max`, and -1 for `min` */
function addFloats(cells: StepCells, group: number, { steps, values }: StepSamples, width: number, sign: number): void {
  const { length } = steps;
  for (let i = 0; i < length; ) {
    const cellOfStepZero = cells.cellOf(group, steps[i]!) - steps[i]!;
    const { numbers } = cells;
    for (const end = StepCells.endOfPage(steps[i]!); i < length && steps[i]! < end; i++) {
      const at = (cellOfStepZero + steps[i]!) * width;
      const value = values[i]!;
      const count = ++numbers[at]!;
      if (width > errorAt) {
        // Knuth's two-sum needs no branch. It gives NaN only if the sum isn't finite.
        const before = numbers[at + valueAt]!;
        const sum = before + value;
        const added = sum - before;
        numbers[at + valueAt] = sum;
        numbers[at + errorAt]! += before - (sum - added) + (value - added);
        if (width > scaledSumAt) numbers[at + scaledSumAt]! += value / scale;
      } else if (width > valueAt) {
        // An extreme is NaN only if all values are.
        const best = numbers[at + valueAt]!;
        if (sign * value > sign * best || count === 1 || Number.isNaN(best)) numbers[at + valueAt] = value;
      }
    }
  }
}

/** One aggregation, while its operand is computed. */
export class Fold {
  readonly #frame: Frame;
  readonly #operator: FoldedOperator;
  readonly #grouping: Grouping;
  readonly #dropsName: boolean;
  readonly #labelsOf: (labels: Labels) => Labels;
  /** The labels whose values identify a group. Absent if all its labels do. */
  readonly #names: readonly string[] | undefined;
  readonly #groups = new SeriesTable<Labels>();
  readonly #cells: StepCells;
  /** Series with the histograms that were added. Those are merged at the end. */
  readonly #histograms: Vector = [];

  /** @param dropsName whether the operand removes the metric's name, which the added series still have */
  constructor(frame: Frame, operator: FoldedOperator, grouping: Grouping, dropsName = false) {
    const labelsOf = groupLabels(grouping);
    const kept = (name: string) => !dropsName || withoutName([name, name]).length > 0;
    this.#frame = frame;
    this.#operator = operator;
    this.#grouping = grouping;
    this.#dropsName = dropsName;
    this.#labelsOf = dropsName ? (labels) => withoutName(labelsOf(labels)) : labelsOf;
    this.#names = grouping.without ? undefined : grouping.names.filter(kept);
    this.#cells = new StepCells({ steps: frame.steps, width: widths[operator] });
  }

  /** Adds a series, which may be a borrowed one. */
  add(series: Series): void {
    const frame = this.#frame;
    const width = widths[this.#operator];
    const cellsBefore = this.#cells.count;
    const floats = series.histograms && width > valueAt ? this.#setHistogramsAside(series) : series;
    addFloats(this.#cells, this.#groupOf(series.labels), floats, width, this.#operator === 'min' ? -1 : 1);
    frame.budget.reserve((this.#cells.count - cellsBefore) * width);
  }

  /** Returns the floats. */
  #setHistogramsAside({ labels, steps, values, histograms }: Series): StepSamples {
    const isFloat = (_: number, i: number) => !histograms![i];
    const floats = { steps: steps.filter(isFloat), values: values.filter(isFloat) };
    // This overwrites a borrowed series, but only behind the sample that is read.
    for (const [i, histogram] of histograms!.entries()) this.#frame.add(steps[i]!, histogram);
    this.#histograms.push(this.#frame.take(this.#dropsName ? withoutName(labels) : labels));
    return floats;
  }

  async finish(): Promise<Vector> {
    const frame = this.#frame;
    const width = widths[this.#operator];
    // The results take the place of the cells.
    frame.budget.used -= this.#cells.count * width + this.#groups.labels.length * floatsSize(1, frame.steps);
    const results = this.#groups.labels.map((labels, group) => {
      this.#cells.forEach(group, (step, cell) => frame.add(step, this.#resultAt(cell * width)));
      return frame.take(labels);
    });
    const floats = results.filter(hasSamples);
    if (this.#histograms.length === 0) return floats;
    return reduce(frame, this.#operator, this.#grouping, [...floats, ...this.#histograms]);
  }

  #resultAt(at: number): number {
    const operator = this.#operator;
    const { numbers } = this.#cells;
    const count = numbers[at]!;
    if (operator === 'count' || operator === 'group') return operator === 'count' ? count : 1;
    if (operator === 'min' || operator === 'max') return numbers[at + valueAt]!;
    const sum = numbers[at + valueAt]! + (numbers[at + errorAt]! || 0);
    if (operator === 'sum') return sum;
    return Number.isFinite(sum) ? sum / count : (numbers[at + scaledSumAt]! / count) * scale;
  }

  #groupOf(labels: Labels): number {
    const key = this.#names?.map((name) => labelValue(labels, name)) ?? [labelsKey(this.#labelsOf(labels))];
    const known = this.#groups.find(key);
    if (known >= 0) return known;
    this.#frame.budget.reserve(floatsSize(1, this.#frame.steps));
    return this.#groups.add(key, this.#labelsOf(labels));
  }
}
