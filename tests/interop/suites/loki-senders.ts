import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { type Cluster, startCluster } from '../../system/cluster.ts';
import { type AnsweredStream, lokiClient } from '../../system/loki-client.ts';
import { until } from '../../system/until.ts';
import { installSenders, senders } from '../loki/senders.ts';
import { buildCollector, type Collector, runCollector } from '../opentelemetry/collector.ts';
import type { SuiteContext } from '../suite.ts';

/**
 * Sends lines with pino-loki, winston-loki and the Collector, to a single process and to five. The processes that have
 * the lines are killed in between. Queries have to return each acknowledged line once, and so does a tail. The short
 * form has the five processes.
 */
export const name = 'loki-senders';

const messagesOf = (round: number, count: number) =>
  Array.from({ length: count }, (_, i) => `message ${round}-${i} "é😀"`);
const numberOf = (line: string) => /message \d+-\d+/.exec(line)?.[0];

export async function run({ cacheDir, isShort, log }: SuiteContext): Promise<void> {
  const send = await installSenders(cacheDir);
  const program = await buildCollector(cacheDir, log);
  for (const processes of isShort ? (['five'] as const) : (['one', 'five'] as const)) {
    const dir = await mkdtemp(join(tmpdir(), 'signaldb-loki-'));
    const cluster = await startCluster({ dir, processes, ports: 'free', isPatient: true });
    let collector: Collector | undefined;
    try {
      await cluster.ready();
      const host = `http://127.0.0.1:${cluster.ports.otlpHttp}`;
      const [port] = (await freePorts(1)) as [number];
      collector = await startCollector(program, dir, port, host);
      const loki = lokiClient(cluster.ports);
      // In five processes, the router and the querier stay up, and so does the tail.
      const tail = processes === 'five' ? await loki.tail({ query: '{service_name=~".+"}' }) : undefined;
      const sent: string[] = [];
      for (let round = 0; round < 2; round++) {
        const messages = messagesOf(round, 200);
        await Promise.all(senders.map((sender) => send(sender, host, messages)));
        // The Collector's requests are on their way while SignalDB is killed, and it repeats them.
        const exported = Promise.all(messages.map((message) => exportLine(port, message)));
        await killAndRestart(cluster);
        await exported;
        sent.push(...messages);
      }
      for (const service of [...senders, 'collector']) await checkLines(loki, service, sent);
      if (tail) {
        const expected = [...senders, 'collector'].flatMap(() => sent.map(numberOf)).sort();
        await until(
          async () => tail.lines.length,
          (count) => count >= expected.length,
        );
        assert.deepEqual(tail.lines.map(numberOf).sort(), expected, 'the lines of the tail');
        tail.socket.terminate();
      }
      log(`as ${processes}: ${sent.length} lines of each sender`);
    } finally {
      await collector?.stop();
      await cluster.stop();
      await rm(dir, { recursive: true, force: true });
    }
  }
}

async function killAndRestart(cluster: Cluster): Promise<void> {
  const holders = [...cluster.processes].filter(([name]) => ['signaldb', 'acceptor', 'writer'].includes(name));
  await Promise.all(holders.map(([, process]) => process.restart('SIGKILL')));
  await cluster.ready();
}

/** With the endpoint that Loki's documentation gives. Without a queue, it answers when SignalDB has. */
async function startCollector(program: string, dir: string, port: number, host: string): Promise<Collector> {
  const config = `
receivers: { otlp: { protocols: { http: { endpoint: "127.0.0.1:${port}", write_timeout: 300s } } } }
exporters:
  otlphttp: { endpoint: "${host}/otlp", timeout: 60s, sending_queue: { enabled: false }, retry_on_failure: { initial_interval: 1s, max_interval: 2s } }
service:
  telemetry: { metrics: { level: none } }
  pipelines: { logs: { receivers: [otlp], exporters: [otlphttp] } }
`;
  await writeFile(join(dir, 'collector.yaml'), config);
  return runCollector(program, [join(dir, 'collector.yaml')]);
}

async function exportLine(port: number, message: string): Promise<void> {
  const text = (key: string, stringValue: string) => ({ key, value: { stringValue } });
  const record = {
    timeUnixNano: `${Date.now()}000000`,
    severityNumber: 13,
    body: { stringValue: message },
    attributes: [text('user', 'ann')],
  };
  const resourceLogs = [
    { resource: { attributes: [text('service.name', 'collector')] }, scopeLogs: [{ logRecords: [record] }] },
  ];
  const headers = { 'content-type': 'application/json' };
  const answer = await fetch(`http://127.0.0.1:${port}/v1/logs`, {
    method: 'POST',
    headers,
    body: JSON.stringify({ resourceLogs }),
  });
  assert.equal(answer.status, 200, await answer.text());
}

async function checkLines(
  loki: ReturnType<typeof lokiClient>,
  service: string,
  sent: readonly string[],
): Promise<void> {
  const query = `{service_name="${service}"} |= "é😀" |= "message" | detected_level="warn"`;
  const { json, text } = await until(
    () => loki.ask('query_range', { query, limit: '5000' }),
    ({ status }) => status !== 503,
  );
  assert.ok(json, text);
  const found = (json.data.result as AnsweredStream[]).flatMap(({ values }) =>
    values.map(([, line]) => numberOf(line)),
  );
  assert.deepEqual(found.sort(), sent.map(numberOf).sort(), `the lines of ${service}`);
}
