// Determines what a pipeline needs to know about a trace, and which spans a reader has to search for.
import type { Field, FieldExpression, Pipeline, ScalarExpression, SpansetExpression, Stage } from './ast.ts';

/**
 * Information that needs more than the current span: the trace's root and duration, children, the parent, the numbering
 * of the tree.
 */
export type TraceFact = 'root' | 'duration' | 'childCount' | 'parent' | 'nestedSet';

/** How to evaluate a pipeline. All expressions are resolved. */
export interface PipelinePlan {
  /**
   * Whether each span can be decided on its own, apart from `facts`. The condition `found` then determines the result.
   */
  readonly isPerSpan: boolean;
  /** What the conditions need to know in addition to the span. */
  readonly facts: ReadonlySet<TraceFact>;
  /** A condition that every span in the result meets; undefined if it may be any span. */
  readonly found: FieldExpression | undefined;
  /** A trace can only match if, for each of these conditions, at least one of its spans meets it. */
  readonly required: readonly FieldExpression[];
}

/** Plans a resolved pipeline. */
export function planOf(pipeline: Pipeline): PipelinePlan {
  const facts = new Set<TraceFact>();
  visitFields(pipeline, (field) => {
    const fact = factOf(field);
    if (fact) facts.add(fact);
  });
  let conditions = conditionsOf(pipeline.spansets);
  let isPerSpan = pipeline.spansets.node === 'filter';
  for (const stage of pipeline.stages) {
    if (stage.node === 'where') {
      const more = conditionsOf(stage.spansets);
      isPerSpan &&= stage.spansets.node === 'filter';
      const found = [conditions.found, more.found].filter((condition) => condition !== undefined);
      conditions = { found: joined('&&', found), required: [...conditions.required, ...more.required] };
    } else if (stage.node !== 'select') isPerSpan = false;
  }
  // For a pipeline in parentheses, `conditions` is a whole plan, whose other fields are only about that part.
  return { ...conditions, isPerSpan, facts };
}

/** What a field needs to know in addition to the span; undefined if nothing. */
export function factOf(field: Field): TraceFact | undefined {
  if (field.node === 'parent') return 'parent';
  if (field.node === 'attribute') return undefined;
  if (field.intrinsic === 'trace:rootName' || field.intrinsic === 'trace:rootService') return 'root';
  if (field.intrinsic === 'trace:duration') return 'duration';
  if (field.intrinsic === 'span:childCount') return 'childCount';
  return field.intrinsic.startsWith('nestedSet') ? 'nestedSet' : undefined;
}

type Conditions = Pick<PipelinePlan, 'found' | 'required'>;

function conditionsOf(spansets: SpansetExpression): Conditions {
  if (spansets.node === 'filter') return { found: spansets.filter, required: spansets.filter ? [spansets.filter] : [] };
  if (spansets.node === 'pipeline') return planOf(spansets.pipeline);
  const [left, right] = [conditionsOf(spansets.left), conditionsOf(spansets.right)];
  const { operator } = spansets;
  const either = left.found && right.found && joined('||', [left.found, right.found]);
  if (operator === '||') {
    const [a, b] = [left.required[0], right.required[0]];
    return { found: either, required: a && b ? [joined('||', [a, b])!] : [] };
  }
  const found = operator.startsWith('&') ? either : right.found;
  return { found, required: operator.startsWith('!') ? right.required : [...left.required, ...right.required] };
}

function joined(operator: '&&' | '||', operands: readonly FieldExpression[]): FieldExpression | undefined {
  return operands.length > 1 ? { node: 'logical', operator, operands, at: operands[0]!.at } : operands[0];
}

/**
 * Calls `visit` for each field in the pipeline's conditions, groups and aggregates, but not for those in `select()`.
 */
export function visitFields(pipeline: Pipeline, visit: (field: Field) => void): void {
  visitSpansets(pipeline.spansets, visit);
  for (const stage of pipeline.stages) visitStage(stage, visit);
}

function visitSpansets(spansets: SpansetExpression, visit: (field: Field) => void): void {
  if (spansets.node === 'pipeline') visitFields(spansets.pipeline, visit);
  else if (spansets.node === 'filter') visitExpression(spansets.filter, visit);
  else for (const side of [spansets.left, spansets.right]) visitSpansets(side, visit);
}

function visitStage(stage: Stage, visit: (field: Field) => void): void {
  if (stage.node === 'where') visitSpansets(stage.spansets, visit);
  if (stage.node === 'by') for (const field of stage.fields) visitExpression(field, visit);
  if (stage.node === 'scalarFilter') for (const side of [stage.left, stage.right]) visitScalar(side, visit);
}

function visitScalar(scalar: ScalarExpression, visit: (field: Field) => void): void {
  if (scalar.node === 'aggregate') visitExpression(scalar.field, visit);
  if (scalar.node === 'scalarArithmetic') for (const side of [scalar.left, scalar.right]) visitScalar(side, visit);
  if (scalar.node !== 'piped') return;
  visitFields(scalar.pipeline, visit);
  visitScalar(scalar.value, visit);
}

/** Calls `visit` for each field in an expression, from left to right. */
export function visitExpression(expression: FieldExpression | undefined, visit: (field: Field) => void): void {
  if (!expression || expression.node === 'literal') return;
  if (expression.node === 'logical') for (const operand of expression.operands) visitExpression(operand, visit);
  else if ('operand' in expression) visitExpression(expression.operand, visit);
  else if ('left' in expression) for (const side of [expression.left, expression.right]) visitExpression(side, visit);
  else visit(expression);
}
