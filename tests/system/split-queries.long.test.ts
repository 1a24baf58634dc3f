import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { createSystemClient } from './client.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { lokiClient } from './loki-client.ts';
import { prometheusClientOf } from './prometheus-client.ts';
import { shopTrace } from './shop-trace.ts';
import { until } from './until.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-split-'));
const start = Math.floor(Date.now() / 3_600_000) * 3600 - 7200;
const seconds = Array.from({ length: 300 }, (_, i) => start + 2 * i);
const ns = (second: number) => BigInt(second) * 1_000_000_000n;
/** `early` and `late` exist only in the first and in the last part. */
const serviceAt = (i: number) => (i < 20 ? 'early' : i > 280 ? 'late' : `shop${i % 3}`);
let cluster: Cluster;

beforeAll(async () => {
  const flags = {
    router: ['--router-log-series-max', '4'],
    writer: ['--writer-commit-interval-ms', '200'],
  };
  // The first router splits every query, and the second none.
  const environment = (name: string) => ({ SIGNALDB_ROUTER_SPLIT_AFTER_MS: name === 'router' ? '0' : '1h' });
  cluster = await startCluster({ dir, ports: 'free', isPatient: true, queriers: 3, routers: 2, flags, environment });
  await cluster.ready();
  const user = createSystemClient({ ports: cluster.ports });
  const resourceSpans = seconds.flatMap((second, i) => {
    const { request } = shopTrace(serviceAt(i));
    // Traces last 40 seconds, so that many have spans in two parts.
    for (const [n, span] of request.resourceSpans.flatMap(({ scopeSpans }) => scopeSpans[0]!.spans).entries())
      Object.assign(span, {
        startTimeUnixNano: ns(second + 20 * n),
        endTimeUnixNano: ns(second + 20 * n + 1 + (i % 5)),
      });
    return request.resourceSpans;
  });
  await user.sendTracesHttp({ resourceSpans }, 'protobuf');
  await user.close();
  await lokiClient(cluster.ports).push(
    seconds.map((second, i) => ({
      labels: { service_name: serviceAt(i) },
      entries: [[ns(second), `n=${i} even=${i % 2 === 0}`]],
    })),
  );
  await prometheusClientOf(cluster.ports).write(
    seconds.map((second, i) => ({
      labels: { __name__: 'orders_total', job: serviceAt(i) },
      samples: [[1000 * second, i]],
    })),
  );
  const dataPoints = seconds.map((second) => ({ timeUnixNano: String(ns(second)), asInt: 1 }));
  const metrics = [{ name: 'sold', sum: { aggregationTemporality: 1, isMonotonic: true, dataPoints } }];
  await fetch(`http://127.0.0.1:${cluster.ports.otlpHttp}/v1/metrics`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ resourceMetrics: [{ scopeMetrics: [{ metrics }] }] }),
  });
  for (const table of ['traces', 'logs', 'metrics_gauge', 'metrics_sum']) {
    const url = `http://127.0.0.1:${cluster.ports.flowctlHttp}/v1/namespaces/default/tables/${table}`;
    await until(
      async () => (await fetch(url)).text(),
      (text) => text.includes('total-records'),
    );
  }
});

afterAll(async () => {
  await cluster.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
});

/** For each querier, the number of queries of a kind that have ended. */
const queriesOf = (kind: string) =>
  Promise.all(
    (['querier', 'querier-2', 'querier-3'] as const).map(async (name) => {
      const text = await (await fetch(`http://127.0.0.1:${cluster.portsOf(name).ops.querier}/metrics`)).text();
      const counts = text.matchAll(
        new RegExp(`^signaldb_querier_query_seconds_count{[^}]*kind="${kind}".*} (\\d+)$`, 'gm'),
      );
      return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
    }),
  );

async function ask(router: 'router' | 'router-2', path: string, params: Record<string, string>) {
  const query = new URLSearchParams({ start: String(start + 7), end: String(start + 620), step: '15', ...params });
  const response = await fetch(`http://127.0.0.1:${cluster.portsOf(router).routerHttp}/${path}?${query}`);
  const text = await response.text();
  if (!response.ok) return text;
  const { metrics: _, series, ...body } = JSON.parse(text);
  delete body.data?.stats;
  const texts = series?.map(({ labels, samples }: Record<string, unknown>) => JSON.stringify({ labels, samples }));
  return { ...body, series: texts?.sort() };
}

const [spans, search] = ['api/metrics/query_range', 'api/search'];
const [logs, promql] = ['loki/api/v1/query_range', 'prometheus/api/v1/query_range'];
const all = '{service_name=~".+"}';

