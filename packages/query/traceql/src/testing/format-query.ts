import type { Query, SeriesOperand } from '../ast.ts';
import { formatExpression, formatLiteral, labelOf } from '../format.ts';
import { formatPipeline } from './format-pipeline.ts';

/**
 * Formats a query so that parsing it gives the same query. All operands are in parentheses, which shows how the query
 * was understood.
 */
export function formatQuery({ hints, ...query }: Query): string {
  const text = query.kind === 'search' ? formatPipeline(query.pipeline) : formatSeries(query.series);
  const named = Object.entries(hints).map(([name, literal]) => `${name}=${formatLiteral(literal)}`);
  return named.length === 0 ? text : `${text} with(${named.join(', ')})`;
}

function formatSeries(series: SeriesOperand): string {
  switch (series.node) {
    case 'number':
      return String(series.value);
    case 'metrics': {
      const measured = [...(series.field ? [formatExpression(series.field)] : []), ...series.quantiles].join(', ');
      const by = series.by.length === 0 ? '' : ` by(${series.by.map(labelOf).join(', ')})`;
      return `${formatPipeline(series.pipeline)} | ${series.function}(${measured})${by}`;
    }
    case 'compare': {
      const { selection, top, within } = series;
      const time = within ? `, ${within.from}, ${within.to}` : '';
      return `${formatPipeline(series.pipeline)} | compare({ ${selection ? formatExpression(selection) : ''} }, ${top}${time})`;
    }
    case 'topk':
    case 'bottomk':
      return `${formatSeriesSide(series.series)} | ${series.node}(${series.count})`;
    default:
      return `${formatSeriesSide(series.left)} ${series.operator} ${formatSeriesSide(series.right)}`;
  }
}

const formatSeriesSide = (side: SeriesOperand): string =>
  side.node === 'number' ? formatSeries(side) : `(${formatSeries(side)})`;
