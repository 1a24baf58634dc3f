// Objects that nothing acts on, against a server that has the list calls of the Kubernetes API.
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from './cluster.ts';
import { connectPrometheus } from './prometheus-client.ts';
import { signaldbCommand } from './signaldb-command.ts';
import { until } from './until.ts';

function object(key: string, spec: object, labels = {}, creationTimestamp = '2020-01-01T00:00:00Z') {
  const [namespace, name] = key.split('/');
  return {
    metadata: { namespace, name, labels: { team: 'a', ...labels }, creationTimestamp, resourceVersion: '1' },
    spec,
  };
}

const rule = (expr: string) => ({ groups: [{ name: 'main', rules: [{ alert: 'Down', expr }] }] });
const withFile = { endpoints: [{ port: 'web' }, { tlsConfig: { caFile: '/ca.crt' } }] };
const withSecret = { endpoints: [{ basicAuth: { password: { name: 'login', key: 'password' } } }] };
const objects: Record<string, ReturnType<typeof object>[]> = {
  alertmanagerconfigs: [object('team/pager', {})],
  // Its StatefulSet is gone.
  alertmanagers: [object('monitoring/main', {})],
  prometheusrules: [
    object('shop/good', rule('up == 0')),
    object('shop/invalid', rule('up ==')),
    object('team/unwatched', rule('up == 0')),
    object('team/excluded', rule('up == 0'), { 'signaldb/evaluate': 'false' }),
  ],
  servicemonitors: [
    object('shop/file', withFile),
    object('shop/excluded', withFile, { 'signaldb/scrape': 'false' }),
    object('shop/new', {}, {}, '2999-01-01T00:00:00Z'),
    object('shop/unselected', {}, { team: 'b' }),
    object(
      'shop/stack',
      {},
      { 'app.kubernetes.io/name': 'node-exporter', 'app.kubernetes.io/instance': 'a', release: 'a' },
    ),
    object('shop/secret', withSecret),
    object('team/secret', withSecret),
    object('team/plain', {
      selector: { matchLabels: { name: 'a', key: 'b' } },
      endpoints: [{ bearerTokenSecret: { key: '' } }],
    }),
  ],
  scrapeconfigs: Array.from({ length: 60 }, (_, i) =>
    object(`shop/sd-${i}`, { fileSDConfigs: [{ files: ['a.json'] }] }),
  ),
};

const scraped = Promise.withResolvers<void>();
const server = createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url!, 'http://api');
  const [, namespace, plural = ''] = /(?:namespaces\/([^/]+)\/)?(\w+)$/.exec(pathname)!;
  if (plural === 'servicemonitors') await scraped.promise;
  const items = objects[plural]?.filter(({ metadata }) => !namespace || metadata.namespace === namespace);
  response.setHeader('content-type', 'application/json');
  if (!items) response.writeHead(plural === 'probes' ? 403 : 404).end('{}');
  else if (searchParams.has('watch')) response.flushHeaders();
  else response.end(JSON.stringify({ metadata: { resourceVersion: '1' }, items }));
});

const dir = mkdtempSync(join(tmpdir(), 'signaldb-ignored-'));
let cluster: Cluster;

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const kubeconfig = {
    clusters: [{ name: 'test', cluster: { server: url, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'runner', user: { token: 'test-token' } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'runner' } }],
    'current-context': 'test',
  };
  writeFileSync(join(dir, 'kubeconfig'), JSON.stringify(kubeconfig));
  const runner = [
    `--rules-kubeconfig=${join(dir, 'kubeconfig')}`,
    '--rules-kubernetes-namespaces=shop',
    '--rules-kubernetes-tenants=team=team',
    '--runner-kubernetes-checks=AlertmanagerConfig,PodMonitor,Probe,PrometheusRule,ScrapeConfig,ServiceMonitor',
    '--runner-kubernetes-monitor-labels=team=a',
    '--runner-kubernetes-secret-namespaces=shop',
  ];
  const tokens = [
    { name: 'admin', tenants: '*', write: true },
    { name: 'team', tenants: ['team'] },
    { name: 'guest', tenants: ['team'], selectors: ['{app="a"}'] },
  ].map((account) => ({ ...account, token: `${account.name}-token` }));
  cluster = await startCluster({ dir, ports: 'free', runners: 1, auth: { tokens }, flags: { runner } });
  await cluster.ready();
  const client = connectPrometheus(`http://127.0.0.1:${cluster.ports.otlpHttp}`, '', {
    authorization: 'Bearer admin-token',
  });
  for (const signaldb_monitor of ['serviceMonitor/shop/secret', 'serviceMonitor/shop/file', 'podMonitor/team/plain'])
    await client.write([
      { labels: { __name__: 'signaldb_monitor_up', signaldb_monitor }, samples: [[Date.now() - 1000, 0]] },
    ]);
  scraped.resolve();
}, 180_000);

afterAll(async () => {
  await cluster.stop('SIGKILL');
  server.close().closeAllConnections();
  rmSync(dir, { recursive: true, force: true });
});

async function listedFor(account: string): Promise<string[]> {
  const headers = { authorization: `Bearer ${account}-token` };
  const response = await fetch(`http://127.0.0.1:${cluster.ports.routerHttp}/api/ignored-objects`, { headers });
  const body = (await response.json()) as { objects: { kind: string; name: string }[] };
  return body.objects.map(({ kind, name }) => `${kind} ${name}`).filter((text) => !text.includes('/sd-'));
}

it('lists them for operators, for their tenant and in the status', async () => {
  const hasSettled = (found: string[]) =>
    found.length >= 8 && found.filter((text) => text.startsWith('PrometheusRule')).length === 2;
  const all = await until(() => listedFor('admin'), hasSettled, 150_000);
  expect(all).toEqual([
    'AlertmanagerConfig team/pager',
    'Probe *',
    'PrometheusRule shop/invalid',
    'PrometheusRule team/unwatched',
    'ScrapeConfig *',
    'ServiceMonitor shop/file',
    'ServiceMonitor team/plain',
    'ServiceMonitor team/secret',
  ]);
  expect(await listedFor('team')).toEqual([
    ...all.filter((text) => text.includes(' team/')),
    'Probe *',
    'ScrapeConfig *',
  ]);
  expect(await listedFor('guest')).toEqual([]);
  const catalog = `--control-plane-catalog-uri=http://127.0.0.1:${cluster.ports.flowctlHttp}`;
  const status = await signaldbCommand(cluster, 'status', '--token=admin-token', catalog);
  expect(status).toMatch(/^ServiceMonitor +shop\/file +It names a file in caFile/m);
  expect(status).toMatch(/^Probe +\* +They cannot be checked: .* 403/m);
  expect(status).toMatch(/team\/plain +No target of it .* Check its selector/);
  expect(status).toMatch(/team\/secret +No target of it .* It needs a Secret/);
  expect(status).toContain('Only 50 of 60 are listed');
}, 180_000);
