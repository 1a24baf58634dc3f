import { requests } from '@signaldb/otlp';
import type { VariedColumn } from '@signaldb/parquet';
import { Bool } from 'apache-arrow';
import { int32, int64, ns, optional, originColumns, overflow, required, text } from '../column-definitions.ts';
import type { Signal } from '../signal.ts';
import { defineTable } from '../signal-table.ts';

const shortValues: VariedColumn = { minMatch: 4, hashLog: 6 };

const records = defineTable({
  name: 'logs',
  comment: 'Log records, one per row',
  columns: [
    required('time', int64, `When it happened or, if that isn’t known, when it was observed: ${ns}`),
    optional('observed_time', int64, `When it was observed: ${ns}`),
    optional(
      'time_is_observed',
      new Bool(),
      'True if the record had no time; the column time then has the time of observation',
    ),
    optional('trace_id', text, 'Trace that it belongs to: 32 hexadecimal digits; null if there is none'),
    optional('span_id', text, 'Span that it belongs to: 16 hexadecimal digits; null if there is none'),
    optional(
      'severity_number',
      int32,
      '0 unspecified, 1 to 4 trace, 5 to 8 debug, 9 to 12 info, 13 to 16 warn, 17 to 20 error, 21 to 24 fatal',
    ),
    optional('severity_text', text, 'The source’s name for the severity'),
    optional('body', text, 'The message if it is text'),
    optional('body_value', text, 'The message in OTLP’s JSON if it isn’t text'),
    optional('event_name', text, 'The kind of event if the record is one, otherwise null'),
    optional('flags', int64, 'W3C trace flags'),
    ...originColumns,
    optional('dropped_attributes_count', int64, 'Attributes that the sender dropped; null if there are none'),
    optional('received_time', int64, `When SignalDB received its request, exact to a millisecond: ${ns}`),
    optional(
      'derived_fields',
      int32,
      'The fields that were taken from the body or attributes, as a sum: 1 severity_number, 2 trace_id, 4 span_id',
    ),
    overflow('log', 'Attributes'),
  ],
  attributes: { log: 'log record' },
  timeColumn: 'time',
  order: ['service_name', 'time'],
  rowIdentity: {
    time: 'time',
    content: 'body',
    labels: ['service_name', 'resource.', 'log.', 'trace_id', 'span_id'],
    ignored: ['observed_timestamp', 'detected_level', '__tenant_id__'],
    overflows: ['log_overflow', 'scope_overflow', 'resource_overflow'],
  },
  randomColumns: ['trace_id', 'span_id'],
  // With these, the columns are within 3 % of their size at level 3, in a third of its time or less.
  variedColumns: new Map([
    // One line costs the decompression of its page. Still smaller pages would make real logs a tenth larger.
    ['body', { minMatch: 6, hashLog: 12, pageRows: 2048, hasPagesByKey: true }],
    ['time', shortValues],
    ['observed_time', shortValues],
    ['trace_id', shortValues],
    ['span_id', shortValues],
  ]),
  sideFiles: { wordIndex: '.words', logSummary: '.summaries' },
});

export const logs: Signal = {
  service: {
    httpPath: '/v1/logs',
    grpcPath: '/opentelemetry.proto.collector.logs.v1.LogsService/Export',
    request: requests.logs,
    rejectedField: 'rejectedLogRecords',
  },
  tables: [records],
  recordKinds: { protobuf: 2, json: 5 },
};
