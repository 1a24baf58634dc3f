// Aggregations that take one series at a time. Their memory grows with their result, not with their operand.
import { withCapacity } from '@signaldb/hash';
import { StepCells, type StepSamples } from '@signaldb/query-kit/series';
import { HistogramSum } from '../histogram/histogram-sum.ts';
import type { Aggregation, Grouping } from '../operators.ts';
import { annotations } from './annotations.ts';
import { workOf } from './budget.ts';
import type { Frame } from './frame.ts';
import { HashedGroups, keptBy, LabelGroups } from './label-groups.ts';
import { type Labels, metricName, withoutName } from './labels.ts';
import { checkedResult } from './reduce.ts';
import { floatsSize, hasFloats, hasSamples, type Sample, type Series, type Vector } from './series.ts';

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

/** Adds the samples from `from` to `to - 1`. The numbers of a step's cell begin at `(first + step) * width`. */
type AddRun = (numbers: Float64Array, first: number, samples: StepSamples, from: number, to: number) => void;

const addCounts: AddRun = (numbers, first, { steps }, from, to) => {
  for (let i = from; i < to; i++) numbers[first + steps[i]!]!++;
};

const addSums =
  (width: number): AddRun =>
  (numbers, first, { steps, values }, from, to) => {
    for (let i = from; i < to; i++) {
      const at = (first + steps[i]!) * width;
      const value = values[i]!;
      // Knuth's two-sum needs no branch. It gives NaN only if the sum isn't finite.
      const before = numbers[at + valueAt]!;
      const sum = before + value;
      const added = sum - before;
      numbers[at]!++;
      numbers[at + valueAt] = sum;
      numbers[at + errorAt]! += before - (sum - added) + (value - added);
      if (width > scaledSumAt) numbers[at + scaledSumAt]! += value / scale;
    }
  };

/** The result is NaN only if all values are. */
const addExtremes =
  (sign: 1 | -1): AddRun =>
  (numbers, first, { steps, values }, from, to) => {
    for (let i = from; i < to; i++) {
      const at = (first + steps[i]!) * widths.max;
      const best = numbers[at + valueAt]!;
      if (numbers[at]!++ === 0 || sign * values[i]! > sign * best || Number.isNaN(best))
        numbers[at + valueAt] = values[i]!;
    }
  };

const adders = {
  count: addCounts,
  group: addCounts,
  min: addExtremes(-1),
  max: addExtremes(1),
  sum: addSums(widths.sum),
  avg: addSums(widths.avg),
};

/** Steps of a group that all have cells, the consecutive ones from `first + firstStep` on. */
interface Stretch {
  readonly first: number;
  readonly firstStep: number;
  readonly lastStep: number;
}

/** Finding the cells of fewer samples costs less than remembering them. */
const stretchStepsMin = 32;

/**
 * Adds a series in runs of samples whose cells are consecutive. In a dense series, the pages of a group usually are.
 * @param stretches by group. A series within its group's stretch needs no look-up of cells
 */
function addFloats(
  cells: StepCells,
  stretches: Map<number, Stretch>,
  group: number,
  samples: StepSamples,
  add: AddRun,
): void {
  const { steps } = samples;
  const known = steps.length < stretchStepsMin ? undefined : stretches.get(group);
  if (known && steps[0]! >= known.firstStep && steps[steps.length - 1]! <= known.lastStep) {
    add(cells.numbers, known.first, samples, 0, steps.length);
    return;
  }
  for (let from = 0, to = 0; from < steps.length; from = to) {
    const first = cells.cellOf(group, steps[from]!) - steps[from]!;
    do {
      const end = StepCells.endOfPage(steps[to]!);
      const lastOfPage = to + end - steps[to]! - 1;
      if (lastOfPage < steps.length && steps[lastOfPage]! < end) to = lastOfPage + 1;
      else while (to < steps.length && steps[to]! < end) to++;
    } while (to < steps.length && cells.cellOf(group, steps[to]!) === first + steps[to]!);
    add(cells.numbers, first, samples, from, to);
    if (to - from >= stretchStepsMin && steps[to - 1]! - steps[from]! === to - 1 - from)
      stretches.set(group, { first, firstStep: steps[from]!, lastStep: steps[to - 1]! });
  }
}

