// Span metrics and the service graph, under the names that Grafana's Tempo data source asks for. Each batch becomes delta
// points at the times of its spans. So there is no counter that a restart could reset.
import { type Fact, spanFieldsOf } from '@signaldb/conventions';

export const spanMetricsName = 'span-metrics';

const doubling = (first: number, count: number): number[] => Array.from({ length: count }, (_, i) => first * 2 ** i);

/** Spans that end within the same five seconds share a point. */
const shared = String.raw`COLUMNS('^metric\.'), max(end_time) AS time, 1 AS aggregation_temporality, end_time // 5_000_000_000 AS slot`;

function counter(name: string, from: string): string {
  return `SELECT '${name}' AS name, count(*)::DOUBLE AS value, true AS is_monotonic,
            ${shared}
          FROM ${from} GROUP BY ALL`;
}

/** `arg_max` of a whole exemplar would build one for each span. */
function histogram(name: string, seconds: string, bounds: readonly number[]): string {
  const slowest = (column: string) => `arg_max_null(${column}, ${seconds})`;
  return `SELECT '${name}' AS name, count(*) AS count, sum(${seconds}) AS sum,
            [${bounds.join(', ')}]::DOUBLE[] AS explicit_bounds,
            map_values(histogram(${seconds}, [${bounds.join(', ')}, 'inf'::DOUBLE]))::BIGINT[] AS bucket_counts,
            [{time: ${slowest('end_time')}, value: max(${seconds}), value_int: NULL::BIGINT,
              trace_id: ${slowest('trace_id')}, span_id: ${slowest('span_id')},
              attributes: [{key: 'traceID', value: json_object('stringValue', ${slowest('trace_id')})::VARCHAR}]}] AS exemplars,
            ${shared}
          FROM input WHERE ${seconds} IS NOT NULL GROUP BY ALL`;
}

/** A round's end cuts each batch. An earlier cut would only add queries and points. */
const wholeBatches = 'performance: {batch_accumulation_timeout: 1m}';

function step(id: string, input: string, ...selects: string[]): string {
  return `    - id: ${id}
      type: sql
      inputs: [${input}]
      config:
        ${wholeBatches}
        query: |
          SELECT * EXCLUDE (slot) FROM (
          ${selects.join('\n          UNION ALL\n          ')})`;
}

/** The source lists these as patterns, because a table has a column only once a span has had the attribute. */
const peerColumns = spanFieldsOf('peerService', 'peerHost', 'databaseName', 'databaseSystem');
const firstOf = (...facts: Fact[]): string =>
  `coalesce(${spanFieldsOf(...facts)
    .map((name) => `"${name}"::VARCHAR`)
    .join(', ')})`;

const edge = 'traces_service_graph_request';

/** The pipeline behind the setting `runner.spanMetrics`. */
export function spanMetricsPipeline(from: 'now' | 'beginning'): string {
  return `apiVersion: flowctl/v1
kind: Pipeline
metadata:
  name: ${spanMetricsName}
spec:
  description: Span metrics and the service graph, for Grafana's Tempo data source
  sources:
    - id: spans
      type: table
      config:
        table: traces
        from: ${from}
        columns: [trace_id, span_id, service_name, name, kind, status_code, end_time, duration_ns]
    # The other side of a call has this long to arrive.
    - id: settled-spans
      type: table
      config:
        table: traces
        from: ${from}
        delay: 15s
        where: kind IN (2, 3, 4, 5)
        columns: [trace_id, span_id, parent_span_id, service_name, kind, status_code, start_time, end_time, duration_ns,
          ${peerColumns.map((name) => `${name}*`).join(', ')}]
  processors:
    # To add a label, add its column to the source, and select it here as "metric.<label>".
    - id: labels
      type: sql
      inputs: [spans]
      config:
        query: |
          SELECT trace_id, span_id, end_time, greatest(duration_ns, 0) / 1e9 AS seconds,
            service_name AS "metric.service", name AS "metric.span_name",
            'SPAN_KIND_' || coalesce(['INTERNAL', 'SERVER', 'CLIENT', 'PRODUCER', 'CONSUMER'][greatest(kind, 0)], 'UNSPECIFIED') AS "metric.span_kind",
            'STATUS_CODE_' || coalesce(['OK', 'ERROR'][greatest(status_code, 0)], 'UNSET') AS "metric.status_code"
          FROM input
    # A call is counted with its server span. A client span counts only if it has none, and names its peer.
    - id: edges
      type: sql
      inputs: [settled-spans]
      config:
        ${wholeBatches}
        bounds: start_time
        query: |
          WITH near AS (
            SELECT trace_id, span_id, parent_span_id, service_name, kind, status_code, duration_ns FROM traces
            WHERE start_time BETWEEN $min - 300_000_000_000 AND $max + 300_000_000_000
              AND kind IN (2, 3, 4, 5) AND trace_id IN (SELECT trace_id FROM input)),
          clients AS (SELECT DISTINCT ON (trace_id, span_id) * FROM near WHERE kind IN (3, 4)),
          callers AS (
            SELECT *, ${firstOf('databaseName', 'databaseSystem')} AS db,
              coalesce(${firstOf('peerService')},
                CASE WHEN db IS NOT NULL THEN coalesce(${firstOf('peerHost')}, db) END) AS peer
            FROM (FROM input WHERE kind IN (3, 4) UNION ALL BY NAME
              SELECT ${peerColumns.map((name) => `NULL AS "${name}"`).join(',\n                ')} WHERE false))
          SELECT s.trace_id, s.span_id, s.end_time, s.status_code = 2 OR c.status_code = 2 AS failed,
            greatest(s.duration_ns, 0) / 1e9 AS server_seconds, CASE WHEN c.duration_ns >= 0 THEN c.duration_ns / 1e9 END AS client_seconds,
            CASE WHEN c.span_id IS NULL THEN 'user' ELSE c.service_name END AS "metric.client", s.service_name AS "metric.server",
            CASE WHEN c.span_id IS NULL THEN 'virtual_node' WHEN s.kind = 5 THEN 'messaging_system' END AS "metric.connection_type"
          FROM input s LEFT JOIN clients c ON c.trace_id = s.trace_id AND c.span_id = s.parent_span_id
          WHERE s.kind IN (2, 5) AND (c.span_id IS NOT NULL OR (s.kind = 2 AND s.parent_span_id IS NULL))
          UNION ALL
          SELECT trace_id, span_id, end_time, status_code = 2, greatest(duration_ns, 0) / 1e9, greatest(duration_ns, 0) / 1e9,
            service_name, peer, CASE WHEN db IS NULL THEN 'virtual_node' ELSE 'database' END
          FROM callers c ANTI JOIN (FROM near WHERE kind IN (2, 5)) s ON s.trace_id = c.trace_id AND s.parent_span_id = c.span_id
          WHERE peer IS NOT NULL
${step('calls', 'labels', counter('traces_spanmetrics_calls_total', 'input'))}
${step('latency', 'labels', histogram('traces_spanmetrics_latency', 'seconds', doubling(0.002, 14)))}
${step('requests', 'edges', counter(`${edge}_total`, 'input'), counter(`${edge}_failed_total`, 'input WHERE failed'))}
${step('durations', 'edges', ...['server_seconds', 'client_seconds'].map((side) => histogram(`${edge}_${side}`, side, doubling(0.1, 8))))}
  sinks:
    - id: counters
      type: table
      inputs: [calls, requests]
      config:
        table: metrics_sum
    - id: histograms
      type: table
      inputs: [latency, durations]
      config:
        table: metrics_histogram
`;
}
