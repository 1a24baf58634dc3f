// Decides whether a metrics function can count the examples of summaries instead of all spans.
import { type FieldExpression, type Metrics, planOf, type TimeSteps, visitExpression } from '@signaldb/traceql';
import { type SpanGroup, spanGroup } from '../run/span-group.ts';
import { nsPerSecond } from '../summary/format.ts';

const isIntrinsic = (expression: FieldExpression | undefined, ...names: readonly string[]): boolean =>
  expression?.node === 'intrinsic' && names.includes(expression.intrinsic);

/** Whether an expression has the same value for all spans that an example stands for. */
export function isOfClass(expression: FieldExpression | undefined): boolean {
  if (expression === undefined || expression.node === 'literal') return true;
  if (expression.node === 'logical') return expression.operands.every(isOfClass);
  if (expression.node === 'exists' && isIntrinsic(expression.operand, 'span:parentID')) return true;
  if ('operand' in expression) return isOfClass(expression.operand);
  if ('left' in expression) return isOfClass(expression.left) && isOfClass(expression.right);
  if (expression.node === 'attribute') return expression.scope === 'resource' && expression.name === 'service.name';
  return isIntrinsic(expression, 'span:name', 'span:kind', 'span:status');
}

export function needsNames(expressions: readonly (FieldExpression | undefined)[]): boolean {
  let needs = false;
  for (const expression of expressions)
    visitExpression(expression, (field) => {
      needs ||= isIntrinsic(field, 'span:name');
    });
  return needs;
}

function canUseSummaries({ function: name, field, by, pipeline }: Metrics, { first, stepNs }: TimeSteps): boolean {
  const { isPerSpan, found } = planOf(pipeline);
  const isCounted = field === undefined || (name === 'histogram_over_time' && isIntrinsic(field, 'span:duration'));
  const hasWholeSeconds = first % nsPerSecond === 0n && stepNs % nsPerSecond === 0n;
  return isPerSpan && isCounted && hasWholeSeconds && [found, ...by].every(isOfClass);
}

/** Replaces row groups by the far fewer rows of their summaries, wherever the query gets the same samples from those. */
export async function withSummaries(
  groups: readonly SpanGroup[],
  metrics: Metrics,
  steps: TimeSteps,
): Promise<readonly SpanGroup[]> {
  if (!canUseSummaries(metrics, steps)) return groups;
  const hasNames = needsNames([planOf(metrics.pipeline).found, ...metrics.by]);
  const needsDurations = metrics.field !== undefined;
  if (hasNames && needsDurations) return groups;
  return Promise.all(
    groups.map(async (group) => {
      const { name, duration } = (await group.examples?.()) ?? {};
      const examples = hasNames ? name : needsDurations ? duration : (name ?? duration);
      return examples ? { ...spanGroup(`${group.key} examples`, examples), hasExamples: true } : group;
    }),
  );
}
