import { session, tenant } from '../../client/http.ts';
import { Command } from '../../ui/controls.tsx';
import { Panel } from '../../ui/panel.tsx';

/** How to send data. The page can't know the acceptor's address, so it shows the default ports on its own host. */
export function Welcome() {
  const origin = `${location.protocol}//${location.hostname}:4318`;
  const headers = [
    ...(session?.authentication ? [['Authorization', 'Bearer TOKEN']] : []),
    // The name comes from the URL, and ends up in a shell.
    ...(tenant() === 'default' ? [] : [['X-Scope-OrgID', tenant().replace(/[^\w.-]/g, '')]]),
  ];
  const record = '{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"body":{"stringValue":"Hello"}}]}]}]}';
  const ways = [
    ['Try the demo', 'A small shop with a fault to find. Run it in a checkout of SignalDB.', ['npm run demo']],
    [
      'From your application',
      'Every OpenTelemetry SDK reads these variables.',
      [
        `export OTEL_EXPORTER_OTLP_ENDPOINT=${origin}`,
        'export OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf',
        ...(headers.length > 0
          ? [`export OTEL_EXPORTER_OTLP_HEADERS='${headers.map((pair) => pair.join('=').replace(' ', '%20'))}'`]
          : []),
      ],
    ],
    [
      'From a Collector',
      'Add this exporter to its pipelines.',
      [
        'exporters:',
        '  otlphttp:',
        `    endpoint: ${origin}`,
        ...(headers.length > 0 ? [`    headers: { ${headers.map((pair) => pair.join(': ')).join(', ')} }`] : []),
      ],
    ],
    [
      'With curl',
      'This sends one log line.',
      [
        `curl ${origin}/v1/logs \\`,
        ...[['Content-Type', 'application/json'], ...headers].map((pair) => `  -H '${pair.join(': ')}' \\`),
        `  -d '${record}'`,
      ],
    ],
  ] as const;
  return (
    <div class="welcome">
      <img src="console/icon.svg" alt="" />
      <h2>SignalDB is ready for your data</h2>
      <p class="muted">
        <i class="dot pulse" /> Waiting for traces, logs or metrics. This page changes when they arrive.
      </p>
      <div class="columns two">
        {ways.map(([title, note, lines]) => (
          <Panel key={title} title={title}>
            <p class="muted padded">{note}</p>
            <Command text={lines.join('\n')} />
          </Panel>
        ))}
      </div>
      <p class="muted">The commands use the default port for OTLP over HTTP, 4318. OTLP over gRPC is on 4317.</p>
    </div>
  );
}
