import { type Mask, noRows } from '@signaldb/query-kit';
import { compareText, keyOf, keyOfLabels, type Labels, type Metrics, type TimeSteps } from '@signaldb/traceql';
import { FirstValues, followsTest } from '../first-values.ts';
import { codesOfRows, type RowCodes } from '../pipeline/group-rows.ts';
import type { Spans } from '../spans/spans.ts';
import { Groups } from './groups.ts';
import { observe } from './observations.ts';

/** How a value compares with that of the last wanted group. */
const [unknown, before, equal, after] = [0, 1, 2, 3];

/** Finds the first groups of a metrics function in the order of their labels, without aggregating any. */
export class FirstGroups {
  readonly #metrics: Metrics;
  readonly #steps: TimeSteps;
  readonly #groups: FirstValues<{ readonly text: string; readonly type: string; readonly labels: Labels }>;

  constructor(metrics: Metrics, steps: TimeSteps, count: number) {
    this.#metrics = metrics;
    this.#steps = steps;
    this.#groups = new FirstValues(count);
  }

  /** The number of groups that were found, up to the constructor's `count`. */
  get size(): number {
    return this.#groups.sorted().length;
  }

  /** Notes the groups of the selected spans that contribute to a sample. Returns the spans that may be in the first ones. */
  add(spans: Spans, selected: Mask): Mask {
    const { by } = this.#metrics;
    const mask = this.#upTo(this.#groups.last?.labels, spans, selected);
    const observed = observe(spans, mask, this.#steps, this.#metrics);
    if (observed === undefined) return noRows(spans.rows);
    const groups = new Groups(by);
    groups.ofRows(spans, mask, observed.rows);
    const { last } = this.#groups;
    for (const labels of groups.labels) this.#groups.add({ text: keyOfLabels(labels), type: '', labels });
    return this.#groups.last === last ? mask : this.#upTo(this.#groups.last!.labels, spans, mask);
  }

  /** Returns a function that narrows a selection to the spans of the first `count` groups. */
  filter(count: number): (spans: Spans, selected: Mask) => Mask {
    const last = this.#groups.sorted().slice(0, count).at(-1);
    return (spans, selected) => this.#upTo(last?.labels, spans, selected);
  }

  /** The selected spans whose labels don't follow `last`. */
  #upTo(last: Labels | undefined, spans: Spans, selected: Mask): Mask {
    if (last === undefined) return selected;
    const [kept, undecided] = [selected.slice(), selected.slice()];
    for (const [i, field] of this.#metrics.by.entries())
      decideRows(codesOfRows(spans, field, selected), last[i]![1], undecided, kept);
    return kept;
  }
}

/** Compares the undecided rows with a value. Only equal ones stay undecided, and those after it leave `kept`. */
function decideRows(
  { codes, codeMax, valueAt, scalars }: RowCodes,
  last: Labels[0][1],
  undecided: Mask,
  kept: Mask,
): void {
  const key = keyOf(last);
  const isComparable =
    typeof last === { text: 'string', long: 'bigint', double: 'number', bool: '' }[scalars?.kind ?? 'bool'];
  const follows = isComparable ? followsTest(scalars!, String(last)) : undefined;
  const orders = new Uint8Array(codeMax + 1);
  for (let row = 0; row < kept.length; row++) {
    if (undecided[row] === 0) continue;
    const code = codes === undefined ? 0 : codes[row]!;
    if (orders[code] === unknown)
      orders[code] = code > 0 && follows?.(code) ? after : equal + Math.sign(compareText(keyOf(valueAt(code)), key));
    if (orders[code] === after) kept[row] = 0;
    if (orders[code] === after || orders[code] === before) undecided[row] = 0;
  }
}
