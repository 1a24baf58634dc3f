import { type JsonObject, requests, toJson, type WireWriter } from '@signaldb/otlp';
import type { RecordBatch } from 'apache-arrow';
import { attributeList, attributesField } from './attributes.ts';
import { type Cells, cellsOf } from './cells.ts';
import {
  type FieldWriter,
  fixed32Field,
  fixed64Field,
  idField,
  integerField,
  messageField,
  repeatedField,
  stringField,
} from './fields.ts';
import { encodeItems } from './groups.ts';

/**
 * Converts rows of `traces` back to OTLP: TracesData in protobuf (`resource_spans` is field 1, as in an export request
 * and in Tempo's Trace), or OTLP's JSON. The result equals what was sent, except for three differences: the order of
 * attributes, the grouping of spans (those with equal resources and scopes are put together), and that every span has a
 * status. Missing columns count as null, unknown ones are ignored.
 */
export function encodeTraces(batches: readonly RecordBatch[], as: 'protobuf'): Uint8Array;
export function encodeTraces(batches: readonly RecordBatch[], as: 'json-otlp'): JsonObject;
export function encodeTraces(batches: readonly RecordBatch[], as: 'protobuf' | 'json-otlp'): Uint8Array | JsonObject {
  const bytes = encodeItems(batches, spanFields);
  return as === 'protobuf' ? bytes : { resourceSpans: [], ...toJson(requests.traces, bytes) };
}

function spanFields(batch: RecordBatch): FieldWriter[] {
  const [events, links] = [cellsOf(batch, 'events'), cellsOf(batch, 'links')];
  return [
    idField(batch, 'trace_id', 1),
    idField(batch, 'span_id', 2),
    stringField(batch, 'trace_state', 3),
    idField(batch, 'parent_span_id', 4),
    stringField(batch, 'name', 5),
    integerField(batch, 'kind', 6),
    fixed64Field(batch, 'start_time', 7),
    endTime(cellsOf(batch, 'start_time'), cellsOf(batch, 'duration_ns')),
    integerField(batch, 'dropped_attributes_count', 10),
    repeatedField(events, 11, ...eventFields(events)),
    integerField(batch, 'dropped_events_count', 12),
    repeatedField(links, 13, ...linkFields(links)),
    integerField(batch, 'dropped_links_count', 14),
    // Written even if it is empty: Tempo's clients compare whole spans, and there every span has a status.
    messageField(15, stringField(batch, 'status_message', 2), integerField(batch, 'status_code', 3)),
    fixed32Field(batch, 'flags', 16),
    attributesField(batch, 'span', 9),
  ];
}

/** start_time + duration_ns. Wraps like the difference did. */
function endTime(starts: Cells | undefined, durations: Cells | undefined) {
  return (out: WireWriter, row: number): void => {
    if (!starts || !durations || durations.isNull(row)) return;
    starts.integer(row);
    durations.integer(row);
    const low = (starts.lo >>> 0) + (durations.lo >>> 0);
    const hi = (starts.hi + durations.hi + (low > 0xffff_ffff ? 1 : 0)) | 0;
    if ((low | 0) === 0 && hi === 0) return;
    out.tag(8, 1);
    out.fixed64(low | 0, hi);
  };
}

const eventFields = (events: Cells | undefined): FieldWriter[] => [
  fixed64Field(events, 'time', 1),
  stringField(events, 'name', 2),
  attributeList(events, 'attributes', 3),
  integerField(events, 'dropped_attributes_count', 4),
];

const linkFields = (links: Cells | undefined): FieldWriter[] => [
  idField(links, 'trace_id', 1),
  idField(links, 'span_id', 2),
  stringField(links, 'trace_state', 3),
  attributeList(links, 'attributes', 4),
  integerField(links, 'dropped_attributes_count', 5),
  fixed32Field(links, 'flags', 6),
];
