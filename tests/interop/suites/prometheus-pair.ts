import { deepStrictEqual, ok } from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ServiceProcess, startCluster } from '../../system/cluster.ts';
import { connectPrometheus, type PrometheusClient, prometheusClientOf } from '../../system/prometheus-client.ts';
import { until } from '../../system/until.ts';
import { prometheus3 } from '../peers.ts';
import { withPrometheus } from '../prometheus/servers.ts';
import type { SuiteContext } from '../suite.ts';

/**
 * Two Prometheus servers write as a pair, each to its own acceptor, while each is stopped in turn. A third one scrapes the
 * same target and keeps running. At every second, SignalDB's rates have to be within 5 % of that server's.
 */
export const name = 'prometheus-pair';

const phaseMs = 15_000;
const tolerance = 0.05;
const rates = ['sum(rate(orders_total[20s]))', 'sum(rate(served_total[20s]))'];

/** `orders_total` is the same for all servers. `served_total` has another offset for each, as their own counters do. */
function createTarget() {
  const startMs = Date.now();
  return createServer((request, response) => {
    const seconds = (Date.now() - startMs) / 1000;
    const offset = Number(new URL(request.url!, 'http://target').searchParams.get('offset'));
    const orders = [1, 2, 3].map((shop) => `orders_total{shop="${shop}"} ${Math.floor(1e6 + 50 * shop * seconds)}\n`);
    response.setHeader('content-type', 'text/plain; version=0.0.4');
    response.end(`${orders.join('')}served_total ${Math.floor(offset + 100 * seconds)}\n`);
  }).listen(0, '127.0.0.1');
}

function configOf(target: number, replica: number, acceptor?: number): object {
  const scrape = { job_name: 'shop', params: { offset: [`${(replica + 1) * 1e6}`] } };
  // Both replicas have the same address, and would otherwise share an acceptor.
  const headers = { 'x-signaldb-sender': 'any' };
  const write = {
    url: `http://127.0.0.1:${acceptor}/api/v1/write`,
    headers,
    queue_config: { batch_send_deadline: '500ms' },
  };
  return {
    global: { scrape_interval: '1s', external_labels: { prometheus: 'k8s', prometheus_replica: `k8s-${replica}` } },
    scrape_configs: [{ ...scrape, static_configs: [{ targets: [`127.0.0.1:${target}`] }] }],
    remote_write: acceptor === undefined ? [] : [write],
  };
}

const latestScrape = async (client: PrometheusClient, selector: string): Promise<number> =>
  Number((await client.ask('query', { query: `timestamp(${selector})` })).data?.result[0]?.value[1] ?? 0);

/** Waits until a server has delivered a sample from now on. */
function untilScraping(client: PrometheusClient, selector: string): Promise<unknown> {
  const now = Date.now() / 1000;
  const read = () => latestScrape(client, selector);
  return until(read, (seconds) => seconds > now, 120_000);
}

async function stopInTurn(
  pair: ServiceProcess[],
  ours: PrometheusClient,
  theirs: PrometheusClient,
  log: SuiteContext['log'],
) {
  const replicas = ['k8s-0', 'k8s-1'].map((replica) => `up{prometheus_replica="${replica}"}`);
  await Promise.all([untilScraping(theirs, 'up'), ...replicas.map((selector) => untilScraping(ours, selector))]);
  await sleep(20_000);
  const start = Math.ceil(Date.now() / 1000);
  for (const [i, server] of pair.entries()) {
    await server.kill(i === 0 ? 'SIGKILL' : 'SIGTERM');
    await sleep(phaseMs);
    // The other replica has taken over while this one is still down.
    await untilScraping(ours, 'up');
    server.start();
    await untilScraping(ours, replicas[i]!);
    await sleep(phaseMs / 3);
  }
  await sleep(phaseMs);
  const range = { start, end: Math.floor(Date.now() / 1000), step: 1 };
  await Promise.all([sleep(3000), ...replicas.map((selector) => untilScraping(ours, selector))]);
  const valuesOf = async (client: PrometheusClient, query: string): Promise<number[]> => {
    const { data, warnings } = await client.ask('query_range', { query, ...range });
    deepStrictEqual([data.result.length, warnings], [1, undefined], query);
    deepStrictEqual(data.result[0].values.length, range.end - range.start + 1, `${query} has a gap`);
    return data.result[0].values.map(([, value]: [number, string]) => Number(value));
  };
  for (const query of rates) {
    const [actual, expected] = await Promise.all([valuesOf(ours, query), valuesOf(theirs, query)]);
    const worst = Math.max(...actual.map((value, i) => Math.abs(value / expected[i]! - 1)));
    log(`${query} differs by at most ${(100 * worst).toFixed(2)} % in ${actual.length} steps`);
    ok(worst <= tolerance, `${query} gives ${actual}, but one server has ${expected}`);
  }
  deepStrictEqual(new Set(await valuesOf(ours, 'count(orders_total)')), new Set([3]));
  deepStrictEqual(
    new Set(await valuesOf(ours, 'sum(resets(orders_total[1m])) + sum(resets(served_total[1m]))')),
    new Set([0]),
  );
  deepStrictEqual((await ours.ask('label/prometheus_replica/values', {}, 'GET')).data, []);
}

export async function run(context: SuiteContext): Promise<void> {
  const { log } = context;
  const program = await prometheus3(context);
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-pair-'));
  const flags = { writer: ['--writer-commit-interval-ms', '5000'] };
  const cluster = await startCluster({ dir, processes: 'five', ports: 'free', store: 'local', acceptors: 2, flags });
  const target = createTarget();
  try {
    await Promise.all([once(target, 'listening'), cluster.ready()]);
    const { port } = target.address() as AddressInfo;
    await withPrometheus(program, configOf(port, 2), (origin) =>
      withPrometheus(program, configOf(port, 0, cluster.ports.otlpHttp), (_, first) =>
        withPrometheus(program, configOf(port, 1, cluster.portsOf('acceptor-2').otlpHttp), (_, second) =>
          stopInTurn([first, second], prometheusClientOf(cluster.ports), connectPrometheus(origin, origin), log),
        ),
      ),
    );
  } finally {
    target.close();
    await cluster.stop('SIGKILL');
    await rm(dir, { recursive: true, force: true });
  }
}
