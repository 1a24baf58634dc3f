import { requests } from '@signaldb/otlp';
import {
  int32,
  int64,
  keyValueListType,
  ns,
  optional,
  originColumns,
  overflow,
  required,
  structsOf,
  text,
} from '../column-definitions.ts';
import type { Signal } from '../signal.ts';
import { defineTable } from '../signal-table.ts';

const eventsType = structsOf({
  time: int64,
  name: text,
  'attributes?': keyValueListType,
  'dropped_attributes_count?': int64,
});

const linksType = structsOf({
  trace_id: text,
  span_id: text,
  'trace_state?': text,
  'flags?': int64,
  'attributes?': keyValueListType,
  'dropped_attributes_count?': int64,
});

const spans = defineTable({
  name: 'traces',
  comment: 'Spans, one per row',
  columns: [
    required('trace_id', text, 'Trace: 32 hexadecimal digits, lower case'),
    required('span_id', text, 'Id of the span: 16 hexadecimal digits, lower case; unique within the trace'),
    optional('parent_span_id', text, 'Id of the parent span; null for a root'),
    optional('trace_state', text, 'W3C trace state'),
    optional('name', text, 'Name of the operation'),
    optional('kind', int32, '0 unspecified, 1 internal, 2 server, 3 client, 4 producer, 5 consumer'),
    required('start_time', int64, `When the span began: ${ns}`),
    optional('duration_ns', int64, 'How long it took, in nanoseconds'),
    optional('status_code', int32, '0 unset, 1 ok, 2 error'),
    optional('status_message', text, 'Message of the status, usually about an error'),
    optional(
      'flags',
      int64,
      'W3C trace flags (bits 0 to 7); bit 8: whether it is known if the parent is remote, bit 9: whether it is',
    ),
    ...originColumns,
    optional('dropped_attributes_count', int64, 'Attributes that the sender dropped; null if there are none'),
    optional('dropped_events_count', int64, 'Events that the sender dropped; null if there are none'),
    optional('dropped_links_count', int64, 'Links that the sender dropped; null if there are none'),
    optional('events', eventsType, `Events during the span: time (${ns}), name, attributes; null if there are none`),
    optional('links', linksType, 'Spans of other traces that this one refers to; null if there are none'),
    overflow('span', 'Span attributes'),
  ],
  attributes: { span: 'span' },
  timeColumn: 'start_time',
  order: { groupBy: 'trace_id', time: 'start_time' },
  primaryKey: ['trace_id', 'span_id'],
  alwaysSet: ['name', 'kind', 'duration_ns', 'status_code', 'flags'],
  randomColumns: ['trace_id', 'span_id', 'parent_span_id'],
  sideFiles: {
    traceFilter: '.trace-filter',
    spanSummary: '.summaries',
  },
});

export const traces: Signal = {
  service: {
    httpPath: '/v1/traces',
    grpcPath: '/opentelemetry.proto.collector.trace.v1.TraceService/Export',
    request: requests.traces,
    rejectedField: 'rejectedSpans',
  },
  tables: [spans],
  recordKinds: { protobuf: 1, json: 4 },
};
