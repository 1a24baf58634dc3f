import type { FieldExpression, Pipeline, Relation, ScalarExpression, SpansetExpression, Stage } from '../../ast.ts';
import { formatAggregate, formatExpression } from '../../format.ts';
import { aggregate } from '../../values/aggregate.ts';
import { calculateScalars } from '../../values/units.ts';
import { compareValues, keyOf, type OrderOperator, type Value, valueOfLiteral } from '../../values/values.ts';
import type { PlainSpan } from './plain-trace.ts';
import { valueFor } from './read-field.ts';
import type { TraceFacts } from './trace-facts.ts';

/** Spans of one trace. */
export interface Spanset {
  readonly spans: readonly PlainSpan[];
  /**
   * The values by which `by()` created the spanset, and the aggregates with which it was compared: `by(name)`,
   * `avg(duration)`.
   */
  readonly attributes: ReadonlyMap<string, Value>;
}

/** The result of a resolved pipeline for some spans of a trace, without empty spansets. */
export function runPipeline(
  facts: TraceFacts,
  { spansets, stages }: Pipeline,
  spans: readonly PlainSpan[],
): readonly Spanset[] {
  const first: Spanset = { spans: pick(facts, spansets, spans), attributes: new Map() };
  return stages.reduce<readonly Spanset[]>((sets, stage) => runStage(facts, stage, sets), [first].filter(isFull));
}

const isFull = ({ spans }: Spanset) => spans.length > 0;

/** The spans of several spansets, without duplicates. */
export const spansOf = (sets: readonly Spanset[]): PlainSpan[] => [...new Set(sets.flatMap(({ spans }) => spans))];

function pick(facts: TraceFacts, spansets: SpansetExpression, spans: readonly PlainSpan[]): readonly PlainSpan[] {
  if (spansets.node === 'pipeline') return spansOf(runPipeline(facts, spansets.pipeline, spans));
  if (spansets.node === 'filter') {
    const { filter } = spansets;
    return filter ? spans.filter((span) => valueFor(facts, span, filter) === true) : spans;
  }
  const [left, right] = [pick(facts, spansets.left, spans), pick(facts, spansets.right, spans)];
  const { operator } = spansets;
  const both = [...new Set([...left, ...right])];
  if (operator === '||') return both;
  if (operator === '&&') return left.length > 0 && right.length > 0 ? both : [];
  const relation = operator.replace(/^[!&]/, '') as Relation;
  const isFound = (b: PlainSpan) => left.some((a) => facts.isRelated(a, relation, b));
  if (operator.startsWith('!')) return right.filter((b) => !isFound(b));
  const found = right.filter(isFound);
  if (!operator.startsWith('&')) return found;
  return [...new Set([...left.filter((a) => right.some((b) => facts.isRelated(a, relation, b))), ...found])];
}

function runStage(facts: TraceFacts, stage: Stage, sets: readonly Spanset[]): readonly Spanset[] {
  switch (stage.node) {
    case 'where':
      return sets.map((set) => ({ ...set, spans: pick(facts, stage.spansets, set.spans) })).filter(isFull);
    case 'coalesce':
      return [{ spans: spansOf(sets), attributes: new Map() }].filter(isFull);
    case 'select':
      return sets;
    case 'by':
      return sets.flatMap((set) => divide(facts, stage.fields, set));
    case 'scalarFilter':
      return sets.flatMap((set) => {
        const seen = new Map(set.attributes);
        const [left, right] = [stage.left, stage.right].map((side) => scalarOf(facts, side, set.spans, seen));
        return compareValues(stage.operator as OrderOperator, left, right) ? [{ ...set, attributes: seen }] : [];
      });
  }
}

function divide(facts: TraceFacts, fields: readonly FieldExpression[], set: Spanset): readonly Spanset[] {
  const names = fields.map((field) => `by(${formatExpression(field)})`);
  const groups = Map.groupBy(
    set.spans.map((span) => ({ span, values: fields.map((field) => valueFor(facts, span, field)) })),
    ({ values }) => values.map(keyOf).join(),
  );
  return [...groups.values()].map((group) => ({
    spans: group.map(({ span }) => span),
    attributes: new Map([...set.attributes, ...names.map((name, i) => [name, group[0]!.values[i]] as const)]),
  }));
}

function scalarOf(
  facts: TraceFacts,
  scalar: ScalarExpression,
  spans: readonly PlainSpan[],
  seen: Map<string, Value>,
): Value {
  switch (scalar.node) {
    case 'scalar':
      return valueOfLiteral(scalar.literal);
    case 'aggregate': {
      const { name, field } = scalar;
      const value = aggregate(
        name,
        spans.map((span) => field && valueFor(facts, span, field)),
      );
      seen.set(formatAggregate(scalar), value);
      return value;
    }
    case 'scalarArithmetic':
      return calculateScalars(
        scalar,
        scalarOf(facts, scalar.left, spans, seen),
        scalarOf(facts, scalar.right, spans, seen),
      );
    case 'piped':
      return scalarOf(facts, scalar.value, spansOf(runPipeline(facts, scalar.pipeline, spans)), new Map());
  }
}
