// Converts spans and log records back to OTLP.
import { derivedBits, derivedColumn } from '@signaldb/loki-streams';
import { anyValue, type JsonObject, type MessageSpec, messages, requests, toJson, writeJson } from '@signaldb/otlp';
import type { RecordBatch } from 'apache-arrow';
import { attributesField } from './attributes.ts';
import { cellsOf } from './cells.ts';
import { type FieldWriter, messageField, scalarField } from './fields.ts';
import { allRowsOf, OriginGroups, type ResourceItems, type SelectedRows } from './groups.ts';
import { messageFields, type OwnFields, unless } from './message-encoder.ts';

/**
 * Converts rows of `traces` back to OTLP: TracesData in protobuf (`resource_spans` is field 1, as in an export request
 * and in Tempo's Trace), or OTLP's JSON. The result equals what was sent, except for three differences: the order of
 * attributes, the grouping of spans (those with equal resources and scopes are put together), and that every span has a
 * status. Missing columns count as null, unknown ones are ignored.
 */
export function encodeTraces(batches: readonly RecordBatch[], as: 'protobuf'): Uint8Array;
export function encodeTraces(batches: readonly RecordBatch[], as: 'json-otlp'): JsonObject;
export function encodeTraces(batches: readonly RecordBatch[], as: 'protobuf' | 'json-otlp'): Uint8Array | JsonObject {
  const bytes = encodeItems(batches, messages.span, ownOfSpans);
  return as === 'protobuf' ? bytes : { resourceSpans: [], ...toJson(requests.traces, bytes) };
}

/** Like `encodeTraces`, but for some rows, in steps, and without joining the groups. */
export function* spansByOrigin(selected: readonly SelectedRows[]): Generator<void, ResourceItems[]> {
  const groups = new OriginGroups();
  yield* addItems(groups, selected, messages.span, ownOfSpans);
  return groups.resources;
}

const ownOfSpans = (batch: RecordBatch): OwnFields => ({
  endTimeUnixNano: (field) => endTime(batch, field),
  attributes: (field) => attributesField(batch, 'span', field),
});

/**
 * Converts rows of `logs` back to OTLP: LogsData, in protobuf or in OTLP's JSON. As with `encodeTraces`, nothing that
 * was sent is lost.
 */
export function encodeLogs(batches: readonly RecordBatch[], as: 'protobuf'): Uint8Array;
export function encodeLogs(batches: readonly RecordBatch[], as: 'json-otlp'): JsonObject;
export function encodeLogs(batches: readonly RecordBatch[], as: 'protobuf' | 'json-otlp'): Uint8Array | JsonObject {
  const bytes = encodeItems(batches, messages.logRecord, (batch) => ({
    timeUnixNano: () => time(batch),
    severityNumber: () => unlessDerived(batch, 'severity_number', 'severityNumber'),
    traceId: () => unlessDerived(batch, 'trace_id', 'traceId'),
    spanId: () => unlessDerived(batch, 'span_id', 'spanId'),
    body: (field) => body(batch, field),
    attributes: (field) => attributesField(batch, 'log', field),
  }));
  return as === 'protobuf' ? bytes : { resourceLogs: [], ...toJson(requests.logs, bytes) };
}

type OwnOf = (batch: RecordBatch) => OwnFields;

function encodeItems(batches: readonly RecordBatch[], item: MessageSpec, ownOf: OwnOf): Uint8Array {
  const groups = new OriginGroups();
  Array.from(addItems(groups, batches.map(allRowsOf), item, ownOf));
  return groups.finish();
}

function* addItems(
  groups: OriginGroups,
  selected: readonly SelectedRows[],
  item: MessageSpec,
  ownOf: OwnOf,
): Generator<void, void> {
  for (const some of selected) {
    const writeItem = messageField(2, messageFields(item, some.batch, ownOf(some.batch)));
    yield* groups.add(some, ({ items }, row) => writeItem(items, row));
  }
}

/** start_time + duration_ns. Wraps like the difference did. */
function endTime(batch: RecordBatch, field: number): FieldWriter {
  const starts = cellsOf(batch, 'start_time');
  const durations = cellsOf(batch, 'duration_ns');
  return (out, row) => {
    if (!starts || !durations || durations.isNull(row)) return;
    starts.integer(row);
    durations.integer(row);
    const low = (starts.lo >>> 0) + (durations.lo >>> 0);
    const hi = (starts.hi + durations.hi + (low > 0xffff_ffff ? 1 : 0)) | 0;
    if ((low | 0) === 0 && hi === 0) return;
    out.tag(field, 1);
    out.fixed64(low | 0, hi);
  };
}

/** The time of the record, if it had one. */
function time(batch: RecordBatch): FieldWriter {
  const times = cellsOf(batch, 'time');
  const isObserved = cellsOf(batch, 'time_is_observed');
  if (!times) return () => {};
  const write = scalarField(times, messages.logRecord.byName.get('timeUnixNano')!);
  return isObserved ? unless((row) => !isObserved.isNull(row) && isObserved.bool(row), write) : write;
}

/** A field of the record, if it was sent. */
function unlessDerived(batch: RecordBatch, column: string, field: string): FieldWriter {
  const cells = cellsOf(batch, column);
  const derived = cellsOf(batch, derivedColumn);
  if (!cells) return () => {};
  const write = scalarField(cells, messages.logRecord.byName.get(field)!);
  const bit = derivedBits.get(column)!;
  return derived ? unless((row) => !derived.isNull(row) && (derived.number(row) & bit) !== 0, write) : write;
}

const decoder = new TextDecoder();

function body(batch: RecordBatch, field: number): FieldWriter {
  const text = cellsOf(batch, 'body');
  const value = cellsOf(batch, 'body_value');
  return (out, row) => {
    const isText = text !== undefined && !text.isNull(row);
    if (!isText && (!value || value.isNull(row))) return;
    const start = out.open(field);
    if (isText) out.bytes(1, text.text(row));
    else writeJson(out, anyValue, JSON.parse(decoder.decode(value!.text(row))));
    out.close(start);
  };
}
