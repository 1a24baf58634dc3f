import type { TicketOf } from '@signaldb/protocol';
import type { Answers, QueryRun } from '../query/answers.ts';
import type { MetricKind } from './answer-tickets.ts';
import type { MetricContext } from './use-metrics.ts';

/** Answers the tickets of Prometheus' API. The engine is loaded by the first of them. */
export function metricAnswers(context: MetricContext): Answers<MetricKind> {
  let loaded: typeof import('./answer-tickets.ts') | undefined;
  const answer = async (ticket: TicketOf<MetricKind>, run: QueryRun) => {
    loaded ??= await import('./answer-tickets.ts');
    return loaded.answerMetricTicket(context, ticket, run);
  };
  return {
    promql: answer,
    metric_series: answer,
    metric_labels: answer,
    metric_label_values: answer,
    metric_metadata: answer,
    metric_exemplars: answer,
    metric_cardinality: answer,
  };
}
