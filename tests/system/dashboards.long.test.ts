// How dashboards get into a cluster with authentication and a replicated control plane.
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from './cluster.ts';
import { connectPrometheus } from './prometheus-client.ts';
import { runSignaldb } from './signaldb-command.ts';
import { until } from './until.ts';

const timeoutMs = 300_000;
const dir = mkdtempSync(join(tmpdir(), 'signaldb-dashboards-'));
const tokenOf = (name: string) => `${name}-token-of-this-test`;
const accounts = [
  { name: 'editor', tenants: ['default'], write: true },
  { name: 'reader', tenants: ['default'] },
  { name: 'team', tenants: ['team'], write: true },
];
let cluster: Cluster;

async function send(account: string, method: string, path: string, body?: object | string) {
  const response = await fetch(`http://127.0.0.1:${cluster.ports.routerHttp}${path}`, {
    method,
    headers: { authorization: `Bearer ${tokenOf(account)}`, 'content-type': 'application/json' },
    ...(body && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  });
  // biome-ignore lint/suspicious/noExplicitAny: the tests check the shape
  return { code: response.status, json: (await response.json()) as any };
}
const call = (account: string, method: string, path: string, body?: object | string) =>
  send(account, method, `/api/dashboards${path}`, body);
const read = async (path: string) => (await send('reader', 'GET', path)).json;
const save = (dashboard: object, more = {}) => call('editor', 'POST', '/db', { dashboard, ...more });

const listed = (account: string, ...wanted: string[]) =>
  until(
    async () => (await call(account, 'GET', '')).json as Record<string, string>[],
    (all) => all.map(({ folderTitle, title }) => `${folderTitle}/${title}`).join() === wanted.join(),
  );
const logged = (text: string) =>
  until(
    async () => cluster.process('runner').output,
    (output) => output.includes(text),
  );
const files = join(dir, 'files');

let configMaps: object[] = [];
let resourceVersion = 1;
const watches = new Set<ServerResponse>();
/** Has the list and watch calls of the Kubernetes API. */
const kubernetes = createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url!, 'http://api');
  response.setHeader('content-type', 'application/json');
  if (pathname !== '/api/v1/configmaps' || searchParams.get('labelSelector') !== 'grafana_dashboard')
    response.writeHead(403).end('{}');
  else if (!searchParams.has('watch'))
    response.end(JSON.stringify({ metadata: { resourceVersion: `${resourceVersion}` }, items: configMaps }));
  else if (Number(searchParams.get('resourceVersion')) < resourceVersion) response.writeHead(410).end('{}');
  else watches.add(response);
});

function setConfigMaps(...all: [namespace: string, data: object, annotations?: object][]): void {
  resourceVersion++;
  configMaps = all.map(([namespace, data, annotations]) => ({
    metadata: { namespace, name: 'boards', resourceVersion: `${resourceVersion}`, annotations },
    data,
  }));
  for (const watch of watches) watch.end('{"type":"MODIFIED","object":{}}\n');
  watches.clear();
}

beforeAll(async () => {
  mkdirSync(join(files, 'shop'), { recursive: true });
  await once(kubernetes.listen(0, '127.0.0.1'), 'listening');
  const server = `http://127.0.0.1:${(kubernetes.address() as AddressInfo).port}`;
  const kubeconfig = {
    clusters: [{ name: 'test', cluster: { server, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'runner', user: {} }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'runner' } }],
    'current-context': 'test',
  };
  writeFileSync(join(dir, 'kubeconfig'), JSON.stringify(kubeconfig));
  const runner = [
    ...[`--dashboards-files=${files}`, `--dashboards-kubeconfig=${join(dir, 'kubeconfig')}`],
    ...['--dashboards-kubernetes-namespaces=*', '--dashboards-kubernetes-tenants=team=team'],
  ];
  const auth = { tokens: accounts.map((account) => ({ ...account, token: tokenOf(account.name) })) };
  cluster = await startCluster({
    dir: join(dir, 'data'),
    ports: 'free',
    isPatient: true,
    controlPlanes: 3,
    runners: 1,
    auth,
    // A change of the leader would fail the request in progress.
    flags: { runner, flowctl: ['--flowctl-election-timeout-ms=6000'] },
  });
  await cluster.ready();
}, timeoutMs);

afterAll(async () => {
  await cluster?.stop();
  kubernetes.close().closeAllConnections();
  rmSync(dir, { recursive: true, force: true });
}, timeoutMs);

