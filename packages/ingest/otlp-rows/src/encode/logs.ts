import { anyValue, type JsonObject, requests, toJson, type WireWriter, writeJson } from '@signaldb/otlp';
import type { RecordBatch } from 'apache-arrow';
import { attributesField } from './attributes.ts';
import { cellsOf } from './cells.ts';
import { type FieldWriter, fixed32Field, fixed64Field, idField, integerField, stringField } from './fields.ts';
import { encodeItems } from './groups.ts';

const decoder = new TextDecoder();

/**
 * Converts rows of `logs` back to OTLP: LogsData, in protobuf or in OTLP's JSON. As with `encodeTraces`, nothing that
 * was sent is lost.
 */
export function encodeLogs(batches: readonly RecordBatch[], as: 'protobuf'): Uint8Array;
export function encodeLogs(batches: readonly RecordBatch[], as: 'json-otlp'): JsonObject;
export function encodeLogs(batches: readonly RecordBatch[], as: 'protobuf' | 'json-otlp'): Uint8Array | JsonObject {
  const bytes = encodeItems(batches, recordFields);
  return as === 'protobuf' ? bytes : { resourceLogs: [], ...toJson(requests.logs, bytes) };
}

function recordFields(batch: RecordBatch): FieldWriter[] {
  return [
    time(batch),
    integerField(batch, 'severity_number', 2),
    stringField(batch, 'severity_text', 3),
    body(batch),
    integerField(batch, 'dropped_attributes_count', 7),
    fixed32Field(batch, 'flags', 8),
    idField(batch, 'trace_id', 9),
    idField(batch, 'span_id', 10),
    fixed64Field(batch, 'observed_time', 11),
    stringField(batch, 'event_name', 12),
    attributesField(batch, 'log', 6),
  ];
}

/** The time of the record, if it had one. */
function time(batch: RecordBatch): FieldWriter {
  const write = fixed64Field(batch, 'time', 1);
  const isObserved = cellsOf(batch, 'time_is_observed');
  return (out, row) => {
    if (!isObserved || isObserved.isNull(row) || !isObserved.bool(row)) write(out, row);
  };
}

function body(batch: RecordBatch): FieldWriter {
  const text = cellsOf(batch, 'body');
  const value = cellsOf(batch, 'body_value');
  return (out: WireWriter, row) => {
    const isText = text !== undefined && !text.isNull(row);
    if (!isText && (!value || value.isNull(row))) return;
    const start = out.open(5);
    if (isText) out.bytes(1, text.text(row));
    else writeJson(out, anyValue, JSON.parse(decoder.decode(value!.text(row))));
    out.close(start);
  };
}
