// The responses of Loki's API, as JSON text: https://grafana.com/docs/loki/latest/reference/loki-http-api/

import type { Readable } from 'node:stream';
import { formatQuery, isLogQuery, parseQuery } from '@signaldb/logql';
import {
  logEntryRows,
  logFieldRows,
  logLabelRows,
  logPatternRows,
  logStatsRows,
  logStreamRows,
  logValueRows,
  parsePromqlResult,
} from '@signaldb/protocol';
import { QueryError } from '@signaldb/query-kit/errors';
import type { RecordBatch } from 'apache-arrow';
import { choice, nowNs, one, reject, step, time } from '../http/params.ts';
import { bodyOf } from '../http/responses.ts';
import { resultParts } from '../prometheus/result-json.ts';
import type { Call } from './call.ts';
import { alignToSteps, hourNs, limitOf, lineLimit, type Range, range, stepOf } from './params.ts';
import { flagsJson, pairsJson, streamsParts, wantsCategories } from './streams-json.ts';

export { Call } from './call.ts';

/** Most responses with lines are shorter, and are sent whole. */
const chunkLengthMin = 1 << 20;

const success = (dataJson: string): string => `{"status":"success","data":${dataJson}}`;

async function queryRange(call: Call): Promise<string | Readable> {
  const { params, q, config } = call;
  const times = range(params);
  const direction = choice(params, 'direction', ['backward', 'forward']);
  if (!isLogQuery(parseQuery(call.q))) {
    const stepNs = stepOf(params, times);
    return metrics(call, alignToSteps(times, stepNs), stepNs);
  }
  const limit = lineLimit(params, 'limit', config.logLinesMax);
  const intervalNs = step(params, 'interval') || undefined;
  const entries = await call.askFor(logEntryRows, { kind: 'log_search', q, ...times, limit, direction, intervalNs });
  const hasCategories = wantsCategories(call.request);
  function* parts(): Generator<string> {
    yield `{"status":"success","data":{"resultType":"streams",${flagsJson(hasCategories)}"result":`;
    yield* streamsParts(entries, hasCategories);
    yield `,"stats":${call.statsJson(entries.length)}}}`;
  }
  return bodyOf(parts(), chunkLengthMin);
}

function query(call: Call): Promise<string> {
  const timeNs = time(call.params, 'time') ?? nowNs() + 1_000_000n;
  if (isLogQuery(parseQuery(call.q)))
    reject('log queries are not supported as an instant query type, please change your query to a range query type');
  return metrics(call, { start: timeNs, end: timeNs }, 0n);
}

async function metrics(call: Call, times: Range, stepNs: bigint): Promise<string> {
  // Logs Drilldown prefers some of the series to an error.
  const isPartialAllowed = /source=grafana-lokiexplore-app/i.test(String(call.request.headers['x-query-tags']));
  const { q, config } = call;
  const ticket = {
    kind: 'log_metrics',
    q,
    ...times,
    stepNs,
    seriesMax: config.logSeriesMax,
    isPartialAllowed,
  } as const;
  return seriesJson(call, await call.ask(ticket), times.end);
}

function seriesJson(call: Call, batches: readonly RecordBatch[], endNs: bigint): string {
  const result = parsePromqlResult(batches);
  const members = [...resultParts(result, Number(endNs / 1_000_000n))].join('').slice(0, -1);
  const warnings = result.warnings.length > 0 ? `"warnings":${JSON.stringify(result.warnings)},` : '';
  const stats = call.statsJson('series' in result ? result.series.length : 1);
  return `{"status":"success",${warnings}"data":${members},"stats":${stats}}}`;
}

/** Lists of labels look further back than queries do. */
const listedNs = 6n * hourNs;

async function labels(call: Call): Promise<string> {
  const ticket = { kind: 'log_labels', q: call.q, ...range(call.params, listedNs), countsValues: false } as const;
  return success(JSON.stringify((await call.askFor(logLabelRows, ticket)).map(({ label }) => label)));
}

async function labelValues(call: Call): Promise<string> {
  const ticket = { kind: 'log_label_values', q: call.q, ...range(call.params, listedNs), label: call.name } as const;
  return success(JSON.stringify((await call.askFor(logValueRows, ticket)).map(({ value }) => value)));
}

