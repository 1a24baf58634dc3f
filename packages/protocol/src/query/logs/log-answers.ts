// The rows of the answers to `logTickets`.
import { answerRows, floatsColumn, integerColumn, jsonColumn, sharedJsonColumn, textColumn } from '../answer-rows.ts';

/** Pairs of name and value, sorted by name. */
export type LabelPairs = readonly (readonly [string, string])[];

export const logEntryRows = answerRows({
  timeNs: integerColumn,
  line: textColumn,
  stream: sharedJsonColumn<LabelPairs>(),
  metadata: jsonColumn<LabelPairs>(),
  parsed: jsonColumn<LabelPairs>(),
});
export type LogEntryRow = ReturnType<typeof logEntryRows.parse>[number];

export const logStreamRows = answerRows({ labels: jsonColumn<LabelPairs>() });

export const logLabelRows = answerRows({ label: textColumn, cardinality: jsonColumn<number>() });

export const logValueRows = answerRows({ value: textColumn });

export const logStatsRows = answerRows({
  streams: jsonColumn<number>(),
  /** Row groups and batches. */
  chunks: jsonColumn<number>(),
  entries: jsonColumn<number>(),
  bytes: jsonColumn<number>(),
});

export const logFieldRows = answerRows({
  label: textColumn,
  type: textColumn,
  cardinality: jsonColumn<number>(),
  /** Empty for structured metadata. */
  parsers: jsonColumn<readonly string[]>(),
  jsonPath: jsonColumn<readonly string[] | undefined>(),
});

export const logPatternRows = answerRows({
  pattern: textColumn,
  level: textColumn,
  timesMs: floatsColumn,
  values: floatsColumn,
});
