import { expect, it } from '@jest/globals';
import { pushToOtlp } from '@signaldb/loki-streams';
import type { RecordBatch } from 'apache-arrow';
import { createSignalAppender, encodeLogs } from '../index.ts';

const trace = '4bf92f3577b34da6a3ce929d0e0e4736';
const span = '00f067aa0ba902b7';
const other = 'ab'.repeat(8);
const time = '1700000000000000000';
const bytesOf = (json: object): Buffer => Buffer.from(JSON.stringify(json));
const pairs = (values: Record<string, string>): object[] =>
  Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));

function decode(request: Uint8Array, encoding: 'json' | 'protobuf'): RecordBatch {
  const appender = createSignalAppender({ signal: 'logs' });
  appender.append(request, encoding);
  appender.commit(1);
  return appender.seal()[0]!.batch;
}

const batchOf = (logRecords: object[]): RecordBatch =>
  decode(bytesOf({ resourceLogs: [{ scopeLogs: [{ logRecords }] }] }), 'json');
const fieldsOf = (batch: RecordBatch): unknown[][] =>
  batch.toArray().map((row) => [row.severity_number, row.trace_id, row.span_id]);

it.each<[string, number, string | null, string | null]>([
  [`{"level":"error","trace_id":"${trace}","span_id":"${span}"}`, 17, trace, span],
  [`{"level":40, "parentSpanId": "${other}", "traceId" : "${trace.toUpperCase()}"}`, 13, trace, null],
  [`{"log.level":"CRITICAL","log":"{\\"trace.id\\":\\"${trace}\\"}"}`, 18, trace, null],
  [`level=debug spanID=0x${span} traceID=${trace}`, 5, trace, span],
  [`level=warn msg="asked the parent" parent trace=${span}\n\tat frame`, 13, span.padStart(32, '0'), null],
  [`E0102 15:04:05.123456 1 a.go:1] traceparent="00-${trace}-${span}-01"`, 17, trace, span],
  [`trace_id=${'0'.repeat(32)} span_id=${span}`, 0, null, null],
  [`request_id=${trace} trace_id=${trace}0 trace_id=${trace}z trace_id ${trace}`, 0, null, null],
  [`00-${trace}-${span}`, 0, null, null],
  [trace, 0, null, null],
  ['', 0, null, null],
])('stores the same fields by OTLP and by push, at any offset: %j', (line, ...expected) => {
  const lines = Array.from({ length: 17 }, (_, offset) => ' '.repeat(offset) + line);
  const push = bytesOf({ streams: [{ stream: { app: 'a' }, values: lines.map((each) => [time, each]) }] });
  expect(fieldsOf(batchOf(lines.map((stringValue) => ({ body: { stringValue } }))))).toEqual(lines.map(() => expected));
  expect(fieldsOf(decode(pushToOtlp(push, 'json').otlp, 'protobuf'))).toEqual(lines.map(() => expected));
});

const body = { stringValue: `level=debug trace_id=${other}${other}` };

it.each<[string, object, number, string | null, string | null]>([
  ['sent fields', { body, severityNumber: 9, traceId: trace }, 9, trace, null],
  [
    'attributes',
    { body, attributes: pairs({ level: 'WARNING', otelTraceID: trace, otelSpanID: span }) },
    13,
    trace,
    span,
  ],
  ['a text', { body, severityText: 'Error', spanId: span }, 17, other + other, span],
  ['an unknown text', { body, severityText: 'loud' }, 0, other + other, null],
  ['a map', { body: { kvlistValue: { values: pairs({ severity: 'fatal', trace_id: trace }) } } }, 21, trace, null],
  ['no guess', { body: { stringValue: 'Stack trace: none' } }, 0, null, null],
])('takes %s, and encodes the record as it was sent', (_, record, ...expected) => {
  const batch = batchOf([record, {}]);
  expect(fieldsOf(batch)).toEqual([expected, [0, null, null]]);
  expect(encodeLogs([batch], 'json-otlp')).toHaveProperty('resourceLogs.0.scopeLogs.0.logRecords.0', record);
});

it('takes a resource’s level only for its own records', () => {
  const scopeLogs = [{ logRecords: [{ body }, { attributes: pairs({ level: 'info' }) }, { body }] }];
  const resourceLogs = [{ resource: { attributes: pairs({ level: 'error' }) }, scopeLogs }, { scopeLogs }];
  expect([...decode(bytesOf({ resourceLogs }), 'json').getChild('severity_number')!]).toEqual([17, 9, 17, 5, 9, 5]);
});