it('saves, reads and deletes as Grafana does, and rejects a stale version', async () => {
  const dashboard = { id: 7, uid: 'shop', title: 'The shop', version: 41, unknown: { kept: 'x'.repeat(2 << 20) } };
  const saved = { uid: 'shop', url: '/d/shop/the-shop', status: 'success', version: 1 };
  expect(await save(dashboard)).toMatchObject({ code: 200, json: saved });
  const { json } = await call('reader', 'GET', '/uid/shop');
  expect(json.dashboard).toEqual({ ...dashboard, id: expect.any(Number), version: 1 });
  expect(json.meta).toMatchObject({ canSave: false, updatedBy: 'editor' });
  expect((await save({ ...json.dashboard, title: 'Mine' })).json.version).toBe(2);
  expect(await save(json.dashboard)).toMatchObject({ code: 412, json: { status: 'version-mismatch' } });
  expect((await call('editor', 'POST', '', { ...dashboard, version: 2 })).code).toBe(412);
  expect((await save(dashboard, { overwrite: true })).json.version).toBe(3);
  // The list has the built-in dashboards too while a querier is slow to say that they lack data.
  expect(await listed('reader', '/The shop')).toMatchObject([{ uid: 'shop', title: 'The shop' }]);

  expect((await call('reader', 'POST', '/db', { dashboard })).code).toBe(403);
  expect((await call('reader', 'DELETE', '/uid/shop')).code).toBe(403);
  expect((await call('stranger', 'GET', '')).code).toBe(401);
  for (const method of ['GET', 'DELETE']) expect((await call('team', method, '/uid/shop')).code).toBe(404);
  expect((await call('editor', 'DELETE', '/uid/shop')).json.message).toBe('Dashboard The shop deleted');
  expect(await call('editor', 'GET', '/uid/shop')).toMatchObject({
    code: 404,
    json: { message: 'Dashboard not found' },
  });
});

it('imports a shared dashboard with its constants', async () => {
  const input = { name: 'VAR_JOB', type: 'constant', value: 'node' };
  const body = { dashboard: { title: 'Shared', __inputs: [input] }, inputs: [{ ...input, value: 'mine' }] };
  const { uid, importedUrl } = (await call('editor', 'POST', '/import', body)).json;
  expect(importedUrl).toBe(`/d/${uid}/shared`);
  expect((await read(`/api/dashboards/uid/${uid}`)).dashboard.__inputs).toEqual(body.inputs);
  expect((await call('editor', 'POST', '/import', body)).json.status).toBe('name-exists');
  await call('editor', 'DELETE', `/uid/${uid}`);
});

it('knows a dashboard without a uid by its title', async () => {
  const { uid } = (await save({ title: 'Script' })).json;
  expect((await save({ title: 'Script' })).json.status).toBe('name-exists');
  expect((await save({ title: 'Script' }, { overwrite: true })).json).toMatchObject({ uid, version: 2 });
  await call('editor', 'DELETE', `/uid/${uid}`);
});

it(
  'keeps equal titles apart by folder, and restores versions and deleted folders',
  async () => {
    const { id } = (await send('editor', 'POST', '/api/folders', { uid: 'pay', title: 'Payments' })).json;
    expect((await send('editor', 'POST', '/api/folders', { title: 'Payments' })).code).toBe(409);
    const overview = async (tag: string, place: object) =>
      (await save({ title: 'Overview', tags: [tag] }, { overwrite: true, message: tag, ...place })).json;
    const { uid } = await overview('first', { folderUid: 'pay' });
    await overview('theirs', { folderUid: 'search' });
    expect(await overview('second', { folderId: id })).toMatchObject({ uid, version: 2 });
    await send('editor', 'PUT', '/api/folders/pay', { title: 'Pay', version: 1 });
    expect((await send('editor', 'PUT', '/api/folders/pay', { title: 'Stale', version: 1 })).code).toBe(412);
    await listed('reader', 'Pay/Overview', 'search/Overview');
    expect(await read('/grafana/api/search')).toHaveLength(4);
    expect(await read('/api/search?limit=1')).toMatchObject({ traces: [] });
    for (const query of ['tag=second', 'folderUIDs=pay', `folderIds=${id}`, 'query=OVER&limit=1', 'limit=1&page=3'])
      expect(await read(`/api/search?${query}`)).toMatchObject([{ uid, type: 'dash-db', folderUid: 'pay' }]);

    expect((await call('editor', 'POST', `/uid/${uid}/restore`, { version: 1 })).json).toMatchObject({
      version: 3,
      folderUid: 'pay',
    });
    await send('editor', 'DELETE', '/api/folders/pay');
    expect(await read('/api/search?deleted=true&query=overview')).toMatchObject([{ uid, folderTitle: 'Pay' }]);
    expect((await call('reader', 'PATCH', `/uid/${uid}/trash`)).code).toBe(403);
    expect((await call('team', 'PATCH', `/uid/${uid}/trash`)).code).toBe(404);
    await call('editor', 'PATCH', `/uid/${uid}/trash`);
    expect(await read(`/api/dashboards/uid/${uid}`)).toMatchObject({
      dashboard: { tags: ['first'], version: 4 },
      meta: { folderTitle: 'Pay', folderId: id },
    });
    expect(await read(`/api/dashboards/uid/${uid}/versions`)).toHaveLength(4);
    expect(await read(`/api/dashboards/uid/${uid}/versions/2`)).toMatchObject({
      message: 'second',
      data: { tags: ['second'] },
    });
    for (const folder of ['pay', 'search']) await send('editor', 'DELETE', `/api/folders/${folder}`);
    await call('editor', 'DELETE', `/uid/${uid}/trash`);
    expect((await call('editor', 'PATCH', `/uid/${uid}/trash`)).code).toBe(404);
  },
  timeoutMs,
);

