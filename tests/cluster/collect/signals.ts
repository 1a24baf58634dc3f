// An application's lines, spans, metrics and rules, through the chart's Collector.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { Api } from './api.ts';
import { deployment, namespace } from './applications.ts';

/** What the pod `worker` prints. */
export const entries: readonly { text: string; type?: string; level?: string }[] = parse(
  readFileSync(new URL('stack-traces.yaml', import.meta.url), 'utf8'),
);

const traceId = '5b8efff798038103d269b633813fc60c';
const spanId = 'eee19b7ec3c1b174';
const jsonLine = JSON.stringify({ level: 'error', msg: 'the card was declined', trace_id: traceId, span_id: spanId });

/** Sends what an SDK without any settings would, and a span whose SDK calls itself `till`. */
const sender = `
const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'unknown_service:node' } }] };
const post = (signal, body) => fetch('http://signaldb-otlp.collect.svc:4318/v1/' + signal,
  { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }).catch(() => {});
console.log(${JSON.stringify(jsonLine)});
setInterval(() => {
  const now = Date.now() + '000000';
  const spans = [{ traceId: '${traceId}', spanId: '${spanId}', name: 'pay', kind: 2, startTimeUnixNano: now, endTimeUnixNano: now }];
  post('traces', { resourceSpans: [{ resource, scopeSpans: [{ spans }] }] });
  const named = { attributes: [{ key: 'service.name', value: { stringValue: 'till' } }] };
  post('traces', { resourceSpans: [{ resource: named, scopeSpans: [{ spans: [{ ...spans[0], spanId: '1'.repeat(16) }] }] }] });
  const metrics = [{ name: 'declined_cards', gauge: { dataPoints: [{ timeUnixNano: now, asDouble: 1 }] } }];
  post('metrics', { resourceMetrics: [{ resource, scopeMetrics: [{ metrics }] }] });
}, 20_000);`;

const printing = (text: string): string => `console.error(${JSON.stringify(text)}); setInterval(() => {}, 1e6)`;

/** The objects that the checks of this file need. */
export const instrumented: readonly object[] = [
  deployment('checkout', sender),
  deployment('worker', printing(entries.map(({ text }) => text).join('\n')), {
    'resource.opentelemetry.io/service.name': 'orders',
  }),
  deployment('quiet', printing('excluded by its annotation'), { 'signaldb/logs': 'false' }),
  {
    apiVersion: 'monitoring.coreos.com/v1',
    kind: 'PrometheusRule',
    metadata: { name: 'checkout' },
    spec: {
      groups: [{ name: 'cards', interval: '15s', rules: [{ alert: 'CardsDeclined', expr: 'declined_cards > 0' }] }],
    },
  },
];

/** Each stack trace is one entry with its level and type, and other lines stay as they are. */
export async function checkStackTraces(api: Api): Promise<void> {
  const lines = '{service_name="orders"}';
  assert.deepEqual(
    await api.lines(lines),
    entries.map(({ text }) => text),
  );
  assert.deepEqual(
    await api.lines(`${lines} | exception_type!="" | line_format "{{.detected_level}} {{.exception_type}}"`),
    entries.flatMap(({ type, level = 'error' }) => (type ? [`${level} ${type}`] : [])),
  );
  assert.deepEqual(await api.lines('{k8s_namespace_name="shop"} |= "excluded by"'), []);
}

/** The line, the span and the metrics of the pod `checkout` have the same service and pod, and the line has its trace. */
export async function checkSignalsMeet(api: Api, pod: string): Promise<void> {
  const labels = `service_name="checkout", k8s_namespace_name="${namespace}", k8s_pod_name="${pod}"`;
  const q = `{ resource.service.name = "checkout" && resource.k8s.pod.name = "${pod}" }`;
  const { traces } = await api.call<{ traces?: { traceID: string }[] }>(`/api/search?${new URLSearchParams({ q })}`);
  assert.equal(traces?.[0]?.traceID, traceId);
  assert.equal((await api.series(`declined_cards{job="checkout", k8s_pod_name="${pod}"}`)).length, 1);
  assert.equal((await api.series(`container_memory_working_set_bytes{pod="${pod}", container="main"}`)).length, 1);
  assert.deepEqual(await api.lines(`{${labels}} | trace_id="${traceId}" | detected_level="error"`), [jsonLine]);
}

/** Every recording rule of the chart has a result with the real exporters. */
export async function checkRecordedSeries(api: Api): Promise<void> {
  const file = new URL('../../../helm/signaldb/files/recording-rules.yaml', import.meta.url);
  const groups: { rules: { record: string }[] }[] = parse(readFileSync(file, 'utf8')).groups;
  const found = (await api.series('group by (__name__) ({__name__=~".*:.+"})')).map(({ __name__ }) => __name__);
  // Here, no target is down, and the scheduler has no pod.
  const isExpected = (name: string) => !/^count:up0$|:scheduler_/.test(name);
  const missing = groups
    .flatMap(({ rules }) => rules)
    .filter(({ record }) => isExpected(record) && !found.includes(record));
  assert.deepEqual(missing, []);
}
