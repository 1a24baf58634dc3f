import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { type Level, pushToOtlp, severityOf } from '@signaldb/loki-streams';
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

type Case = [line: string, severity: number, trace: string | null, span: string | null];

const loggerCases = Array.from(
  readFileSync(new URL('../testing/logger-lines.txt', import.meta.url), 'utf8').matchAll(/^(\w+) +(.*)$/gm),
  ([, level, line = '']): Case => [
    line.replaceAll('␛', '\x1b'),
    severityOf(level as Level),
    line.includes(trace) ? trace : null,
    line.includes(span) ? span : null,
  ],
);

it.each<Case>([
  ...loggerCases,
  [`{"@l":"Error","@tr":"${trace}","@sp":"${span}"}`, 17, trace, span],
  [`{"LogLevel":"Critical","Scopes":[{"SpanId":"${span}","TraceId":"${trace}"}]}`, 18, trace, span],
  [`fail: Shop[0] [cart,${trace},${span}]`, 17, trace, span],
  [`{"span":{"id":"${span}"},"trace": {"id": "${trace}"},"user":{"id":"${other}"}}`, 0, trace, span],
  [`{"link":{"span_id":"${other}","trace_id":"${other}"},"trace_id":"${trace}"}`, 0, trace, null],
  [`{"msg":"after \\"trace_id=${other}","mdc":{"trace_id":"${trace}"}}`, 0, trace, null],
  [`msg="after trace_id=${other}" trace_id=${trace} span_id=${span} trace_id=${other}`, 0, trace, span],
  [`producer_span_id=${other} trace_id=${trace}`, 0, trace, null],
  [`producerTraceId=${other} traceparent=00-${trace}-${span}-01`, 0, trace, span],
  [`traceparent=00-${other}${other}-${other}-01 trace_id=${trace}`, 0, trace, null],
  [`app_trace_id=${trace} app_span_id=${span}`, 0, trace, span],
  [`ids [${other},${other},${span}]`, 0, null, null],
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

const mapBody = (key: string, nested: Record<string, string>, top: Record<string, string>) => ({
  body: { kvlistValue: { values: [{ key, value: { kvlistValue: { values: pairs(nested) } } }, ...pairs(top)] } },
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
  ['a parsed line', { body, attributes: pairs({ levelname: 'ERROR', old_trace_id: trace }) }, 17, other + other, null],
  [
    'the top of a map',
    mapBody('config', { level: 'debug', trace_id: other }, { level: 'error', trace_id: trace }),
    17,
    trace,
    null,
  ],
  ['the exact keys of a map', mapBody('trace', { id: trace }, { severity: 'debug', level: 'error' }), 17, trace, null],
  ['no level of a sentence', { body: { stringValue: 'No ERROR was found' } }, 0, null, null],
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