/** The histograms that were added to a group. */
interface GroupSums {
  /** The name of the last series' metric, for warnings. */
  name: string;
  readonly byStep: Map<number, HistogramSum>;
}

/** An `InnerFold` has met a histogram. Both aggregations have to be computed again, one after the other. */
export class NeedsLabels extends Error {}

/** One aggregation, while its operand is computed. */
export class Fold {
  /** Whether `addSamples` got an infinite value. */
  hasInfinity = false;
  protected readonly frame: Frame;
  readonly #operator: FoldedOperator;
  readonly #grouping: Grouping | undefined;
  readonly #dropsName: boolean;
  readonly #groups: LabelGroups;
  readonly #cells: StepCells;
  readonly #stretches = new Map<number, Stretch>();
  readonly #histograms = new Map<number, GroupSums>();
  readonly #width: number;
  readonly #addRun: AddRun;

  /**
   * @param grouping without one, each series is a group. It must then have no histograms
   * @param dropsName whether the operand removes the metric's name, which the added series still have
   */
  constructor(frame: Frame, operator: FoldedOperator, grouping: Grouping | undefined, dropsName = false) {
    const isKept = grouping ? keptBy(grouping) : () => true;
    this.#width = widths[operator];
    this.#addRun = adders[operator];
    this.frame = frame;
    this.#operator = operator;
    this.#grouping = grouping;
    this.#dropsName = dropsName;
    this.#groups = new LabelGroups((name) => isKept(name) && (!dropsName || withoutName([name, name]).length > 0));
    this.#cells = new StepCells({ steps: frame.steps, width: widths[operator] });
  }

  /** The labels that it needs of its series. Undefined stands for all. */
  get usedLabels(): readonly string[] | undefined {
    return this.#grouping?.without ? undefined : this.#grouping?.names;
  }

  /** The number of groups. */
  get size(): number {
    return this.#groups.size;
  }

