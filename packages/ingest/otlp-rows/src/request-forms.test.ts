import { describe, expect, it } from '@jest/globals';
import { readRequest, requests, toProtobuf, WireWriter } from '@signaldb/otlp';
import type { SignalName } from '@signaldb/tables';
import { createSignalAppender } from './index.ts';

const bytesOf = (body: unknown): Uint8Array =>
  body instanceof Uint8Array ? body : Buffer.from(typeof body === 'string' ? body : JSON.stringify(body));

/** What the acceptor does with a body: its rows and partial success, or the error. */
function accept(signal: SignalName, body: unknown) {
  const read = readRequest(requests[signal], bytesOf(body), body instanceof Uint8Array ? 'protobuf' : 'json');
  try {
    const result = createSignalAppender({ signal }).append(read.protobuf, 'protobuf');
    return { rows: result.rows, rejected: read.check(result) };
  } catch (error) {
    throw read.explain(error);
  }
}

const protobufOf = (signal: SignalName, json: object) => toProtobuf(requests[signal], bytesOf(json));
const field = (number: number, ...content: Uint8Array[]): Uint8Array => {
  const out = new WireWriter();
  out.bytes(number, Buffer.concat(content));
  return out.finish();
};

const [traceId, spanId] = ['5b8efff798038103d269b633813fc60c', 'eee19b7ec3c1b174'];
const base64 = (id: string) => Buffer.from(id, 'hex').toString('base64');
const span = { traceId, spanId, startTimeUnixNano: '5', attributes: [{ key: 'a', value: { stringValue: 'x' } }] };
const scopeSpans = [{ scope: { name: 'lib' }, spans: [span] }];
const traces = { resourceSpans: [{ resource: {}, scopeSpans }] };
const logsOf = (record: object) => ({ resourceLogs: [{ scopeLogs: [{ logRecords: [record] }] }] });
const logs = logsOf({ timeUnixNano: '5', body: { stringValue: 'hello' } });
const metricsOf = (metric: object) => ({ resourceMetrics: [{ scopeMetrics: [{ metrics: [metric] }] }] });
const metrics = metricsOf({ name: 'up', gauge: { dataPoints: [{ timeUnixNano: '5', asInt: '1' }] } });
const text = JSON.stringify(traces);
const snakeCase = (json: object) => JSON.stringify(json).replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

describe('a body gives the same request as OTLP’s own JSON', () => {
  const earlier = [{ instrumentationLibrary: { name: 'lib' }, spans: [span] }];

  it.each<[string, unknown]>([
    ['snake_case', snakeCase(traces)],
    ['ids in base64', text.replace(traceId, base64(traceId)).replace(spanId, base64(spanId))],
    ['base64 without padding', text.replace(spanId, base64(spanId).replace('=', ''))],
    ['batches', { batches: traces.resourceSpans }],
    ['Grafana’s export', { batches: [{ resource: {}, instrumentationLibrarySpans: earlier }] }],
    ['both names of a field', { resourceSpans: [{ resource: {}, scopeSpans, instrumentationLibrarySpans: earlier }] }],
    ['Tempo’s second version', { trace: traces, metrics: { inspectedBytes: '1' }, status: 'PARTIAL' }],
    ['Jaeger’s answer', { result: traces }],
    ['Go’s oneof', text.replace('{"stringValue":"x"}', '{"Value":{"StringValue":"x"}}')],
  ])('%s', (_, body) => {
    expect(readRequest(requests.traces, bytesOf(body), 'json').protobuf).toEqual(protobufOf('traces', traces));
    expect(accept('traces', body)).toEqual({ rows: 1, rejected: undefined });
  });

  it.each([
    ['logs', logs],
    ['metrics', metrics],
  ] as const)('%s in snake_case', (signal, json) => {
    expect(readRequest(requests[signal], bytesOf(snakeCase(json)), 'json').protobuf).toEqual(protobufOf(signal, json));
  });

  it('Tempo’s second version in protobuf', () => {
    const trace = protobufOf('traces', traces);
    const body = Buffer.concat([field(1, trace), field(2)]);
    expect([...readRequest(requests.traces, body, 'protobuf').protobuf]).toEqual([...trace]);
  });
});

describe('several requests in a body', () => {
  const braces = text.replace('"x"', String.raw`"}\"{"`);

  it.each(['\n', '\r\n\r\n', ''])('are all stored if %j is between them', (separator) => {
    const body = [braces, JSON.stringify(traces, undefined, 2), text, ''].join(separator);
    expect(accept('traces', body)).toEqual({ rows: 3, rejected: undefined });
  });

  it.each([
    [`${text}\n\n${text.slice(0, 50)}`, 'line 3 is not JSON'],
    [`${text}\n{"resourceSpans":7}`, 'line 2: resourceSpans: 7 is not an array'],
  ])('are rejected with the line of a fault', (body, message) => {
    expect(() => accept('traces', body)).toThrow(message);
  });

  it('may be of several signals, and the response says what is left out', () => {
    const reason = 'a part of the body was not stored: line 2: "resourceLogs" holds logs; send them to /v1/logs';
    expect(accept('traces', `${text}\n${JSON.stringify(logs)}`)).toEqual({ rows: 1, rejected: { count: 0, reason } });
  });
});

