// The rows with which a querier answers the lists of Prometheus' API. Labels are names and values in turn, sorted by name.
import { answerRows, jsonColumn, textColumn } from '../answer-rows.ts';

/** The answer to `metric_series`: a row for each series. */
export const metricSeriesRows = answerRows({ labels: jsonColumn<readonly string[]>() });

/** The answer to `metric_labels` and `metric_label_values`: a row for each name or value. */
export const metricLabelRows = answerRows({ text: textColumn });

/** The answer to `metric_metadata`: a row for each distinct description of a metric family. `type` is Prometheus' word. */
export const metricMetadataRows = answerRows({
  name: textColumn,
  type: textColumn,
  help: textColumn,
  unit: textColumn,
});

interface MetricExemplar {
  /** With `trace_id` and `span_id`. */
  readonly labels: readonly string[];
  /** `String(value)`, because JSON has no NaN and no infinity. */
  readonly value: string;
  readonly timeMs: number;
}

/** The answer to `metric_exemplars`: a row for each series that has exemplars. They are in the order of time. */
export const metricExemplarRows = answerRows({
  labels: jsonColumn<readonly string[]>(),
  exemplars: jsonColumn<readonly MetricExemplar[]>(),
});
