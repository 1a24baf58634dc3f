// Series, and operations on them after spans were converted to samples. The engine and the reference interpreter share
// this code.
import type { SeriesExpression, SeriesOperand } from '../ast.ts';
import { calculate, compareText, compareValues, keyOf, type OrderOperator, type Value } from './values.ts';

/** The name and value of each label, in the order of `by()`. The value is nil if it stands for spans without the field. */
export type Labels = readonly (readonly [name: string, value: Value])[];

/** An example of the spans behind a sample. */
export interface Exemplar {
  readonly traceId: string;
  readonly spanId: string;
  readonly startNs: bigint;
  readonly value: number;
}

/** A series with a value for each step, or undefined for steps without one. Durations are in seconds. */
export interface Series {
  readonly labels: Labels;
  readonly samples: readonly (number | undefined)[];
  readonly exemplars: readonly Exemplar[];
}

/** A text that is equal for equal labels. */
export const keyOfLabels = (labels: Labels): string =>
  labels.map(([name, value]) => `${JSON.stringify(name)}:${keyOf(value)}`).join();

/** Sorts series by their labels. Those without samples are left out. */
function sortSeries(series: readonly Series[]): readonly Series[] {
  return series
    .filter(({ samples }) => samples.some((sample) => sample !== undefined))
    .map((one) => ({ one, key: keyOfLabels(one.labels) }))
    .toSorted((a, b) => compareText(a.key, b.key))
    .map(({ one }) => one);
}

type FromSpans = SeriesExpression & { node: 'metrics' | 'compare' };

/** Evaluates an expression, based on the series that were calculated from spans. */
export function evaluateSeries(
  expression: SeriesExpression,
  fromSpans: (expression: FromSpans) => readonly Series[],
): readonly Series[] {
  const operand = (side: SeriesOperand) => (side.node === 'number' ? side.value : evaluateSeries(side, fromSpans));
  switch (expression.node) {
    case 'metrics':
      return sortSeries(fromSpans(expression).map(withoutMissing));
    case 'compare':
      return sortSeries(fromSpans(expression));
    case 'topk':
    case 'bottomk':
      return top(expression, evaluateSeries(expression.series, fromSpans));
    case 'seriesArithmetic': {
      const { operator } = expression;
      const samples = (a: number, b: number) => calculate(operator, a, b) as number;
      return sortSeries(combine(operand(expression.left), operand(expression.right), samples));
    }
    case 'seriesComparison': {
      const [left, right] = [operand(expression.left), operand(expression.right)];
      const operator = expression.operator as OrderOperator;
      const keep = (a: number, b: number) =>
        compareValues(operator, a, b) ? (typeof left === 'number' ? b : a) : Number.NaN;
      return sortSeries(combine(left, right, keep));
    }
  }
}

/**
 * Removes the labels of fields that the spans lack, as Prometheus and Tempo do. If none would remain, the first one
 * stays, because a series without labels stands for all spans.
 */
function withoutMissing(series: Series): Series {
  const labels = series.labels.filter(([, value]) => value !== undefined);
  return { ...series, labels: labels.length > 0 ? labels : series.labels.slice(0, 1) };
}

type Combine = (left: number, right: number) => number;

function combine(left: number | readonly Series[], right: number | readonly Series[], samples: Combine): Series[] {
  if (typeof left === 'number') {
    if (typeof right === 'number') throw new Error('the parser works out numbers alone');
    return right.map((one) => ({ ...one, samples: one.samples.map((b) => finite(samples, left, b)) }));
  }
  if (typeof right === 'number')
    return left.map((one) => ({ ...one, samples: one.samples.map((a) => finite(samples, a, right)) }));
  return pairs(left, right).map(([a, b]) => ({
    labels: a.labels.length === 0 ? b.labels : a.labels,
    samples: a.samples.map((sample, step) => finite(samples, sample, b.samples[step])),
    exemplars: a.exemplars,
  }));
}

function finite(samples: Combine, a: number | undefined, b: number | undefined): number | undefined {
  const value = a === undefined || b === undefined ? Number.NaN : samples(a, b);
  return Number.isFinite(value) ? value : undefined;
}

const isTotal = (series: readonly Series[]) => series.length === 1 && series[0]!.labels.length === 0;

function pairs(left: readonly Series[], right: readonly Series[]): (readonly [Series, Series])[] {
  if (isTotal(right)) return left.map((a) => [a, right[0]!]);
  if (isTotal(left)) return right.map((b) => [left[0]!, b]);
  const partners = new Map(right.map((b) => [keyOfLabels(b.labels), b]));
  return left.flatMap((a) => {
    const b = partners.get(keyOfLabels(a.labels));
    return b ? [[a, b] as const] : [];
  });
}

/** Keeps the greatest or smallest samples of each step. If samples are equal, the labels decide. */
function top({ node, count }: SeriesExpression & { node: 'topk' | 'bottomk' }, series: readonly Series[]) {
  const sign = node === 'topk' ? -1 : 1;
  const kept = series.map(() => new Map<number, number>());
  for (const step of series[0]?.samples.keys() ?? []) {
    const ranked = series.flatMap(({ samples }, i) =>
      samples[step] === undefined ? [] : [{ i, value: samples[step] }],
    );
    ranked.sort((a, b) => (a.value - b.value) * sign || a.i - b.i);
    for (const { i, value } of ranked.slice(0, count)) kept[i]!.set(step, value);
  }
  return sortSeries(series.map((one, i) => ({ ...one, samples: one.samples.map((_, step) => kept[i]!.get(step)) })));
}

/** How many spans of a side must have a value for `compare()` to list it, if `total` of them have the attribute. */
export const listedCountMin = (total: number): number => (total < 100_000 ? 1 : Math.ceil(total / 1000));
