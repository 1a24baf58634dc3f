// The routes that the console adds to the router, and their rights.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from './cluster.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-console-api-'));
const [operator, auditor] = ['Bearer operator-token', 'Bearer auditor-token'];
const ada = `Basic ${btoa('ada:correct horse')}`;
let cluster: Cluster;

beforeAll(async () => {
  const users = [{ name: 'ada', password: 'correct horse', tenants: ['a'], write: true }];
  const tokens = [
    { name: 'operator', token: 'operator-token', tenants: '*', write: true },
    { name: 'auditor', token: 'auditor-token', tenants: '*' },
  ];
  const flags = { signaldb: ['--writer-retention', 'a/events=2d'] };
  cluster = await startCluster({
    dir,
    processes: 'one',
    ports: 'free',
    isPatient: true,
    auth: { users, tokens },
    flags,
  });
  await cluster.ready();
  expect((await call('/api/sql', ada, { method: 'POST', body: 'CREATE TABLE events (ts TIMESTAMP)' })).status).toBe(
    200,
  );
});

afterAll(async () => {
  await cluster.stop();
  rmSync(dir, { recursive: true, force: true });
});

const call = (path: string, authorization = '', init: { method?: string; body?: string; headers?: object } = {}) =>
  fetch(`http://127.0.0.1:${cluster.ports.routerHttp}${path}`, {
    ...init,
    headers: { ...(authorization && { authorization }), ...init.headers },
  });
const json = async (...args: Parameters<typeof call>) =>
  (await (await call(...args)).json()) as Record<string, unknown>;

it('serves the page and its files without an account, and nothing else', async () => {
  expect((await call('/')).headers.get('content-security-policy')).toMatch(/^default-src 'none'; script-src 'self';/);
  const script = await call('/console/main.js');
  expect(Number(script.headers.get('content-length'))).toBeLessThan(100_000);
  expect(await script.text()).toContain('SignalDB');
  expect(
    (await call('/console/main.js', '', { headers: { 'if-none-match': script.headers.get('etag') } })).status,
  ).toBe(304);
  expect((await call('/console/..%2f..%2fpackage.json')).status).toBe(404);
  expect((await call('/traces', operator)).status).toBe(404);
});

it('lets browsers keep the few chunks that the first script imports, and check that script each time', async () => {
  const main = await call('/console/main.js');
  expect(main.headers.get('cache-control')).toBe('no-cache');
  const chunks = new Set((await main.text()).match(/chunk-\w+\.js/g));
  expect([1, 2, 3]).toContain(chunks.size);
  for (const chunk of chunks)
    expect((await call(`/console/${chunk}`)).headers.get('cache-control')).toBe('max-age=31536000, immutable');
});

it('exchanges a password for a token', async () => {
  expect(await json('/api/session')).toMatchObject({ authentication: true, account: null });
  for (const wrong of ['', `Basic ${btoa('ada:wrong')}`])
    expect((await call('/api/session', wrong, { method: 'POST' })).status).toBe(401);
  const { token, expiresInSeconds } = await json('/api/session', ada, { method: 'POST' });
  expect(expiresInSeconds).toBeGreaterThan(60);
  expect((await json('/api/session', `Bearer ${token}`)).account).toEqual({
    name: 'ada',
    tenants: ['a'],
    write: true,
    operator: false,
  });
  expect(await json('/api/session', operator, { method: 'POST' })).toEqual({
    token: 'operator-token',
    expiresInSeconds: null,
  });
  expect(
    (await call('/api/session', ada, { method: 'POST', headers: { origin: 'https://other.example' } })).status,
  ).toBe(403);
});

it('shows an account its own tenants and tables', async () => {
  expect(await json('/api/tenants', ada)).toEqual({ tenants: ['a'] });
  expect((await json('/api/tenants', auditor)).tenants).toContain('a');
  expect((await json('/api/tables', ada)).tables).toContainEqual(
    expect.objectContaining({ name: 'events', type: 'TABLE' }),
  );
  expect((await call('/api/tables', ada, { headers: { 'x-scope-orgid': 'b' } })).status).toBe(403);
  for (const path of ['/api/tenants', '/api/tables']) expect((await call(path)).status).toBe(401);
});

it.each(['/api/cluster', '/api/schemas', '/api/storage'])('answers %s for operators only', async (path) => {
  const answers = await Promise.all(['', ada, auditor, operator].map((account) => call(path, account)));
  expect(answers.map(({ status }) => status)).toEqual([401, 403, 403, 200]);
});

it('lists the retention that applies to a table', async () => {
  const expected = { tenant: 'a', table: 'events', rows: 0, retention: { ageMsMax: 2 * 86_400_000 } };
  expect((await json('/api/storage', operator)).tables).toContainEqual(expect.objectContaining(expected));
});

it('opens a tail with the credentials in subprotocols', async () => {
  const outcome = (token: string, tenant: string) =>
    new Promise((resolve) => {
      const offered = Object.entries({ bearer: token, tenant }).map(
        ([kind, value]) => `${kind}.${Buffer.from(value).toString('base64url')}`,
      );
      const url = `ws://127.0.0.1:${cluster.ports.routerHttp}/loki/api/v1/tail?query=${encodeURIComponent('{a="b"}')}`;
      const socket = new WebSocket(url, ['signaldb', ...offered]);
      socket.onerror = () => resolve('refused');
      socket.onopen = () => {
        resolve(socket.protocol);
        socket.close();
      };
    });
  const token = String((await json('/api/session', ada, { method: 'POST' })).token);
  expect(await Promise.all([outcome(token, 'a'), outcome(token, 'b'), outcome('wrong', 'a')])).toEqual([
    'signaldb',
    'refused',
    'refused',
  ]);
});
