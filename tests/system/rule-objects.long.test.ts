// The watch of PrometheusRule objects, against a server that has the list and watch calls of the Kubernetes API.
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from './cluster.ts';
import { ruleClient } from './rule-client.ts';
import { until } from './until.ts';

const timeoutMs = 300_000;
const dir = mkdtempSync(join(tmpdir(), 'signaldb-rule-objects-'));
const kubeconfig = join(dir, 'kubeconfig.json');

const objects = new Map<string, object>();
const watches = new Set<ServerResponse>();
const calls = new Set<string>();
let version = 1;
/** While it is set, every request gets this status and body. */
let fault: readonly [number, string] | undefined;
let faultsSent = 0;
/** The responses for other kinds, by path. */
const others = new Map<string, object>();

const server = createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url!, 'http://api');
  calls.add(`${request.method} ${pathname} ${searchParams.get('labelSelector')} ${request.headers.authorization}`);
  const namespace = /namespaces\/([^/]+)/.exec(pathname)?.[1];
  response.setHeader('content-type', 'application/json');
  if (namespace === 'forbidden') return void response.writeHead(403).end('{}');
  if (fault) {
    faultsSent++;
    return void response.writeHead(fault[0]).end(fault[1]);
  }
  if (!pathname.endsWith('/prometheusrules'))
    return void response.writeHead(others.has(pathname) ? 200 : 404).end(JSON.stringify(others.get(pathname) ?? {}));
  if (!searchParams.has('watch')) {
    const items = [...objects].filter(([key]) => !namespace || key.startsWith(`${namespace}/`)).map(([, one]) => one);
    return void response.end(JSON.stringify({ metadata: { resourceVersion: String(version) }, items }));
  }
  if (Number(searchParams.get('resourceVersion')) < version)
    return void response.end('{"type":"ERROR","object":{"code":410}}\n');
  watches.add(response.on('close', () => watches.delete(response)));
  response.flushHeaders();
});

/** Without `expr`, it deletes the object. Its alert is named after the query. */
function set(key: string, expr?: string, tenant?: string): void {
  const [namespace, name] = key.split('/');
  const annotations = tenant && { 'signaldb/tenant': tenant };
  const object = {
    metadata: { namespace, name, resourceVersion: String(++version), annotations },
    spec: { groups: [{ name: 'main', interval: '1s', rules: [{ alert: expr, expr }] }] },
  };
  if (expr) objects.set(key, object);
  else objects.delete(key);
  for (const watch of watches) watch.write(`${JSON.stringify({ type: expr ? 'MODIFIED' : 'DELETED', object })}\n`);
}

let cluster: Cluster | undefined;

async function start(...flags: string[]): Promise<void> {
  await cluster?.stop();
  const signaldb = [`--rules-kubeconfig=${kubeconfig}`, '--rules-kubernetes-selector=role=alerts', ...flags];
  cluster = await startCluster({
    dir: join(dir, 'data'),
    processes: 'one',
    ports: 'free',
    isPatient: true,
    flags: { signaldb },
  });
  await cluster.ready();
}

const clientOf = (tenant = 'default') =>
  ruleClient(`http://127.0.0.1:${cluster!.ports.routerHttp}`, { 'x-scope-orgid': tenant });
const rulesOf = async (tenant?: string) =>
  (await clientOf(tenant).groups()).flatMap(({ file, rules }) => rules.map(({ name }) => `${file} ${name}`)).sort();
const hasRules = (tenant: string, ...wanted: string[]) =>
  until(
    () => rulesOf(tenant),
    (found) => found.join() === wanted.join(),
  );

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const config = {
    clusters: [{ name: 'test', cluster: { server: url, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'runner', user: { token: 'test-token' } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'runner' } }],
    'current-context': 'test',
  };
  writeFileSync(kubeconfig, JSON.stringify(config));
  set('shop/a', 'vector(1)');
  set('unwatched/a', 'vector(1)');
  await start('--rules-kubernetes-namespaces=forbidden,shop,team,ops', '--rules-kubernetes-tenants=team=team,ops=*');
}, timeoutMs);

