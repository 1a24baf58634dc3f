// Decides whether a metrics function can read summaries instead of spans. A summary is a pre-aggregation: its rows are
// counts of spans by second and by a few fields, with either the name or the duration's bucket among them.
import { nsPerSecond } from '@signaldb/query-kit/time';
import { type FieldExpression, fieldsOf, type Metrics, planOf, type TimeSteps } from '@signaldb/traceql';
import { type SpanGroup, spanGroup } from '../run/span-group.ts';

const isIntrinsic = (expression: FieldExpression | undefined, ...names: readonly string[]): boolean =>
  expression?.node === 'intrinsic' && names.includes(expression.intrinsic);

/** Whether an expression reads only fields that summaries group by. */
export function isSummarized(expression: FieldExpression | undefined): boolean {
  if (expression === undefined || expression.node === 'literal') return true;
  if (expression.node === 'logical') return expression.operands.every(isSummarized);
  if (expression.node === 'exists' && isIntrinsic(expression.operand, 'span:parentID')) return true;
  if ('operand' in expression) return isSummarized(expression.operand);
  if ('left' in expression) return isSummarized(expression.left) && isSummarized(expression.right);
  if (expression.node === 'attribute') return expression.scope === 'resource' && expression.name === 'service.name';
  return isIntrinsic(expression, 'span:name', 'span:kind', 'span:status');
}

/** The summary of a row group that has the fields of these expressions, if there is one. */
export async function summaryFor(
  group: SpanGroup,
  expressions: readonly (FieldExpression | undefined)[],
): Promise<SpanGroup | undefined> {
  const fields = expressions.flatMap(fieldsOf);
  const needsName = fields.some((field) => isIntrinsic(field, 'span:name'));
  const needsDuration = fields.some((field) => isIntrinsic(field, 'span:duration'));
  if (needsName && needsDuration) return undefined;
  const { name, duration } = (await group.summaries?.()) ?? {};
  const rows = (needsDuration ? undefined : name) ?? (needsName ? undefined : duration);
  return rows && spanGroup(`${group.key} summary`, rows, { isSummary: true });
}

/** Replaces row groups by the far fewer rows of their summaries, wherever the query gets the same samples from those. */
export async function withSummaries(
  groups: readonly SpanGroup[],
  { function: name, field, by, pipeline }: Metrics,
  { first, stepNs }: TimeSteps,
): Promise<readonly SpanGroup[]> {
  const { isPerSpan, found } = planOf(pipeline);
  const isCount = field === undefined || (name === 'histogram_over_time' && isIntrinsic(field, 'span:duration'));
  const hasWholeSeconds = first % nsPerSecond === 0n && stepNs % nsPerSecond === 0n;
  if (!isPerSpan || !isCount || !hasWholeSeconds || ![found, ...by].every(isSummarized)) return groups;
  return Promise.all(groups.map(async (group) => (await summaryFor(group, [found, field, ...by])) ?? group));
}