async function series(call: Call): Promise<string> {
  const match = ['match[]', 'match'].flatMap((name) => call.params[name] ?? []);
  const ticket = { kind: 'log_streams', match: match.length > 0 ? match : [''], ...range(call.params) } as const;
  return success(`[${(await call.askFor(logStreamRows, ticket)).map(({ labels }) => pairsJson(labels)).join(',')}]`);
}

const requiredQuery = ({ q }: Call): string =>
  q || reject('the parameter query is missing; send a selector such as {service_name="shop"}');

async function stats(call: Call): Promise<string> {
  const [totals] = await call.askFor(logStatsRows, {
    kind: 'log_stats',
    q: requiredQuery(call),
    ...range(call.params),
  });
  return JSON.stringify(totals);
}

/** Each of them is read for every line. */
const targetLabelsMax = 100;

const volume =
  (hasSteps: boolean) =>
  async (call: Call): Promise<string> => {
    const { params } = call;
    const times = range(params);
    const targets = (one(params, 'targetLabels') ?? '')
      .split(',')
      .map((name) => name.trim())
      .filter(Boolean);
    if (targets.length > targetLabelsMax) reject(`targetLabels has more than ${targetLabelsMax} names; send fewer`);
    const batches = await call.ask({
      kind: 'log_volume',
      q: requiredQuery(call),
      ...times,
      stepNs: hasSteps ? stepOf(params, times) : undefined,
      targetLabels: targets.length > 0 ? targets : undefined,
      aggregateBy: choice(params, 'aggregateBy', ['series', 'labels']),
      limit: limitOf(params, 'limit', 100),
    });
    return seriesJson(call, batches, times.end);
  };

async function detectedLabels(call: Call): Promise<string> {
  const ticket = { kind: 'log_labels', q: call.q, ...range(call.params), countsValues: true } as const;
  return JSON.stringify({ detectedLabels: await call.askFor(logLabelRows, ticket) });
}

const sampleOf = (call: Call) => ({
  q: requiredQuery(call),
  ...range(call.params),
  lineLimit: lineLimit(call.params, 'line_limit', call.config.logLinesMax),
  limit: limitOf(call.params, 'limit', limitOf(call.params, 'field_limit', 1000)),
});

async function detectedFields(call: Call): Promise<string> {
  const sample = sampleOf(call);
  const rows = await call.askFor(logFieldRows, { kind: 'log_fields', ...sample });
  // Logs Drilldown recognises structured metadata by `null`.
  const fields = rows.map((field) => ({ ...field, parsers: field.parsers.length > 0 ? field.parsers : null }));
  return JSON.stringify({ fields, limit: sample.limit });
}

async function fieldValues(call: Call): Promise<string> {
  const sample = sampleOf(call);
  const rows = await call.askFor(logValueRows, { kind: 'log_field_values', ...sample, field: call.name });
  return JSON.stringify({ values: rows.map(({ value }) => value), limit: sample.limit });
}

async function patterns(call: Call): Promise<string> {
  const times = range(call.params);
  const ticket = {
    kind: 'log_patterns',
    q: requiredQuery(call),
    ...times,
    stepNs: stepOf(call.params, times),
    limit: limitOf(call.params, 'limit', 300),
  } as const;
  const found = (await call.askFor(logPatternRows, ticket)).map(({ pattern, level, timesMs, values }) => {
    return { pattern, level, samples: Array.from(timesMs, (ms, i) => [ms / 1000, values[i]]) };
  });
  return success(JSON.stringify(found));
}

/** This is the one endpoint whose errors are JSON. */
async function format(call: Call): Promise<string> {
  try {
    return success(JSON.stringify(formatQuery(parseQuery(call.q))));
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    call.reply.code(400);
    return JSON.stringify({ status: 'invalid-query', error: error.message });
  }
}

/** By path, below `/loki/api/v1`. */
export const endpoints = {
  query,
  query_range: queryRange,
  labels,
  label: labels,
  'label/:name/values': labelValues,
  series,
  'index/stats': stats,
  'index/volume': volume(false),
  'index/volume_range': volume(true),
  detected_labels: detectedLabels,
  detected_fields: detectedFields,
  'detected_field/:name/values': fieldValues,
  patterns,
  format_query: format,
};
