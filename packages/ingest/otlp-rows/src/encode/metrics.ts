import { type JsonObject, messages, requests, toJson, WireWriter } from '@signaldb/otlp';
import type { RecordBatch } from 'apache-arrow';
import { metricTypes } from '../metric-types.ts';
import { attributesField } from './attributes.ts';
import { messageField } from './fields.ts';
import { allRowsOf, OriginGroups, type ScopeGroup } from './groups.ts';
import { messageFields } from './message-encoder.ts';

/** Rows of one of the metrics' tables. */
export interface MetricRows {
  readonly table: string;
  readonly batch: RecordBatch;
}

/** A metric: points with the same name, unit, type and other properties. */
interface MetricGroup {
  readonly field: number;
  /** The fields of the Metric message itself. */
  readonly header: Uint8Array;
  /** The fields next to the points: temporality and monotonicity. */
  readonly aggregation: Uint8Array;
  readonly points: WireWriter;
}

/**
 * Converts rows of the metrics' tables back to OTLP: MetricsData, in protobuf or in OTLP's JSON. Points of equal
 * metrics are put together.
 */
export function encodeMetrics(rows: readonly MetricRows[], as: 'protobuf'): Uint8Array;
export function encodeMetrics(rows: readonly MetricRows[], as: 'json-otlp'): JsonObject;
export function encodeMetrics(rows: readonly MetricRows[], as: 'protobuf' | 'json-otlp'): Uint8Array | JsonObject {
  const groups = new OriginGroups();
  const metrics = new Map<ScopeGroup, Map<string, MetricGroup>>();
  for (const { table, batch } of rows) {
    const type = metricTypes.find((each) => each.table === table);
    if (!type) throw new TypeError(`${table} is not a table of metrics`);
    const metricOf = metricFinder(type, batch);
    const attributes = (field: number) => attributesField(batch, 'metric', field);
    const writePoint = messageField(1, messageFields(type.point, batch, { attributes }));
    const steps = groups.add(allRowsOf(batch), (scope, row) => {
      const ofScope = metrics.get(scope) ?? new Map<string, MetricGroup>();
      metrics.set(scope, ofScope);
      writePoint(metricOf(ofScope, row).points, row);
    });
    Array.from(steps);
  }
  for (const [scope, ofScope] of metrics) for (const metric of ofScope.values()) writeMetric(scope.items, metric);
  const bytes = groups.finish();
  return as === 'protobuf' ? bytes : { resourceMetrics: [], ...toJson(requests.metrics, bytes) };
}

function metricFinder({ field, data }: (typeof metricTypes)[number], batch: RecordBatch) {
  const header = messageFields(messages.metric, batch);
  const aggregation = messageFields(data, batch);
  const out = new WireWriter();
  return (metrics: Map<string, MetricGroup>, row: number): MetricGroup => {
    out.clear();
    header(out, row);
    const headerLength = out.length;
    aggregation(out, row);
    const key = `${field} ${headerLength} ${out.toLatin1()}`;
    let group = metrics.get(key);
    if (!group) {
      const bytes = out.finish();
      const points = new WireWriter();
      group = { field, header: bytes.subarray(0, headerLength), aggregation: bytes.subarray(headerLength), points };
      metrics.set(key, group);
    }
    return group;
  };
}

function writeMetric(out: WireWriter, { field, header, aggregation, points }: MetricGroup): void {
  const metric = out.open(2);
  out.raw(header);
  const data = out.open(field);
  out.raw(points.written);
  out.raw(aggregation);
  out.close(data);
  out.close(metric);
}