it(
  'stores annotations, and finds them by time and tags',
  async () => {
    const time = 1_800_000_000_000;
    const add = (body: object, account = 'editor') => send(account, 'POST', '/api/annotations', body);
    const texts = async (query: string) =>
      (await read(`/api/annotations?${query}`)).map(({ text }: { text: string }) => text);
    const { id } = (await add({ text: 'v1', time: time / 1000, tags: ['deploy', 'shop'], panelId: null })).json;
    await add({ text: 'outage', time: time + 10, timeEnd: time + 90, tags: ['shop'] });
    await add({ text: 'theirs', time, tags: ['deploy'] }, 'team');
    expect(await texts('tags=deploy&tags=shop')).toEqual(['v1']);
    expect(await texts('tags=deploy&tags=shop&matchAny=true')).toEqual(['outage', 'v1']);
    expect(await texts(`from=${time + 20}&to=${time + 30}`)).toEqual(['outage']);
    await send('editor', 'PATCH', `/api/annotations/${id}`, { timeEnd: time + 5 });
    expect(await read(`/api/annotations/${id}`)).toMatchObject({ text: 'v1', time, timeEnd: time + 5 });
    expect((await add({ text: 'a', time: time * 1e6 })).json.message).toBe(
      'invalid time: expected Unix time in milliseconds',
    );
    expect((await add({ text: 'a', dashboardUID: 'none' })).code).toBe(404);
    expect((await add({ text: 'a' }, 'reader')).code).toBe(403);
    expect((await send('team', 'DELETE', `/api/annotations/${id}`)).code).toBe(404);
    await send('editor', 'DELETE', `/api/annotations/${id}`);
    expect(await texts('')).toEqual(['outage']);
  },
  timeoutMs,
);

it.each([
  ['{"dashboard": {"title": "a",\n}}', 400, 'line 2: invalid JSON at column 1'],
  ['{"title": "a"}', 400, 'the body has no "dashboard"'],
  ['{"dashboard": {}}', 400, 'the dashboard has no "title"'],
])('explains why it rejects %j', async (body, code, message) => {
  expect(await call('editor', 'POST', '/db', body)).toEqual({
    code,
    json: { message: expect.stringContaining(message) },
  });
});

it('leads Grafana’s links to the console, without an account', async () => {
  const origin = `http://127.0.0.1:${cluster.ports.routerHttp}`;
  for (const path of ['/d/shop', '/d/shop/', '/d/shop/the-shop']) {
    const { headers } = await fetch(`${origin}${path}?var-a=1&var-a=b%26c&from=now-1h`, { redirect: 'manual' });
    expect(new URL(headers.get('location')!, `${origin}/proxied${path}`).href).toBe(
      `${origin}/proxied/#/d/shop?var-a=1&var-a=b%26c&from=now-1h`,
    );
  }
  const target = async (path: string) => (await fetch(origin + path, { redirect: 'manual' })).headers.get('location');
  expect(await target('/grafana/d/shop/a')).toBe('../../../#/d/shop');
  expect(await target('/d-solo/shop/a?panelId=2')).toBe('../../#/d/shop?kiosk&viewPanel=2');
  expect(await target('/dashboards/f/pay/a')).toBe('../../../#/dashboards?folder=pay');
});