describe('a body that yields no rows', () => {
  const samples: [SignalName, object][] = [
    ['traces', traces],
    ['logs', logs],
    ['logs', logsOf({ body: { stringValue: 'only a body' } })],
    ['metrics', metrics],
  ];

  it.each(samples)('is rejected with the right path if it has %s', (signal, json) => {
    for (const other of (['traces', 'logs', 'metrics'] as const).filter((name) => name !== signal))
      for (const body of [json, snakeCase(json), protobufOf(signal, json)])
        expect(() => accept(other, body)).toThrow(`send them to /v1/${signal}`);
  });

  it.each<[SignalName, unknown, string]>([
    ['logs', { message: 'hello' }, '"message" is not a field of OTLP here; expected "resourceLogs"'],
    ['traces', { resourceSpans: [{ spans: [span] }] }, 'resourceSpans[0]: "spans" is not a field of OTLP here'],
    ['metrics', metricsOf({ name: 'up', value: 1 }), 'resourceMetrics[0].scopeMetrics[0].metrics[0]: "value" is not'],
    ['traces', text.replace(traceId, 'abcd'), 'resourceSpans[0].scopeSpans[0].spans[0].traceId: has 2 bytes'],
    ['traces', field(1, field(1000, field(2))), 'resourceSpans[0]: field 1000 is not a field of OTLP here'],
  ])('is rejected with the cause: %s %j', (signal, body, cause) => {
    expect(() => accept(signal, body)).toThrow(`nothing was stored: ${cause}`);
  });

  it.each<[SignalName, unknown]>([
    ['traces', {}],
    ['traces', new Uint8Array(0)],
    ['traces', { resourceSpans: [], later: 1, resourceLogs: [] }],
    ['traces', { resourceSpans: [{ resource: { later: { a: 1 } }, scopeSpans: [{ spans: [] }] }] }],
    ['metrics', metricsOf({ name: 'idle', sum: { isMonotonic: true } })],
    ['metrics', protobufOf('metrics', metricsOf({ name: 'idle', sum: { isMonotonic: true } }))],
  ])('is accepted if it is empty: %s %j', (signal, body) => {
    expect(accept(signal, body)).toEqual({ rows: 0, rejected: undefined });
  });
});

describe('the number of entries', () => {
  const times = (count: number, entry: Uint8Array) => Buffer.alloc(count * entry.length, entry);
  const read = (records: Uint8Array) => () => readRequest(requests.logs, field(1, field(2, records)), 'protobuf');
  const record = (attributes: number) => field(2, times(attributes, field(6)));

  it('is limited for an item, whether they are attributes or elements of a value', () => {
    expect(read(record(500_000))).not.toThrow();
    expect(read(record(500_001))).toThrow(/^resourceLogs\[0\].scopeLogs\[0\].logRecords\[0\].*more than 500000 /);
    expect(read(field(2, field(5, field(5, times(500_001, field(1))))))).toThrow('more than 500000 ');
  });

  it('is limited for a request', () => {
    const tooLarge = { code: 'TOO_LARGE', message: expect.stringContaining('more than 3000000 ') };
    expect(read(times(3000, record(1000)))).toThrow(expect.objectContaining(tooLarge));
  });
});

it('a log record without any time gets the time of arrival, and one that was rolled back gets none', () => {
  const appender = createSignalAppender({ signal: 'logs' });
  appender.append(bytesOf(logsOf({})), 'json');
  appender.rollback();
  for (const [lsn, record] of [{ timeUnixNano: '5' }, {}].entries()) {
    appender.append(bytesOf(logsOf(record)), 'json');
    appender.commit(lsn, Date.UTC(2026, 0, 1, 12, 30));
  }
  const { batch } = appender.seal()[0]!;
  const arrival = BigInt(Date.UTC(2026, 0, 1, 12, 30)) * 1_000_000n;
  expect([...batch.getChild('time')!]).toEqual([5n, arrival]);
  expect([...batch.getChild('observed_time')!]).toEqual([null, arrival]);
  expect([...batch.getChild('time_is_observed')!]).toEqual([null, true]);
  expect([...batch.getChild('received_time')!]).toEqual([arrival, arrival + 1n]);
  expect([...batch.getChild('hour')!]).toEqual([0, Date.UTC(2026, 0, 1, 12)]);
});
