import type { Pipeline, ScalarExpression, SpansetExpression, Stage } from '../ast.ts';
import { formatAggregate, formatExpression, formatLiteral } from '../format.ts';

/** Formats a pipeline so that parsing it gives the same pipeline. All operands are in parentheses, which shows how it was understood. */
export function formatPipeline({ spansets, stages }: Pipeline): string {
  return [formatSpansets(spansets), ...stages.map(formatStage)].join(' | ');
}

function formatSpansets(spansets: SpansetExpression): string {
  if (spansets.node === 'filter') return spansets.filter ? `{ ${formatExpression(spansets.filter)} }` : '{}';
  if (spansets.node === 'pipeline') return `(${formatPipeline(spansets.pipeline)})`;
  const side = (part: SpansetExpression) =>
    part.node === 'spansets' ? `(${formatSpansets(part)})` : formatSpansets(part);
  return `${side(spansets.left)} ${spansets.operator} ${side(spansets.right)}`;
}

function formatStage(stage: Stage): string {
  switch (stage.node) {
    case 'where':
      return formatSpansets(stage.spansets);
    case 'coalesce':
      return 'coalesce()';
    case 'scalarFilter':
      return `${formatScalar(stage.left)} ${stage.operator} ${formatScalar(stage.right)}`;
    default:
      return `${stage.node}(${stage.fields.map(formatExpression).join(', ')})`;
  }
}

/** Formats an expression over a spanset, such as `avg(duration)`. */
function formatScalar(scalar: ScalarExpression): string {
  switch (scalar.node) {
    case 'scalar':
      return formatLiteral(scalar.literal);
    case 'aggregate':
      return formatAggregate(scalar);
    case 'scalarArithmetic':
      return `(${formatScalar(scalar.left)} ${scalar.operator} ${formatScalar(scalar.right)})`;
    case 'piped':
      return `(${formatPipeline(scalar.pipeline)} | ${formatScalar(scalar.value)})`;
  }
}
