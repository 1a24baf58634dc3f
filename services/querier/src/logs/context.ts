import type { ScanContext } from '../row-groups/scan-tables.ts';

/** What the queries of logs share. */
export interface LogContext extends ScanContext {
  /** The memory for the lines, series or lists of one query, in bytes. */
  readonly queryBytesMax: number;
}

/** The kinds of tickets whose answers are complete before they are sent. */
export const logKinds = [
  ...['log_search', 'log_metrics', 'log_streams', 'log_labels', 'log_label_values'],
  ...['log_stats', 'log_volume', 'log_fields', 'log_field_values', 'log_patterns'],
] as const;
export type LogKind = (typeof logKinds)[number];
