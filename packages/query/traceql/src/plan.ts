// Determines what a pipeline needs to know about a trace, and which spans a reader has to search for.
import type { Field, FieldExpression, Pipeline, ScalarExpression, SpansetExpression, Stage } from './ast.ts';

/** How to evaluate a pipeline. All expressions are resolved. */
export interface PipelinePlan {
  /** Whether the pipeline only filters spans one by one. The condition `found` then determines the result. */
  readonly isPerSpan: boolean;
  /** Whether it also reads no field that depends on other spans of the trace. */
  readonly isOfSpanAlone: boolean;
  /** A condition that every span in the result meets; undefined if it may be any span. */
  readonly found: FieldExpression | undefined;
}

/** Plans a resolved pipeline. */
export function planOf(pipeline: Pipeline): PipelinePlan {
  const { spansets, stages } = pipeline;
  const filters = [spansets, ...stages.flatMap((stage) => (stage.node === 'where' ? stage.spansets : []))];
  const onlyFilters = stages.every(({ node }) => node === 'where' || node === 'select');
  const isPerSpan = onlyFilters && filters.every(({ node }) => node === 'filter');
  const conditions = filters.flatMap((filter) => conditionOf(filter) ?? []);
  return {
    isPerSpan,
    isOfSpanAlone: isPerSpan && !fieldsOfPipeline(pipeline).some(dependsOnTrace),
    found: joined('&&', conditions),
  };
}

/** Whether an expression can be evaluated without other spans of the trace. */
export const isOfSpanAlone = (expression: FieldExpression | undefined): boolean =>
  !fieldsOf(expression).some(dependsOnTrace);

const traceIntrinsics = ['trace:rootName', 'trace:rootService', 'trace:duration', 'span:childCount'];

function dependsOnTrace(field: Field): boolean {
  if (field.node !== 'intrinsic') return field.node === 'parent';
  return traceIntrinsics.includes(field.intrinsic) || field.intrinsic.startsWith('nestedSet');
}

function conditionOf(spansets: SpansetExpression): FieldExpression | undefined {
  if (spansets.node === 'filter') return spansets.filter;
  if (spansets.node === 'pipeline') return planOf(spansets.pipeline).found;
  const right = conditionOf(spansets.right);
  const keepsLeft = spansets.operator === '||' || spansets.operator.startsWith('&');
  if (!keepsLeft) return right;
  const left = conditionOf(spansets.left);
  return left && right && joined('||', [left, right]);
}

/** Joins conditions. Undefined if there are none. */
export function joined(operator: '&&' | '||', operands: readonly FieldExpression[]): FieldExpression | undefined {
  return operands.length > 1 ? { node: 'logical', operator, operands, at: operands[0]!.at } : operands[0];
}

/** The fields in a pipeline's conditions, groups and aggregates, but not those in `select()`. */
export function fieldsOfPipeline({ spansets, stages }: Pipeline): Field[] {
  return [...fieldsOfSpansets(spansets), ...stages.flatMap(fieldsOfStage)];
}

function fieldsOfSpansets(spansets: SpansetExpression): Field[] {
  if (spansets.node === 'pipeline') return fieldsOfPipeline(spansets.pipeline);
  if (spansets.node === 'filter') return fieldsOf(spansets.filter);
  return [spansets.left, spansets.right].flatMap(fieldsOfSpansets);
}

function fieldsOfStage(stage: Stage): Field[] {
  if (stage.node === 'where') return fieldsOfSpansets(stage.spansets);
  if (stage.node === 'by') return stage.fields.flatMap(fieldsOf);
  return stage.node === 'scalarFilter' ? [stage.left, stage.right].flatMap(fieldsOfScalar) : [];
}

function fieldsOfScalar(scalar: ScalarExpression): Field[] {
  if (scalar.node === 'aggregate') return fieldsOf(scalar.field);
  if (scalar.node === 'scalarArithmetic') return [scalar.left, scalar.right].flatMap(fieldsOfScalar);
  return scalar.node === 'piped' ? [...fieldsOfPipeline(scalar.pipeline), ...fieldsOfScalar(scalar.value)] : [];
}

export const isField = (expression: FieldExpression): expression is Field =>
  expression.node === 'attribute' || expression.node === 'intrinsic' || expression.node === 'parent';

/** The fields in an expression, from left to right. */
export function fieldsOf(expression: FieldExpression | undefined): Field[] {
  if (!expression || expression.node === 'literal') return [];
  if (expression.node === 'logical') return expression.operands.flatMap(fieldsOf);
  if ('operand' in expression) return fieldsOf(expression.operand);
  return 'left' in expression ? [expression.left, expression.right].flatMap(fieldsOf) : [expression];
}
