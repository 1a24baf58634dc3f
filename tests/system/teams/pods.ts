import { randomBytes } from 'node:crypto';
import type { ClusterPorts } from '../ports.ts';
import { connectPrometheus } from '../prometheus-client.ts';
import { attributesOf, sendOtlp } from './rows.ts';

/** Sends a series, a line and a span of one pod for each entry of `namespaces`. */
export async function sendPods(ports: ClusterPorts, headers: Record<string, string>, namespaces: readonly string[]) {
  const timeMs = Date.now() - 60_000;
  const timeUnixNano = `${timeMs}000000`;
  const pods = [...Map.groupBy(namespaces, String).values()].flatMap((same) =>
    same.map((namespace, i) => ({ namespace, pod: `${namespace}-${i}`, value: i + 1 })),
  );
  const resourceOf = (namespace: string) => ({
    attributes: attributesOf({ 'service.name': `${namespace}-web`, 'k8s.namespace.name': namespace }),
  });
  const span = {
    traceId: randomBytes(16).toString('hex'),
    startTimeUnixNano: timeUnixNano,
    endTimeUnixNano: timeUnixNano,
  };
  const resourceSpans = pods.map(({ namespace, pod: name }, i) => ({
    resource: resourceOf(namespace),
    scopeSpans: [{ spans: [{ ...span, name, spanId: String(i + 1).padStart(16, '0') }] }],
  }));
  const resourceLogs = pods.map(({ namespace, pod }) => ({
    resource: resourceOf(namespace),
    scopeLogs: [{ logRecords: [{ timeUnixNano, body: { stringValue: `a line of ${pod}` } }] }],
  }));
  await sendOtlp(ports, headers, { traces: { resourceSpans }, logs: { resourceLogs } });
  // The second sample keeps the series current for the length of a test.
  await connectPrometheus(`http://127.0.0.1:${ports.otlpHttp}`, '', headers).write(
    pods.map(({ value, ...labels }) => ({
      labels: { __name__: 'queue', ...labels },
      samples: [
        [timeMs, value],
        [timeMs + 290_000, value],
      ],
    })),
  );
}
