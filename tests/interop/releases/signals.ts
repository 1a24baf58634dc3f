import assert from 'node:assert/strict';
import { operatorHeaders } from './server.ts';

/** The id of the trace that `sendSignals` sends in a round. */
export const traceIdOf = (round: string): string => Buffer.from(round).toString('hex').padStart(32, '0');

/** Sends a span, a log record and a metric point over OTLP/HTTP. Each of them is named after the round. */
export async function sendSignals(port: number, tenant: string, round: string, timeMs = Date.now()): Promise<void> {
  const timeUnixNano = `${timeMs}000000`;
  const attribute = (key: string, stringValue: string) => ({ attributes: [{ key, value: { stringValue } }] });
  const resource = attribute('service.name', 'shop');
  const traceId = traceIdOf(round);
  const times = { startTimeUnixNano: timeUnixNano, endTimeUnixNano: timeUnixNano };
  const span = { traceId, spanId: traceId.slice(16), name: round, ...times, ...attribute('http.route', round) };
  const record = { timeUnixNano, body: { stringValue: round } };
  const metric = { name: round, gauge: { dataPoints: [{ timeUnixNano, asDouble: 1 }] } };
  const requests = {
    traces: { resourceSpans: [{ resource, scopeSpans: [{ spans: [span] }] }] },
    logs: { resourceLogs: [{ resource, scopeLogs: [{ logRecords: [record] }] }] },
    metrics: { resourceMetrics: [{ resource, scopeMetrics: [{ metrics: [metric] }] }] },
  };
  for (const [signal, request] of Object.entries(requests)) {
    const headers = { ...operatorHeaders, 'content-type': 'application/json', 'x-scope-orgid': tenant };
    const body = JSON.stringify(request);
    const response = await fetch(`http://127.0.0.1:${port}/v1/${signal}`, { method: 'POST', headers, body });
    assert.equal(response.status, 200, await response.text());
  }
}