afterAll(async () => {
  await cluster?.stop();
  server.close().closeAllConnections();
  rmSync(dir, { recursive: true, force: true });
}, timeoutMs);

it(
  'follows the objects of its namespaces, although one namespace is forbidden',
  async () => {
    await hasRules('default', 'shop/a vector(1)');
    set('shop/b', 'vector(2)');
    await hasRules('default', 'shop/a vector(1)', 'shop/b vector(2)');
    set('shop/b', 'vector(3)');
    await hasRules('default', 'shop/a vector(1)', 'shop/b vector(3)');
    expect((await clientOf().call('DELETE', '/api/rules/shop%2Fb')).status).toBe(400);
    set('shop/b');
    await hasRules('default', 'shop/a vector(1)');
    expect([...calls].sort()).toEqual(
      ['forbidden', 'ops', 'shop', 'team'].map(
        (name) => `GET /apis/monitoring.coreos.com/v1/namespaces/${name}/prometheusrules role=alerts Bearer test-token`,
      ),
    );
  },
  timeoutMs,
);

it(
  'keeps rules and alerts through an invalid object and a failing API, and catches up',
  async () => {
    const firing = () =>
      clientOf()
        .alerts()
        .then((all) => all.find(({ labels }) => labels.alertname === 'vector(1)'));
    const { activeAt } = (await until(firing, Boolean))!;
    set('shop/a', 'sum(');
    set('shop/c', 'vector(4)');
    await hasRules('default', 'shop/a vector(1)', 'shop/c vector(4)');
    for (fault of [
      [503, '{}'],
      [200, '{}'],
    ] as const) {
      faultsSent = 0;
      for (const watch of watches) watch.destroy();
      await until(
        async () => faultsSent,
        (count) => count >= 4,
      );
      expect(await rulesOf()).toEqual(['shop/a vector(1)', 'shop/c vector(4)']);
    }
    set('shop/c');
    fault = undefined;
    await hasRules('default', 'shop/a vector(1)');
    expect((await firing())?.activeAt).toBe(activeAt);
  },
  timeoutMs,
);

it(
  'lets an annotation choose the tenant only where the operator allows it',
  async () => {
    set('team/other', 'vector(5)', 'default');
    set('team/own', 'vector(6)');
    set('ops/any', 'vector(7)', 'team');
    await hasRules('team', 'ops/any vector(7)', 'team/own vector(6)');
    expect(await rulesOf()).toEqual(['shop/a vector(1)']);
    set('ops/any', 'vector(7)', 'third');
    await hasRules('third', 'ops/any vector(7)');
    await hasRules('team', 'team/own vector(6)');
  },
  timeoutMs,
);

it(
  'applies other settings after a restart',
  async () => {
    await start('--rules-kubernetes-namespaces=*');
    await hasRules(
      'default',
      'shop/a vector(1)',
      'team/other vector(5)',
      'team/own vector(6)',
      'unwatched/a vector(1)',
    );
    await hasRules('third');
    await hasRules('team');
    await start();
    await hasRules('default');
  },
  timeoutMs,
);

it(
  'leaves rules to a Prometheus until its pods are gone, although its status stays',
  async () => {
    const prometheus = {
      metadata: { namespace: 'team', name: 'main' },
      spec: { ruleSelector: {} },
      status: { availableReplicas: 1 },
    };
    const scale = '/apis/apps/v1/namespaces/team/statefulsets/prometheus-main/scale';
    others.set('/apis/monitoring.coreos.com/v1/prometheuses', {
      metadata: { resourceVersion: '1' },
      items: [prometheus],
    });
    others.set(scale, { status: { replicas: 1 } });
    objects.clear();
    set('team/a', 'vector(1)');
    set('shop/a', 'vector(2)');
    await start('--rules-kubernetes-namespaces=*', '--rules-kubernetes-skip-evaluated=true');
    await hasRules('default', 'shop/a vector(2)');
    others.set(scale, { status: { replicas: 0 } });
    await hasRules('default', 'shop/a vector(2)', 'team/a vector(1)');
  },
  timeoutMs,
);
