/** The twelve metrics of Arrow data, with their descriptions. They have these names in heartbeats and on `/metrics`. */
export const arrowMetricHelp = {
  arrow_batches_per_second: 'Batches per second, over the last minute',
  arrow_rows_per_second: 'Rows per second, over the last minute',
  arrow_bytes_per_second: 'Bytes of Arrow data per second, over the last minute',
  arrow_compression_ratio: 'Encoded bytes divided by the bytes of the same data in memory; 1 if nothing is compressed',
  arrow_null_percentage: 'Share of the values that are null, from 0 to 100, in a sample of the batches',
  arrow_schema_evolution_events: 'Changes of a schema since the start',
  arrow_serialization_time_ms: 'Mean time to encode a batch',
  arrow_deserialization_time_ms: 'Mean time to decode a batch',
  arrow_memory_usage_bytes: 'Bytes of Arrow data in memory',
  arrow_schema_validation_errors: 'Rejections of data that did not fit its schema, since the start',
  arrow_compatibility_check_failures: 'Schemas that were rejected as incompatible, since the start',
  arrow_batch_size_avg: 'Mean number of rows in a batch',
} as const;

export type ArrowMetricName = keyof typeof arrowMetricHelp;

/** What a component sends with each heartbeat: the twelve metrics, and what alerts and advice need besides. */
export type ArrowFigures = Record<ArrowMetricName, number> & {
  /** Mean time from taking a batch to being done with it. */
  processing_time_ms: number;
  /** Share of the last minute in which the component waited for the next one, from 0 to 1. */
  blocked_ratio: number;
  /** Rows per second: the median of the last 15 minutes. */
  usual_rows_per_second: number;
  /** Counted over the last 15 minutes. */
  recent_compatibility_failures: number;
  /** Validation errors and other failures, counted over the last 15 minutes. */
  recent_processing_errors: number;
  /** The limit of `arrow_memory_usage_bytes`; 0 if there is none. */
  memory_limit_bytes: number;
};