  /** Adds the first `count` floats to their results of `groupOf`. Their steps may have any order, and are overwritten. */
  addSamples(groups: Int32Array, samples: StepSamples, count: number): void {
    const cells = this.#cells;
    const cellsBefore = cells.count;
    const { steps, values } = samples;
    for (let i = 0, group = -1, endOfPage = 0, first = 0; i < count; i++) {
      const step = steps[i]!;
      if (groups[i] !== group || StepCells.endOfPage(step) !== endOfPage) {
        group = groups[i]!;
        endOfPage = StepCells.endOfPage(step);
        first = cells.cellOf(group, step) - step;
      }
      steps[i] = first + step;
      if (Math.abs(values[i]!) === Infinity) this.hasInfinity = true;
    }
    this.frame.budget.reserve((cells.count - cellsBefore) * this.#width);
    this.#addRun(cells.numbers, 0, samples, 0, count);
  }

  /** Adds a series, which may be a borrowed one. */
  add(series: Series): void {
    this.addToGroup(this.groupOf(series.labels), series);
  }

  /** The same for a series whose result of `groupOf` is known. */
  addToGroup(group: number, series: Series): void {
    const frame = this.frame;
    const width = this.#width;
    const cellsBefore = this.#cells.count;
    const floats = series.histograms && width > valueAt ? this.#addHistograms(group, series) : series;
    if (floats) addFloats(this.#cells, this.#stretches, group, floats, this.#addRun);
    frame.budget.reserve((this.#cells.count - cellsBefore) * width);
  }

  /** Returns the floats, if there are any. */
  #addHistograms(group: number, series: Series): StepSamples | undefined {
    const operator = this.#operator;
    const { labels, steps, values } = series;
    const histograms = series.histograms!;
    if (operator === 'sum' || operator === 'avg') {
      const sums = this.#histograms.getOrInsertComputed(group, () => ({ name: '', byStep: new Map() }));
      sums.name = this.#dropsName ? '' : metricName(labels);
      const createSum = () => new HistogramSum(operator);
      for (let i = 0; i < steps.length; i++) {
        const histogram = histograms[i];
        if (!histogram) continue;
        const sum = sums.byStep.get(steps[i]!) ?? sums.byStep.getOrInsertComputed(steps[i]!, createSum);
        const { size } = sum;
        sum.add(histogram);
        this.frame.budget.reserve(sum.size - size);
      }
    } else if (histograms.some(Boolean)) this.frame.annotate(annotations.ignoredInGroup(operator));
    const isFloat = (_: number, i: number) => !histograms[i];
    return hasFloats(series) ? { steps: steps.filter(isFloat), values: values.filter(isFloat) } : undefined;
  }

  async finish(): Promise<Vector> {
    const frame = this.frame;
    const { budget } = frame;
    // The results take the place of the cells.
    budget.used -= this.#cells.count * this.#width + this.#groups.size * floatsSize(1, frame.steps);
    const results: Vector = [];
    for (let group = 0; group < this.#groups.size; group++) {
      this.addResults(group);
      const series = frame.take(this.labelsOf(group));
      if (hasSamples(series)) results.push(series);
      if (series.histograms && budget.recordWork(workOf(series, series.steps.length))) await budget.pause();
    }
    return results;
  }

  /** Adds the results of a group to the frame. */
  protected addResults(group: number): void {
    const { frame } = this;
    const sums = this.#histograms.get(group);
    if (!sums) {
      this.#cells.forEach(group, (step, cell) => frame.add(step, this.#resultAt(cell * this.#width)));
      return;
    }
    this.#histograms.delete(group);
    const results = new Map<number, Sample | undefined>();
    this.#cells.forEach(group, (step, cell) => results.set(step, this.#resultAt(cell * this.#width)));
    for (const [step, sum] of sums.byStep) {
      frame.budget.used -= sum.size;
      if (results.delete(step)) frame.annotate(annotations.mixedGroup());
      else results.set(step, checkedResult(frame, sum, sums.name));
    }
    for (const step of Int32Array.from(results.keys()).sort()) frame.add(step, results.get(step));
  }

  labelsOf(group: number): Labels {
    return this.#groups.labelsOf(group);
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

  /** The number of a series' group. */
  groupOf(labels: Labels): number {
    const { size } = this.#groups;
    const group = this.#groups.numberOf(labels);
    if (group === size) this.frame.budget.reserve(floatsSize(1, this.frame.steps));
    return group;
  }
}

/** What a group without labels counts for, in samples. */
const hashedGroupSize = 4;

/**
 * An aggregation `by` some labels, within one `by` fewer of them. It keeps only the outer one's labels, and finishes with
 * that one's result. So its own groups may be many times the series that a query can hold.
 */
export class InnerFold extends Fold {
  readonly #outer: Fold;
  readonly #hashed: HashedGroups;
  #outerGroups = new Int32Array(16);
  #count = 0;

  constructor(frame: Frame, operator: FoldedOperator, grouping: Grouping, outer: Fold) {
    super(frame, operator, grouping);
    this.#outer = outer;
    this.#hashed = new HashedGroups(keptBy(grouping));
  }

  override get size(): number {
    return this.#outer.size;
  }

  /** @throws NeedsLabels */
  override add(series: Series): void {
    if (series.histograms) throw new NeedsLabels();
    super.add(series);
  }

  override groupOf(labels: Labels): number {
    const group = this.#hashed.numberOf(labels);
    if (group < this.#count) return group;
    this.frame.budget.reserve(hashedGroupSize);
    this.#outerGroups = withCapacity(this.#outerGroups, ++this.#count);
    this.#outerGroups[group] = this.#outer.groupOf(labels);
    return group;
  }

  override async finish(): Promise<Vector> {
    const { frame } = this;
    for (let group = 0; group < this.#count; group++) {
      this.addResults(group);
      const series = frame.borrow(this.#outer.labelsOf(this.#outerGroups[group]!));
      if (hasSamples(series)) this.#outer.add(series);
      if (frame.budget.recordWork(hashedGroupSize + series.values.length)) await frame.budget.pause();
    }
    return this.#outer.finish();
  }
}
