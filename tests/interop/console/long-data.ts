// A system with names and lines as long as real ones: many services, a deep trace, and logs in Docker's JSON.
import type { Send } from './data.ts';

export const longTrace = '00a1b2c3d4e5f60718293a4b5c6d7e8f';
export const cause = 'No instances available for rail-seat-reservation-service-07';
export const [services, entries] = [40, 3000];

export const serviceAt = (n: number) => `rail-seat-reservation-service-${String(n).padStart(2, '0')}`;
const operationAt = (n: number) => `GET /api/v1/reservationservice/coaches/${n}/{travelDate}/{accountId}`;
const spanId = (n: number) => (n + 1).toString(16).padStart(16, '0');
const attributes = (values: Record<string, string>) =>
  Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));

export async function sendLongData(send: Send): Promise<void> {
  const nowMs = Date.now();
  const nsAgo = (ms: number) => `${nowMs - ms}000000`;
  const resource = (name: string) => ({ attributes: attributes({ 'service.name': name }) });
  const lines = (
    service: string,
    records: readonly (readonly [msAgo: number, text: string, more?: Record<string, string>])[],
  ) => {
    const logRecords = records.map(([ms, stringValue, more = {}]) => ({
      timeUnixNano: nsAgo(ms),
      body: { stringValue },
      attributes: attributes(more),
    }));
    return { resource: resource(service), scopeLogs: [{ logRecords }] };
  };

  // The first 12 services call each other in a chain, and the first calls all others too.
  const resourceSpans = Array.from({ length: services }, (_, n) => {
    const span = {
      traceId: longTrace,
      spanId: spanId(n),
      parentSpanId: n === 0 ? '' : spanId(n < 12 ? n - 1 : 0),
      name: operationAt(n),
      kind: 2,
      startTimeUnixNano: nsAgo(200_000 - 10 * n),
      endTimeUnixNano: nsAgo(n < 12 ? 70_000 + 10 * n : 199_000),
      status: { code: n === 7 || n === 30 ? 2 : 0 },
    };
    const spans = [span, ...(n === 0 ? [{ ...span, traceId: '1'.repeat(32), name: 'GET /healthy' }] : [])];
    return { resource: resource(serviceAt(n)), scopeSpans: [{ spans }] };
  });
  await send('traces', { resourceSpans });

  const json = (message: string, more = {}) =>
    JSON.stringify({
      log: `16:43:26.379 o.a.c.c.C.[.[dispatcherServlet]#175 ${'in a long context '.repeat(8)}${message}\n`,
      ...more,
    });
  const failure = json(cause, { trace_id: longTrace, span_id: spanId(7), order: { id: 'A-17' } });
  // Each second has 100 of these lines.
  const many = Array.from(
    { length: entries },
    (_, i) => [30_000 - 1000 * Math.floor(i / 100), json(`entry ${i} done`), { thread: `exec-${i % 3}` }] as const,
  );
  const resourceLogs = [
    lines(serviceAt(7), [[100_000, failure, { 'exception.type': 'IllegalStateException' }]]),
    lines(serviceAt(0), [[1_800_000, json('entry 0 done')], ...many]),
  ];
  await send('logs', { resourceLogs });

  const dataPoints = Array.from({ length: 720 }, (_, i) => ({
    timeUnixNano: nsAgo(3_600_000 + (720 - i) * 15_000),
    asDouble: 2 ** 30 + (i >= 300 && i < 308 ? 2 ** 20 : 0),
  }));
  const metrics = [{ name: 'jvm.memory.used_after_last_gc', unit: 'By', gauge: { dataPoints } }];
  await send('metrics', { resourceMetrics: [{ resource: resource(serviceAt(0)), scopeMetrics: [{ metrics }] }] });
}
