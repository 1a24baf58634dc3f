// Aggregations that take one series at a time. Their memory grows with the groups, not with the series.
import type { Aggregation, Grouping } from '../operators.ts';
import { aggregateInParts } from './aggregate.ts';
import type { Frame } from './frame.ts';
import { groupLabels, type Labels, labelsKey, labelValue, withoutName } from './labels.ts';
import { FLOAT, hasSamples, NONE, type Series, type Vector } from './series.ts';
import type { Work } from './work.ts';

const operators = ['sum', 'avg', 'min', 'max', 'count', 'group'] as const;
type FoldedOperator = (typeof operators)[number];

export const canFold = (operator: Aggregation): operator is FoldedOperator =>
  operators.includes(operator as FoldedOperator);

interface Accumulator {
  readonly result: Series;
  /** For sums, what was lost by rounding. */
  readonly errors: Float64Array | undefined;
  /** For averages: the number of values, and their sum divided by `scale`, which doesn't overflow. */
  readonly counts: Float64Array | undefined;
  readonly scaledSums: Float64Array | undefined;
}

/** The groups whose first labels have the same values. */
interface Branch {
  branches: Map<string, Branch> | undefined;
  group: Accumulator | undefined;
}

const scale = 2 ** 32;

function addSums({ kinds, values }: Series, { result, errors }: Accumulator): void {
  const { kinds: present, values: sums } = result;
  for (let step = 0; step < kinds.length; step++) {
    if (kinds[step] !== FLOAT) continue;
    const sum = sums[step]! + values[step]!;
    // Knuth's two-sum needs no branch. It gives NaN only if the sum isn't finite.
    const added = sum - sums[step]!;
    errors![step]! += sums[step]! - (sum - added) + (values[step]! - added);
    sums[step] = sum;
    present[step] = FLOAT;
  }
}

function addMeans(series: Series, group: Accumulator): void {
  addSums(series, group);
  for (let step = 0; step < series.kinds.length; step++) {
    if (series.kinds[step] !== FLOAT) continue;
    group.counts![step]!++;
    group.scaledSums![step]! += series.values[step]! / scale;
  }
}

/** The result is NaN only if all values are. */
function addExtremes({ kinds, values }: Series, { result }: Accumulator, sign: 1 | -1): void {
  for (let step = 0; step < kinds.length; step++) {
    if (kinds[step] !== FLOAT) continue;
    const best = result.values[step]!;
    if (result.kinds[step] === NONE || sign * values[step]! > sign * best || Number.isNaN(best))
      result.values[step] = values[step]!;
    result.kinds[step] = FLOAT;
  }
}

function addCounts({ kinds }: Series, { result }: Accumulator): void {
  for (let step = 0; step < kinds.length; step++) {
    if (kinds[step] === NONE) continue;
    result.values[step]!++;
    result.kinds[step] = FLOAT;
  }
}

/** One aggregation, while its operand is computed. */
export class Fold {
  readonly #frame: Frame;
  readonly #operator: FoldedOperator;
  readonly #grouping: Grouping;
  readonly #labelsOf: (labels: Labels) => Labels;
  /** The labels whose values lead to a group. Absent if the key of all its labels does. */
  readonly #names: readonly string[] | undefined;
  readonly #root: Branch = { branches: undefined, group: undefined };
  readonly #groups: Accumulator[] = [];
  /** Series with the histograms that were added. Those are merged at the end. */
  readonly #histograms: Vector = [];
  readonly #dropsName: boolean;
  #spare: Series | undefined;

  /** @param dropsName whether the operand removes the metric's name, which the added series still have */
  constructor(frame: Frame, operator: FoldedOperator, grouping: Grouping, dropsName: boolean) {
    const labelsOf = groupLabels(grouping);
    const kept = (name: string) => !dropsName || withoutName([name, name]).length > 0;
    this.#frame = frame;
    this.#operator = operator;
    this.#grouping = grouping;
    this.#dropsName = dropsName;
    this.#labelsOf = dropsName ? (labels) => withoutName(labelsOf(labels)) : labelsOf;
    this.#names = grouping.without ? undefined : grouping.names.filter(kept);
  }

  /** A series without samples, for the caller to fill and `add`. */
  series(labels: Labels): Series {
    this.#spare ??= this.#frame.series(labels);
    this.#spare.labels = labels;
    this.#spare.kinds.fill(NONE);
    return this.#spare;
  }

  /** Takes the series that `series` has returned. */
  add(series: Series): void {
    const operator = this.#operator;
    const group = this.#groupOf(series.labels);
    const isCounted = operator === 'count' || operator === 'group';
    if (isCounted) addCounts(series, group);
    else if (operator === 'sum') addSums(series, group);
    else if (operator === 'avg') addMeans(series, group);
    else addExtremes(series, group, operator === 'max' ? 1 : -1);
    if (!series.histograms || isCounted) return;
    for (let step = 0; step < series.kinds.length; step++) if (series.kinds[step] === FLOAT) series.kinds[step] = NONE;
    if (this.#dropsName) series.labels = withoutName(series.labels);
    this.#histograms.push(series);
    this.#spare = undefined;
  }

  *finish(): Work<Vector> {
    for (const { result, errors, counts, scaledSums } of this.#groups) {
      const { values } = result;
      if (this.#operator === 'group') values.fill(1);
      for (let step = 0; errors && step < values.length; step++) {
        const sum = values[step]! + (errors[step]! || 0);
        if (!counts) values[step] = sum;
        else values[step] = Number.isFinite(sum) ? sum / counts[step]! : (scaledSums![step]! / counts[step]!) * scale;
      }
    }
    const floats = this.#groups.map(({ result }) => result).filter(hasSamples);
    if (this.#histograms.length === 0) return floats;
    return yield* aggregateInParts(this.#frame, this.#operator, this.#grouping, [...floats, ...this.#histograms]);
  }

  #groupOf(labels: Labels): Accumulator {
    const names = this.#names;
    let branch = this.#root;
    for (let i = 0; i < (names?.length ?? 1); i++) {
      const key = names ? labelValue(labels, names[i]!) : labelsKey(this.#labelsOf(labels));
      branch.branches ??= new Map();
      let next = branch.branches.get(key);
      if (!next) {
        next = { branches: undefined, group: undefined };
        branch.branches.set(key, next);
      }
      branch = next;
    }
    branch.group ??= this.#addGroup(this.#labelsOf(labels));
    return branch.group;
  }

  #addGroup(labels: Labels): Accumulator {
    const zeros = (isNeeded: boolean) => (isNeeded ? this.#frame.scalar(0) : undefined);
    const isMean = this.#operator === 'avg';
    const errors = zeros(isMean || this.#operator === 'sum');
    const group = { result: this.#frame.series(labels), errors, counts: zeros(isMean), scaledSums: zeros(isMean) };
    this.#groups.push(group);
    return group;
  }
}
