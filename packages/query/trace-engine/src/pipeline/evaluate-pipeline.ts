// Evaluates pipelines over all traces of some spans at once. Each operator turns masks of rows into masks.

import { allRows, and, isEmpty, type Mask, maskOf, noRows, or } from '@signaldb/query-kit';
import {
  compareValues,
  formatAggregate,
  formatExpression,
  type OrderOperator,
  type Pipeline,
  type ScalarExpression,
  type SpansetExpression,
  type SpansetOperator,
  type Stage,
} from '@signaldb/traceql';
import { selectSpans } from '../filter/select-spans.ts';
import type { Spans } from '../spans/spans.ts';
import { aggregateSets, aggregatesIn, evaluateScalar, type ScalarOfSet } from './aggregate.ts';
import { type RowValues, valuesOfRows } from './group-rows.ts';
import { relate } from './relate.ts';
import { relateInSets } from './relate-sets.ts';
import { type SpansetFact, type Spansets, setsWith, spansetsOfTraces } from './spansets.ts';

/** Applies a resolved pipeline to spansets, which are whole traces by default. */
export function evaluatePipeline(spans: Spans, { spansets, stages }: Pipeline, within?: Spansets): Spansets {
  const all = within ?? spansetsOfTraces(spans, allRows(spans.rows));
  let found: Spansets = { ...all, mask: pickSpans(spans, spansets, all) };
  for (const stage of stages) found = runStage(spans, stage, found);
  return found;
}

/** The spans that an expression selects, from each spanset separately. */
function pickSpans(spans: Spans, expression: SpansetExpression, within: Spansets): Mask {
  switch (expression.node) {
    case 'filter':
      return and(selectSpans(spans, expression.filter), within.mask);
    case 'pipeline':
      return evaluatePipeline(spans, expression.pipeline, within).mask;
    case 'spansets': {
      const left = pickSpans(spans, expression.left, within);
      const right = pickSpans(spans, expression.right, within);
      return combine(spans, expression.operator, left, right, within);
    }
  }
}

function combine(spans: Spans, operator: SpansetOperator, left: Mask, right: Mask, within: Spansets): Mask {
  if (operator === '||') return or(left, right);
  // In this case the ids of the spans, which are slow to read, aren't needed.
  if (isEmpty(right) || (isEmpty(left) && !operator.startsWith('!'))) return noRows(spans.rows);
  if (operator !== '&&')
    return within.setOf === spans.traces.ofRow
      ? relate(spans, operator, left, right)
      : relateInSets(spans, operator, left, right, within);
  const inBoth = and(setsWith(within, left), setsWith(within, right));
  or(left, right);
  const { setOf } = within;
  for (let row = 0; row < left.length; row++) if (left[row] === 1) left[row] = inBoth[setOf[row]!]!;
  return left;
}

function runStage(spans: Spans, stage: Stage, sets: Spansets): Spansets {
  switch (stage.node) {
    case 'select':
      return sets;
    case 'coalesce':
      return spansetsOfTraces(spans, sets.mask);
    case 'where':
      return { ...sets, mask: pickSpans(spans, stage.spansets, sets) };
    case 'by':
      return stage.fields.reduce(
        (divided, field) => divide(divided, `by(${formatExpression(field)})`, valuesOfRows(spans, field, sets.mask)),
        sets,
      );
    case 'scalarFilter':
      return filterSets(spans, stage, sets);
  }
}

/** Adds a fact, or replaces the one with the same name. */
function withFact(facts: readonly SpansetFact[], fact: SpansetFact): readonly SpansetFact[] {
  const at = facts.findIndex(({ name }) => name === fact.name);
  return at < 0 ? [...facts, fact] : facts.with(at, fact);
}

/** Up to this many combinations of spansets and values, an array has the new spanset of each. It is faster than `PairIndex`. */
const combinationsMax = 2 ** 22;

/** Divides spansets by the values of their rows. */
function divide(sets: Spansets, name: string, { numbers, values }: RowValues): Spansets {
  const { mask, setOf, count } = sets;
  const divided = new Uint32Array(setOf.length);
  const firstRows: number[] = [];
  const combinations = count * values.length;
  const table = combinations <= combinationsMax ? new Uint32Array(combinations) : undefined;
  const map = new Map<number, number>();
  for (let row = 0; row < mask.length; row++) {
    if (mask[row] === 0) continue;
    const key = setOf[row]! * values.length + numbers[row]!;
    // The numbers in the table and in the map are greater by 1.
    let set = table === undefined ? (map.get(key) ?? 0) : table[key]!;
    if (set === 0) {
      set = firstRows.push(row);
      if (table === undefined) map.set(key, set);
      else table[key] = set;
    }
    divided[row] = set - 1;
  }
  return {
    mask,
    setOf: divided,
    count: firstRows.length,
    facts(set) {
      const row = firstRows[set]!;
      return withFact(sets.facts?.(setOf[row]!) ?? [], { name, value: values[numbers[row]!] });
    },
  };
}

/** Comparisons with NaN are false. */
const numberComparisons: Readonly<Record<OrderOperator, (a: number, b: number) => boolean>> = {
  '=': (a, b) => a === b,
  '!=': (a, b) => a < b || a > b,
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
};

function comparisonOf(operator: OrderOperator, left: ScalarOfSet, right: ScalarOfSet): (set: number) => boolean {
  const [a, b] = [left.asNumber, right.asNumber];
  if (a === undefined || b === undefined) return (set) => compareValues(operator, left(set), right(set));
  const compare = numberComparisons[operator];
  return (set) => compare(a(set), b(set));
}

function filterSets(spans: Spans, stage: Stage & { node: 'scalarFilter' }, sets: Spansets): Spansets {
  const run = (pipeline: Pipeline): Mask => evaluatePipeline(spans, pipeline, sets).mask;
  const left = evaluateScalar(spans, stage.left, sets, run);
  const right = evaluateScalar(spans, stage.right, sets, run);
  const { operator } = stage as { operator: OrderOperator };
  const holds = comparisonOf(operator, left, right);
  const keeps = maskOf(sets.count, (set) => (holds(set) ? 1 : 0));
  const mask = new Uint8Array(sets.mask.length);
  for (let row = 0; row < mask.length; row++) mask[row] = sets.mask[row]! & keeps[sets.setOf[row]!]!;
  return { ...sets, mask, facts: withAggregates(spans, [stage.left, stage.right], sets) };
}

/** The facts of spansets, and the aggregates in some expressions. Only the description of a trace needs them. */
function withAggregates(spans: Spans, scalars: readonly ScalarExpression[], sets: Spansets) {
  let aggregates: { readonly name: string; readonly of: ScalarOfSet }[] | undefined;
  return (set: number): readonly SpansetFact[] => {
    aggregates ??= scalars
      .flatMap(aggregatesIn)
      .map((one) => ({ name: formatAggregate(one), of: aggregateSets(spans, one, sets) }));
    return aggregates.reduce(
      (known, { name, of }) => withFact(known, { name, value: of(set) }),
      sets.facts?.(set) ?? [],
    );
  };
}