it.each<[string, string, Record<string, string>]>([
  ['metrics', spans, { q: '{} | rate() by (resource.service.name)' }],
  ['metrics', spans, { q: '{ resource.service.name = "late" } | count_over_time()' }],
  ['metrics', spans, { q: '{} | histogram_over_time(duration) by (resource.service.name)' }],
  ['metrics', spans, { q: '{} >> {} | quantile_over_time(duration, .5) by (rootServiceName)' }],
  ['search', search, { q: '{ status = error }', limit: '250' }],
  ['search', search, { q: '{ resource.service.name =~ "early|late" }', limit: '30' }],
  ['search', search, { q: '{ nestedSetParent < 0 }', limit: '1000', start: String(start + 100) }],
  ['log_search', logs, { query: `${all} |= "true"`, limit: '120' }],
  ['log_search', logs, { query: `${all} | logfmt | even="false"`, limit: '120', direction: 'forward' }],
  ['log_metrics', logs, { query: `sum by (even) (count_over_time(${all} | logfmt [1m]))` }],
  ['log_metrics', logs, { query: `sum by (service_name) (rate({service_name=~"early|late"} [40s] offset 10s))` }],
  ['promql', promql, { query: 'rate(orders_total[1m])' }],
  ['promql', promql, { query: 'increase(sold_total[1m])' }],
  ['promql', promql, { query: 'sold_total' }],
  [
    'promql',
    promql,
    { query: 'limitk(1, orders_total) or topk(1, 0 * orders_total) or limit_ratio(0.5, info(orders_total))' },
  ],
  ['promql', promql, { query: 'max_over_time(sum(orders_total)[2m:7s])' }],
])('three queriers answer a ticket %s as one does: %s %j', async (kind, path, params) => {
  const whole = await ask('router-2', path, params);
  expect(JSON.stringify(whole)).toMatch(/"(traceID|values)"|samples/);
  const before = await queriesOf(kind);
  expect(await ask('router', path, params)).toEqual(whole);
  await until(
    () => queriesOf(kind),
    (counts) => counts.every((count, i) => count > before[i]!),
  );
});

it.each<[string, Record<string, string>]>([
  [spans, { q: '{} | rate() by (resource.service.name) | bottomk(2)' }],
  [spans, { q: '{} | compare({ status = error })' }],
  [search, { q: '{}', limit: '5' }],
  [logs, { query: all, limit: '5' }],
  [promql, { query: 'orders_total @ end()' }],
  [promql, { query: 'orders_total - start()' }],
])('gives the same answer where parts would not, or one is enough: %s %j', async (path, params) => {
  const whole = await ask('router-2', path, params);
  expect(whole).toBeInstanceOf(Object);
  expect(await ask('router', path, params)).toEqual(whole);
});

it('samples compare() in three queriers as in one, and says so', async () => {
  const many = Array.from({ length: 24_000 }, (_, i) => ({
    traceId: (i + 1).toString(16).padStart(32, '0'),
    spanId: '1'.repeat(16),
    name: `step ${i % 3}`,
    status: { code: i % 100 === 0 ? 2 : 0 },
    startTimeUnixNano: String(ns(start + 2001 + Math.floor(i / 100))),
    endTimeUnixNano: String(ns(start + 2300)),
  }));
  await fetch(`http://127.0.0.1:${cluster.ports.otlpHttp}/v1/traces`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans: many }] }] }),
  });
  await until(
    async () =>
      (await fetch(`http://127.0.0.1:${cluster.ports.flowctlHttp}/v1/namespaces/default/tables/traces`)).text(),
    (text) => /"total-records":"2\d{4}"/.test(text),
  );
  const q = '{} | compare({ status = error }) with(sample=0.1)';
  const params = { q, start: String(start + 2000), end: String(start + 2300), step: '300' };
  const whole = await ask('router-2', spans, params);
  expect(whole.message).toMatch(/^sampled 240 spans of the selection and 1000\d of the baseline/);
  expect(whole.series).toContainEqual(expect.stringMatching(/baseline_total.*"status".*"value":23760/));
  const before = await queriesOf('metrics');
  expect(await ask('router', spans, params)).toEqual(whole);
  await until(
    () => queriesOf('metrics'),
    (counts) => counts.every((count, i) => count > before[i]!),
  );
});

it('applies the limit of series to all parts together', async () => {
  const params = { query: `sum by (service_name) (rate(${all} [15s]))` };
  expect(await ask('router', logs, params)).toMatch(/series/);
  expect(await ask('router', logs, params)).toEqual(await ask('router-2', logs, params));
});

it('gives the part of a querier that hangs to another one', async () => {
  const params = { query: 'rate(orders_total[1m])' };
  const whole = await ask('router-2', promql, params);
  process.kill(cluster.process('querier-3').pid!, 'SIGSTOP');
  // The queriers take turns in planning, so one of these waits for the stopped one.
  const answers = [0, 1, 2].map(() => ask('router', promql, params));
  expect(await Promise.any(answers)).toEqual(whole);
  process.kill(cluster.process('querier-3').pid!, 'SIGCONT');
  await Promise.all(answers);
});
