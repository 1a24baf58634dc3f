import { type JsonObject, requests, toJson, WireWriter } from '@signaldb/otlp';
import type { RecordBatch } from 'apache-arrow';
import { attributeList } from './attributes.ts';
import { all, fieldType, integerField, messageField, stringField } from './fields.ts';
import { keyOf, OriginGroups, type ScopeGroup } from './groups.ts';
import { originsOf } from './origin.ts';
import { pointTypes } from './points.ts';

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
    const origins = originsOf(batch);
    const type = pointTypes[table];
    if (!type) throw new TypeError(`${table} is not a table of metrics`);
    const metricOf = metricFinder(type.field, batch);
    const writePoint = messageField(1, ...type.fieldsOf(batch));
    for (let row = 0; row < batch.numRows; row++) {
      const scope = groups.scope(origins, row);
      const ofScope = metrics.get(scope) ?? new Map<string, MetricGroup>();
      metrics.set(scope, ofScope);
      writePoint(metricOf(ofScope, row).points, row);
    }
  }
  for (const [scope, ofScope] of metrics) for (const metric of ofScope.values()) writeMetric(scope.items, metric);
  const bytes = groups.finish();
  return as === 'protobuf' ? bytes : { resourceMetrics: [], ...toJson(requests.metrics, bytes) };
}

function metricFinder(field: number, batch: RecordBatch) {
  const header = all(
    stringField(batch, 'name', 1),
    stringField(batch, 'description', 2),
    stringField(batch, 'unit', 3),
    attributeList(batch, 'metadata', 12),
  );
  const aggregation = [integerField(batch, 'aggregation_temporality', 2), boolField(batch, 'is_monotonic', 3)];
  const out = new WireWriter();
  return (metrics: Map<string, MetricGroup>, row: number): MetricGroup => {
    out.clear();
    header(out, row);
    const headerLength = out.length;
    for (const write of aggregation) write(out, row);
    const key = `${field} ${headerLength} ${keyOf(out.written)}`;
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

const boolField = fieldType((cells, field) => (out, row) => {
  if (cells.isNull(row) || !cells.bool(row)) return;
  out.tag(field, 0);
  out.varint32(1);
});

function writeMetric(out: WireWriter, { field, header, aggregation, points }: MetricGroup): void {
  const metric = out.open(2);
  out.raw(header);
  const data = out.open(field);
  out.raw(points.written);
  out.raw(aggregation);
  out.close(data);
  out.close(metric);
}
