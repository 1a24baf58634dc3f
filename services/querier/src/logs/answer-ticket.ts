// Answers the tickets of Loki's API, except for tails.

import {
  cachedSearch,
  cachedSteps,
  countLogs,
  detectFields,
  detectFieldValues,
  detectPatterns,
  evaluateMetric,
  listLabels,
  listLabelValues,
  listStreams,
  measureVolume,
  type ScanOptions,
  searchLogs,
} from '@signaldb/log-engine';
import {
  isLogQuery,
  type LogQuery,
  type MetricResult,
  parseLogQuery,
  parseQuery,
  parseSelector,
  type Steps,
  timesRead,
} from '@signaldb/logql';
import {
  encodePromqlResult,
  logFieldRows,
  logLabelRows,
  logPatternRows,
  logStatsRows,
  logStreamRows,
  logValueRows,
  type TicketOf,
} from '@signaldb/protocol';
import { QueryError } from '@signaldb/query-kit/errors';
import { parseSelectors } from '@signaldb/query-kit/syntax';
import type { RecordBatch } from 'apache-arrow';
import type { QueryRun } from '../query/answers.ts';
import { scopesOf } from '../row-groups/scan-tables.ts';
import { entryBatches, inBatches, lengthOfPairs } from './answer-batches.ts';
import type { LogContext, LogKind } from './context.ts';
import { useLogs } from './use-logs.ts';

export async function answerLogTicket(
  context: LogContext,
  ticket: TicketOf<LogKind>,
  run: QueryRun,
): Promise<RecordBatch[]> {
  if (ticket.kind === 'log_metrics') return answerMetrics(context, ticket, run);
  if (ticket.kind === 'log_search') return answerSearch(context, ticket, run);
  const { start: startNs, end: endNs } = ticket;
  const answer = prepare(ticket);
  const times = { min: startNs, max: endNs - 1n };
  return useLogs(context, { ...ticket, times }, run, ({ rows }) => answer({ ...rows, startNs, endNs }));
}

function answerSearch(context: LogContext, ticket: TicketOf<'log_search'>, run: QueryRun) {
  const query = parseLogQuery(ticket.q);
  const { start: startNs, end: endNs } = ticket;
  const { rowGroups, queryBytesMax: memoryBytesMax } = context;
  return useLogs(context, { ...ticket, times: { min: startNs, max: endNs - 1n } }, run, async ({ rows, sourcesIn }) => {
    const cache = { results: rowGroups.results, tenants: scopesOf(ticket), sourcesIn };
    const entries = await cachedSearch(query, { ...ticket, ...cache, startNs, endNs, memoryBytesMax }, (part) =>
      searchLogs(query, { ...ticket, ...rows, ...part }),
    );
    return entryBatches(entries);
  });
}

async function answerMetrics(context: LogContext, ticket: TicketOf<'log_metrics'>, run: QueryRun) {
  const query = parseQuery(ticket.q);
  if (isLogQuery(query)) throw new QueryError('BAD_QUERY', 'expected a metric query');
  const { start: startNs, end: endNs, stepNs, seriesMax, isPartialAllowed: partial } = ticket;
  const times = timesRead(query, { startNs, endNs });
  const { results } = context.rowGroups;
  return useLogs(context, { ...ticket, times }, run, async ({ rows, sourcesIn }) => {
    const options = {
      results,
      tenants: scopesOf(ticket),
      sources: await sourcesIn(times ?? {}),
      startNs,
      endNs,
      stepNs,
      seriesMax,
    };
    const evaluate = (steps: Steps) => evaluateMetric(query, { ...rows, ...steps, results, seriesMax, partial });
    return metricBatches(await cachedSteps(query, options, evaluate));
  });
}

/** Parses the ticket's query, so that an invalid one opens no table. */
function prepare(
  ticket: TicketOf<Exclude<LogKind, 'log_metrics' | 'log_search'>>,
): (options: ScanOptions) => Promise<RecordBatch[]> {
  if (ticket.kind === 'log_streams') {
    const queries = parseSelectors(ticket.match, selectorOf);
    return async (options) => {
      const rows = (await listStreams(queries, options)).map((stream) => ({ labels: [...stream] }));
      return inBatches(logStreamRows, rows, ({ labels }) => lengthOfPairs(labels));
    };
  }
  const hasPipeline = ['log_fields', 'log_field_values', 'log_patterns'].includes(ticket.kind);
  const query = hasPipeline ? parseLogQuery(ticket.q) : selectorOf(ticket.q);
  return async (options) => {
    switch (ticket.kind) {
      case 'log_labels':
        return inBatches(logLabelRows, await listLabels(query, { ...ticket, ...options }), ({ label }) => label.length);
      case 'log_label_values':
        return valueBatches(await listLabelValues(query, ticket.label, options));
      case 'log_stats':
        return [logStatsRows.encode([await countLogs(query, options)])];
      case 'log_volume':
        return metricBatches(await measureVolume(query, { ...ticket, ...options }));
      case 'log_fields':
        return inBatches(
          logFieldRows,
          await detectFields(query, { ...ticket, ...options }),
          ({ label }) => 2 * label.length,
        );
      case 'log_field_values':
        return valueBatches(await detectFieldValues(query, ticket.field, { ...ticket, ...options }));
      case 'log_patterns': {
        const patterns = await detectPatterns(query, { ...ticket, ...options });
        return inBatches(logPatternRows, patterns, ({ pattern, values }) => pattern.length + 16 * values.length);
      }
    }
  };
}

const selectorOf = (text: string): LogQuery => ({
  type: 'logs',
  matchers: text.trim() === '' ? [] : parseSelector(text, { allowEmpty: true }),
  stages: [],
});

function valueBatches(values: readonly string[]): RecordBatch[] {
  const rows = values.map((value) => ({ value }));
  return inBatches(logValueRows, rows, ({ value }) => value.length);
}

function metricBatches({ type, series, warnings }: MetricResult): RecordBatch[] {
  const notes = { warnings, infos: [] };
  if (type === 'scalar') return encodePromqlResult({ ...notes, type, value: series[0]!.values[0]! });
  return encodePromqlResult({ ...notes, type, series: series.map((each) => ({ ...each, histograms: undefined })) });
}