it(
  'follows a directory, and keeps the dashboard of a file that is broken',
  async () => {
    const file = join(files, 'shop', 'Till.JSON');
    writeFileSync(file, '{"title": "Till"}');
    writeFileSync(join(files, 'till.json.bak'), '{"title": "Backup"}');
    symlinkSync(files, join(files, 'loop'));
    const [{ uid } = {}] = await listed('reader', 'shop/Till');
    const [folder] = await read('/api/folders');
    expect(await read(`/api/search?folderUIDs=${folder.uid}`)).toMatchObject([{ uid, folderTitle: 'shop' }]);
    expect((await save({ uid, title: 'Mine' }, { overwrite: true })).json.message).toContain(`the file ${file}`);
    expect((await call('editor', 'DELETE', `/uid/${uid}`)).code).toBe(400);
    writeFileSync(file, '{"title": "Till",}');
    await logged(`${file}:1: invalid JSON at column 18`);
    await listed('reader', 'shop/Till');
    writeFileSync(file, '{"title": "Tills"}');
    expect(await listed('reader', 'shop/Tills')).toMatchObject([{ uid, version: 2 }]);
    rmSync(file);
    await listed('reader');
  },
  timeoutMs,
);

it(
  'follows ConfigMaps, in the tenant of their namespace',
  async () => {
    setConfigMaps(
      ['shop', { 'a.json': '{"title": "A"}', 'b.json': '{"title": "B"}', 'notes.md': '' }, { grafana_folder: 'Shop' }],
      ['team', { 'c.json': '{"title": "C"}' }],
      ['other', { 'd.json': '{"title": "D"}' }, { 'signaldb/tenant': 'team' }],
    );
    await logged('other/boards/d.json is not loaded: its namespace belongs to the tenant');
    await listed('reader', 'Shop/A', 'Shop/B');
    await listed('team', '/C');
    setConfigMaps(['shop', { 'a.json': '{', 'e.json': '{"title": "E"}' }]);
    await listed('reader', 'Shop/A', '/E');
    await listed('team');
  },
  timeoutMs,
);

it(
  'checks files without a server',
  async () => {
    const write = (name: string, text: string) => {
      writeFileSync(join(dir, name), text);
      return join(dir, name);
    };
    const whole = write('whole.json', '{"title": "a", "panels": [{"type": "graph"}]}');
    const map = write('map.json', '{"title": "a", "panels": [{"type": "stat"}, {"type": "geomap"}]}');
    const broken = write('broken.json', '{\n"title" "a"}');
    expect(await runSignaldb('dashboards', 'check', whole)).toContain('ok');
    const { code, stdout } = await runSignaldb('dashboards', 'check', whole, map, broken).catch((error) => error);
    expect([code, ...stdout.trim().split('\n')]).toEqual([
      1,
      `${whole}: ok, 1 panel`,
      `${map}: lacks panel type "geomap"; 1 of 2 panels complete`,
      `${broken}:2: invalid JSON at column 9: expected ":", found '"'`,
    ]);
  },
  timeoutMs,
);

it(
  'lists a built-in dashboard once its metrics exist, and has only valid queries in them',
  async () => {
    const origin = `http://127.0.0.1:${cluster.ports.routerHttp}`;
    const headers = { authorization: `Bearer ${tokenOf('team')}` };
    const write = (...names: string[]) =>
      connectPrometheus(origin, `${origin}/prometheus`, headers).write(
        names.map((name) => ({ labels: { __name__: name }, samples: [[Date.now() - 5000, 1]] })),
      );
    await write('node_memory_MemTotal_bytes');
    await listed('team', 'Built in/Node');
    await write('kube_pod_info', 'signaldb_ready');
    const titles = ['Kubernetes: cluster', 'Kubernetes: namespace', 'Kubernetes: pod', 'Node', 'SignalDB'];
    const all = await listed('team', ...titles.map((title) => `Built in/${title}`));
    expect((await save({ uid: 'builtin-node', title: 'Mine' }, { overwrite: true })).code).toBe(400);

    const paths: Record<string, string> = { prometheus: 'prometheus/api/v1/query', loki: 'loki/api/v1/query_range' };
    for (const uid of [...all.map((one) => one.uid), 'builtin-service', 'builtin-kubernetes-all-clusters']) {
      const { panels } = (await call('team', 'GET', `/uid/${uid}`)).json.dashboard;
      for (const { datasource, expr, query } of panels.flatMap(({ targets = [] }) => targets)) {
        const text = (expr ?? query).replace(/\$__\w+/g, '5m');
        const path = paths[datasource.type] ?? (text.includes('} |') ? 'api/metrics/query_range' : 'api/search');
        const end = Math.floor(Date.now() / 1000);
        const params = new URLSearchParams({ [expr ? 'query' : 'q']: text, start: `${end - 60}`, end: `${end}` });
        const response = await fetch(`${origin}/${path}?${params}`, { headers });
        expect([text, response.ok || (await response.text())]).toEqual([text, true]);
      }
    }
  },
  timeoutMs,
);
