// What the walks look at beside the demo: markup in every name and value, a very large trace, and a pipeline.
import assert from 'node:assert/strict';

export const hostile = `<img src=x onerror=alert(1)>"'\\}{`;
export const formula = '=cmd|calc';
export const hostileTrace = 'ab'.repeat(16);
export const largeTrace = 'cd'.repeat(16);

const spanId = (n: number) => n.toString(16).padStart(16, '0');
const attribute = (key: string, stringValue: string) => ({ key, value: { stringValue } });
const resourceOf = (service: string) => ({ attributes: [attribute('service.name', service)] });
const nsAgo = (ms: number, nowMs = Date.now()) => `${nowMs - ms}000000`;

export type Send = (signal: 'traces' | 'logs' | 'metrics', body: object) => Promise<void>;

export const sender =
  (origin: string, headers: Record<string, string>): Send =>
  async (signal, body) => {
    const response = await fetch(`${origin}/v1/${signal}`, {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json', ...headers },
    });
    assert.equal(response.status, 200, await response.text());
  };

export function sendLine(send: Send, text: string, more: object = {}): Promise<void> {
  const record = { timeUnixNano: nsAgo(0), severityNumber: 17, body: { stringValue: text }, ...more };
  return send('logs', { resourceLogs: [{ resource: resourceOf(hostile), scopeLogs: [{ logRecords: [record] }] }] });
}

export async function sendHostileData(send: Send): Promise<void> {
  const attributes = [
    attribute(hostile, hostile),
    attribute('__proto__', 'javascript:alert(1)'),
    attribute('long', 'x'.repeat(3000)),
  ];
  const ids = { traceId: hostileTrace, spanId: spanId(1) };
  const span = {
    ...ids,
    name: hostile,
    startTimeUnixNano: nsAgo(20_000),
    endTimeUnixNano: nsAgo(19_000),
    status: { code: 2, message: hostile },
    attributes,
    events: [{ name: hostile, timeUnixNano: nsAgo(19_500), attributes }],
    links: [{ traceId: largeTrace, spanId: spanId(9000) }],
  };
  const nowMs = Date.now();
  const many = Array.from({ length: 10_000 }, (_, i) => ({
    traceId: largeTrace,
    spanId: spanId(i + 1),
    parentSpanId: i === 0 ? '' : spanId(Math.ceil(i / 10)),
    name: `step ${i + 1}`,
    startTimeUnixNano: nsAgo(30_000 - i, nowMs),
    endTimeUnixNano: nsAgo(i === 0 ? 19_000 : 29_500 - i, nowMs),
  }));
  const resourceSpans = [
    { resource: resourceOf(hostile), scopeSpans: [{ spans: [span] }] },
    { resource: resourceOf('batch'), scopeSpans: [{ spans: many }] },
  ];
  await send('traces', { resourceSpans });
  await sendLine(send, formula);
  await sendLine(send, hostile, { ...ids, attributes });
  const dataPoints = [300, 240, 180, 120, 60].map((seconds) => {
    const point = { timeUnixNano: nsAgo(seconds * 1000), asDouble: seconds };
    return { ...point, attributes: [attribute('label', hostile)], exemplars: [{ ...point, ...ids }] };
  });
  await send('metrics', {
    resourceMetrics: [
      {
        resource: resourceOf(hostile),
        scopeMetrics: [{ metrics: [{ name: 'queue', description: hostile, gauge: { dataPoints } }] }],
      },
    ],
  });
}

export const brokenTrace = 'ef'.repeat(16);
export const exactNumber = '9007199254740993';

/** What faulty or unusual senders produce. */
export async function sendOddData(send: Send): Promise<void> {
  const nowMs = Date.now();
  const span = (n: number, name: string, more: object) => ({
    traceId: brokenTrace,
    spanId: spanId(n),
    parentSpanId: spanId(1),
    name,
    startTimeUnixNano: nsAgo(9000 - 100 * n, nowMs),
    endTimeUnixNano: nsAgo(8000, nowMs),
    ...more,
  });
  const spans = [
    span(1, 'root', { parentSpanId: spanId(0), attributes: [{ key: 'order', value: { intValue: exactNumber } }] }),
    span(2, 'orphan', { parentSpanId: spanId(99) }),
    span(3, 'unstarted', { startTimeUnixNano: '0' }),
    span(4, 'reversed', { endTimeUnixNano: nsAgo(20_000, nowMs) }),
  ];
  await send('traces', { resourceSpans: [{ resource: resourceOf('odd'), scopeSpans: [{ spans }] }] });
  const bodies = [
    'x'.repeat(600_000),
    `{"order":${exactNumber},"note":"it's json"}`,
    '\x1b[31mcoloured\x1b[0m line',
    ...Array.from({ length: 700 }, (_, i) => `burst ${i}`),
  ];
  // The lines of the burst have the same time.
  const logRecords = bodies.map((stringValue, i) => ({
    timeUnixNano: nsAgo(1000 + Math.min(i, 3), nowMs),
    body: { stringValue },
  }));
  await send('logs', { resourceLogs: [{ resource: resourceOf('odd'), scopeLogs: [{ logRecords }] }] });
}

const pipeline = `
apiVersion: flowctl/v1
kind: Pipeline
metadata: { name: failed-spans }
spec:
  description: Keeps the spans that failed
  sources:
    - { id: spans, type: table, config: { table: traces } }
  processors:
    - { id: failed, type: sql, inputs: [spans], config: { query: 'SELECT service_name, name FROM input WHERE status_code = 2' } }
  sinks:
    - { id: keep, type: table, inputs: [failed], config: { table: failed_spans } }
`;

export async function applyPipeline(origin: string): Promise<void> {
  const response = await fetch(`${origin}/api/pipelines/failed-spans`, { method: 'PUT', body: pipeline });
  assert.equal(response.status, 200, await response.text());
}

/** A recording rule, and an alerting rule that fails because its label makes two series equal. */
export async function storeOddRules(origin: string): Promise<void> {
  const two = 'label_replace(vector(1), "a", "1", "", "") or label_replace(vector(1), "a", "2", "", "")';
  const rules = [
    { record: 'odd:one', expr: 'vector(1)' },
    { alert: 'Twice', expr: two, labels: { a: 'same' } },
  ];
  const response = await fetch(`${origin}/api/rules/odd`, {
    method: 'POST',
    headers: { 'x-scope-orgid': 'odd' },
    body: JSON.stringify({ name: 'odd', interval: '5s', rules }),
  });
  assert.ok(response.ok, await response.text());
}
