import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { type PrometheusClient, prometheusClientOf } from '../../system/prometheus-client.ts';
import { type MonitorCollector, renderMonitorCollector } from '../helm/monitor-collector.ts';
import { withSignaldb } from '../prometheus/servers.ts';
import type { SuiteContext } from '../suite.ts';

/**
 * The chart's Collector scrapes 2,000 targets, and sends to SignalDB through a delay and an outage. The allocator needs
 * Kubernetes, so a server with its API names the targets. The short form has no outage.
 */
export const name = 'chart-collector';

const targetCount = 2000;
const seriesPerTarget = 100;
const delayMs = 100;
const outageMs = 300_000;
const lateMsMax = 15_000;
/** A series stays in order, so new samples wait until those of the outage are sent. */
const catchUpMsMax = 180_000;
const job = 'serviceMonitor/shop/cart/0';

/** For each target, the times of its scrapes. All values of a scrape are its number, from 1. */
type Scrapes = readonly number[][];

async function serve(listener: RequestListener): Promise<Disposable & { host: string }> {
  const server = createServer({ keepAliveTimeout: 0 }, listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { host, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

function targetsOf(scrapes: Scrapes): RequestListener {
  const names = Array.from({ length: seriesPerTarget - 1 }, (_, i) => `cart_${Math.floor(i / 10)}{route="/${i % 10}"}`);
  return ({ url }, response) => {
    const number = scrapes[Number(url!.slice(1))]?.push(Date.now()) ?? 0;
    response.setHeader('content-type', 'text/plain; version=0.0.4');
    response.end(['cart_scrapes', ...names].map((series) => `${series} ${number}\n`).join(''));
  };
}

function allocatorOf({ scrapeClass }: MonitorCollector, address: string): RequestListener {
  const exporter = { __meta_kubernetes_pod_label_app_kubernetes_io_name: 'node-exporter' };
  // The first is a team's own exporter. The one after the last repeats the chart's, and must be left out.
  const extraLabels: Record<number, object> = {
    0: { ...exporter, __meta_kubernetes_pod_label_signaldb_scrape: 'true' },
    [targetCount]: exporter,
  };
  const groups = Array.from({ length: targetCount + 1 }, (_, i) => ({
    targets: [address],
    labels: {
      ...{ namespace: 'shop', service: 'cart', pod: `cart-${i}`, container: 'main', instance: String(i) },
      __metrics_path__: `/${i}`,
      __meta_kubernetes_endpointslice_endpoint_node_name: 'a',
      ...extraLabels[i],
    },
  }));
  const config = {
    job_name: job,
    scrape_interval: '30s',
    scrape_timeout: '10s',
    relabel_configs: [
      { source_labels: ['job'], target_label: '__tmp_prometheus_job_name' },
      { target_label: 'job', replacement: 'cart' },
      ...scrapeClass.relabelings,
      { source_labels: ['__meta_kubernetes_endpoint_node_name'], target_label: 'node' },
    ],
    metric_relabel_configs: scrapeClass.metricRelabelings,
  };
  return ({ url }, response) => {
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(url === '/scrape_configs' ? { [job]: config } : groups));
  };
}

function linkTo(port: number, isDown: () => boolean): RequestListener {
  const headers = { 'content-type': 'application/x-protobuf', 'content-encoding': 'snappy' };
  return async (request, response) => {
    try {
      const body = await buffer(request);
      await sleep(delayMs);
      if (isDown()) return void response.destroy();
      const result = await fetch(`http://127.0.0.1:${port}/api/v1/write`, { method: 'POST', headers, body });
      response.writeHead(result.status).end(await result.text());
    } catch {
      response.destroy();
    }
  };
}

async function select(client: PrometheusClient, query: string, timeMs = Date.now()) {
  const { data, error } = await client.ask('query', { query, time: timeMs / 1000 });
  assert.ifError(error);
  return data.result as { metric: Record<string, string>; value: [number, string] }[];
}

/** The age of the oldest scrape that a query doesn't find. Fails if a scrape has overtaken an earlier one. */
async function lateMsOf(client: PrometheusClient, scrapes: Scrapes): Promise<number> {
  const nowMs = Date.now();
  const query =
    'count_over_time(cart_scrapes[1h]) == max_over_time(cart_scrapes[1h]) or -count_over_time(cart_scrapes[1h])';
  const stored = new Map(
    (await select(client, query)).map(({ metric, value }) => [Number(metric.instance), Number(value[1])]),
  );
  assert.equal([...stored.values()].filter((count) => count < 0).length, 0, 'series have gaps');
  return Math.max(0, ...scrapes.map((times, i) => nowMs - (times[stored.get(i) ?? 0] ?? nowMs)));
}

/** Returns the greatest delay, until each target has been scraped this many more times. */
async function watch(client: PrometheusClient, scrapes: Scrapes, rounds: number): Promise<number> {
  const wanted = scrapes.map(({ length }) => length + rounds);
  const deadlineMs = Date.now() + 300_000;
  let greatestMs = 0;
  while (scrapes.some(({ length }, i) => length < wanted[i]!)) {
    assert.ok(Date.now() < deadlineMs, 'some targets are not scraped');
    await sleep(2000);
    greatestMs = Math.max(greatestMs, await lateMsOf(client, scrapes));
    assert.ok(greatestMs <= lateMsMax, `a sample is ${greatestMs} ms late`);
  }
  return greatestMs;
}

async function checkLabels(client: PrometheusClient): Promise<void> {
  const common = { job: 'cart', namespace: 'shop', service: 'cart', container: 'main', node: 'a' };
  const ownLabels = { up: {}, cart_scrapes: {}, signaldb_monitor_up: { signaldb_monitor: 'serviceMonitor/shop/cart' } };
  for (const [series, own] of Object.entries(ownLabels)) {
    const found = await select(client, `count without (instance, pod) (${series}{job="cart"})`);
    assert.deepEqual(
      found.map(({ metric, value }) => [metric, Number(value[1])]),
      [[{ ...common, ...own }, targetCount]],
    );
  }
}

/** Each series has all numbers up to its last one, and that is at least `rounds`. */
async function checkComplete(client: PrometheusClient, rounds: number): Promise<void> {
  let complete = 0;
  for (const { metric } of await select(client, 'group by (__name__) ({__name__=~"cart_.*", instance="0"})')) {
    const range = `${metric.__name__}[1h]`;
    const [found] = await select(client, `count(count_over_time(${range}) == max_over_time(${range}) >= ${rounds})`);
    complete += Number(found?.value[1] ?? 0);
  }
  assert.equal(complete, targetCount * seriesPerTarget);
}

export async function run(context: SuiteContext): Promise<void> {
  const { log, isShort } = context;
  const rendered = await renderMonitorCollector(context);
  const scrapes: Scrapes = Array.from({ length: targetCount }, () => []);
  await withSignaldb([], async ({ ports, dir }) => {
    const client = prometheusClientOf(ports);
    let outageEndMs = 0;
    using targets = await serve(targetsOf(scrapes));
    using allocator = await serve(allocatorOf(rendered, targets.host));
    using link = await serve(linkTo(ports.otlpHttp, () => Date.now() < outageEndMs));
    await using collector = await rendered.start(
      { allocator: `http://${allocator.host}`, write: `http://${link.host}` },
      dir,
    );
    log(`samples are up to ${await watch(client, scrapes, 2)} ms late, with ${collector.peakMib()} MiB`);
    await checkLabels(client);
    if (!isShort) {
      outageEndMs = Date.now() + outageMs;
      await sleep(outageMs);
      while ((await lateMsOf(client, scrapes)) > lateMsMax / 2) {
        assert.ok(Date.now() < outageEndMs + catchUpMsMax, 'the Collector does not catch up');
        await sleep(2000);
      }
      log(`caught up ${Date.now() - outageEndMs} ms after the outage, with ${collector.peakMib()} MiB`);
      log(`samples are up to ${await watch(client, scrapes, 1)} ms late`);
    }
    const rounds = Math.min(...scrapes.map(({ length }) => length)) - 1;
    assert.ok(isShort || rounds >= 12, `scrapes were skipped: there are only ${rounds}`);
    await checkComplete(client, rounds);
    assert.ok(collector.peakMib() < rendered.limitMib, 'the Collector exceeds its memory limit');
    log(`${targetCount * seriesPerTarget} series have all samples of ${rounds} scrapes`);
  });
}
