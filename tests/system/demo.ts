import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { ClusterPorts } from './ports.ts';

/** Runs the demo until it has sent the past. */
export async function sendDemo(
  ports: ClusterPorts,
  more: NodeJS.ProcessEnv = {},
  flags: readonly string[] = [],
): Promise<void> {
  const [endpoint, http] = [ports.otlpGrpc, ports.routerHttp].map((port) => `http://127.0.0.1:${port}`);
  const demo = spawn(process.execPath, [join(import.meta.dirname, '../../deploy/demo/main.ts'), ...flags], {
    // By default, an export fails if the server stalls for 10 s.
    env: {
      ...process.env,
      OTEL_EXPORTER_OTLP_TIMEOUT: '60000',
      OTEL_EXPORTER_OTLP_ENDPOINT: endpoint,
      SIGNALDB_HTTP: http,
      ...more,
    },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  demo.stdout.on('data', (chunk) => {
    output += chunk;
    if (/The shop is open|did not take/.test(output)) demo.kill();
  });
  await once(demo, 'close');
  if (!output.includes('The shop is open')) throw new Error(`the demo failed: ${output}`);
}
