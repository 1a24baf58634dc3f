import { type MessageSpec, messages } from '@signaldb/otlp';
import { signals } from '@signaldb/tables';

/** For each table of metrics, in their order: the field of Metric that has its points, and the description of a point. */
export const metricTypes = [5, 7, 9, 10, 11].map((field, i) => {
  const data = messages.metric.byNumber.get(field)!.type as MessageSpec;
  return {
    table: signals.metrics.tables[i]!.name,
    field,
    data,
    point: data.byName.get('dataPoints')!.type as MessageSpec,
  };
});
