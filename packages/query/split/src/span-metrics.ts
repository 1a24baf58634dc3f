// Metrics of spans, split by their steps.
import { metricsRows, type TicketOf } from '@signaldb/protocol';
import { parseMetricsQuery, timeSteps } from '@signaldb/traceql';
import { joinOutcomes } from './answer.ts';
import { type Split, stepRanges } from './split.ts';

/** A series of these functions is 0 in steps without spans. Others have no sample there. */
const counting: readonly string[] = ['rate', 'count_over_time', 'histogram_over_time'];

/** Only a query that ends with its metrics function is split. `topk()` and others also see series that a sub-query lacks. */
export function splitSpanMetrics(ticket: TicketOf<'metrics'>): Split | undefined {
  const { series: node } = parseMetricsQuery(ticket.q);
  const { start, end, step, limit, exemplars } = ticket;
  if (step === undefined || node.node !== 'metrics') return undefined;
  const { first, count } = timeSteps({ startNs: start, endNs: end, stepNs: step });
  const stepIndex = (time: bigint) => Number((time - first) / step);
  const exemplarsBefore = (time: bigint) => Math.round((exemplars * stepIndex(time)) / count);
  return {
    rows: { signal: 'traces', start, end },
    subqueries: (boundaries) =>
      stepRanges(first, first + step * BigInt(count - 1), step, boundaries).map(([from, to]) => {
        return { ...ticket, start: from, end: to, exemplars: exemplarsBefore(to + step) - exemplarsBefore(from) };
      }),
    async merge(pending) {
      const results = await Promise.all(pending);
      const rows = results.flatMap(({ batches }) => batches.flatMap((batch) => metricsRows.parse(batch)));
      const partsByLabels = Map.groupBy(rows, ({ labels }) => JSON.stringify(labels));
      const series = [...partsByLabels.keys()].sort().map((labels) => partsByLabels.get(labels)!);
      const outcome = joinOutcomes(results.map((result) => result.outcome));
      // Different values may look alike, such as nil and "nil". Then one sub-query has two series with the same labels.
      const isAmbiguous = series.some((parts) => new Set(parts.map(({ firstTime }) => firstTime)).size < parts.length);
      if (outcome.isCut || series.length > limit || isAmbiguous) return undefined;
      const merged = series.map((parts) => {
        const samples = new Array<number | undefined>(count).fill(counting.includes(node.function) ? 0 : undefined);
        for (const part of parts) samples.splice(stepIndex(part.firstTime), part.samples.length, ...part.samples);
        return { ...parts[0]!, firstTime: first, samples, exemplars: parts.flatMap((part) => part.exemplars) };
      });
      return { batches: [metricsRows.encode(merged)], outcome };
    },
  };
}
