import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from './cluster.ts';
import { type Receiver, ruleClient, startReceiver } from './rule-client.ts';
import { until } from './until.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-receivers-'));
let cluster: Cluster;
let webhook: Receiver;
let client: ReturnType<typeof ruleClient>;

beforeAll(async () => {
  webhook = await startReceiver();
  cluster = await startCluster({
    dir,
    processes: 'one',
    ports: 'free',
    isPatient: true,
    flags: { signaldb: ['--rules-removal-grace-ms=0'] },
  });
  await cluster.ready(120_000);
  client = ruleClient(`http://127.0.0.1:${cluster.ports.routerHttp}`);
});
afterAll(async () => {
  webhook.close();
  await cluster?.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
});

const fire = (...names: string[]) =>
  client.json('POST', '/api/rules/test', {
    name: 'all',
    interval: '1s',
    rules: names.map((alert) => ({ alert, expr: 'vector(1)' })),
  });
const statusesOf = (name: string) => webhook.alertsAt('/hook', name).map(({ status }) => status);
const named = (value: string) => [{ name: 'alertname', value, isRegex: true }];

it.each<[string, (url: string) => object]>([
  ['expected a URL', (url) => ({ url: url.replaceAll('/', '\\/') })],
  ['after #, expected', (url) => ({ url: `${url}#bearer_token_file=${join(dir, 'token')}` })],
  ['matchers: 0', (url) => ({ url, matchers: named('(') })],
  ['needs a "url"', () => ({})],
])('rejects a receiver: %s', async (reason, fields) => {
  const { status, text } = await client.call('POST', '/api/receivers', {
    name: 'x',
    ...fields(`${webhook.url}/s3cret`),
  });
  expect([status, text]).toEqual([400, expect.stringContaining(reason)]);
  expect(text).not.toContain('s3cret');
});

it('keeps a URL and its token through an edit, and shows them nowhere', async () => {
  const url = `${webhook.url}/s3cret#bearer_token=s3cret`;
  const { id } = await client.json('POST', '/api/receivers', {
    name: 'chat',
    kind: 'slack',
    url,
    matchers: named('None'),
  });
  await client.json('PUT', `/api/receivers/${id}`, { name: 'renamed' });
  expect(await client.json('POST', `/api/receivers/${id}/test`)).toEqual({ isDelivered: true });
  expect(webhook.requests).toMatchObject([
    { path: '/s3cret', headers: { authorization: 'Bearer s3cret' }, body: { text: '[FIRING:1] SignalDBTest' } },
    { body: { text: '[RESOLVED:1] SignalDBTest' } },
  ]);
  // The webhook has no TLS.
  await client.json('PUT', `/api/receivers/${id}`, {
    name: 'renamed',
    url: url.replace('http:', 'https:'),
    matchers: [],
  });
  await fire('Sent');
  const deliveries = await until(
    () => client.call('GET', '/api/alert-deliveries'),
    ({ text }) => text.includes('"failed"'),
  );
  const tested = await client.json('POST', `/api/receivers/${id}/test`);
  expect(tested).toEqual({ isDelivered: false, error: expect.stringContaining('the connection failed') });
  const shown = [deliveries, tested, await client.call('GET', '/api/receivers'), await client.call('GET', '/metrics')];
  expect(JSON.stringify(shown) + cluster.process('signaldb').output).not.toContain('s3cret');
  await client.json('DELETE', `/api/receivers/${id}`);
});

it('keeps receivers and silences through a crash, and sends the end of a silenced alert', async () => {
  await client.json('POST', '/api/receivers', {
    name: 'hook',
    url: `${webhook.url}/hook`,
    matchers: named('Sent|Muted|Later'),
  });
  await until(() => statusesOf('Sent').length > 0, 'the new receiver has the alert that was firing');
  await client.json('POST', '/api/silences', { matchers: named('Sent|Muted'), duration: '1h' });
  await client.json('PATCH', '/api/rules/test/all?pause=Sent');
  await until(() => statusesOf('Sent').includes('resolved'), 'the paused rule’s alert has ended');
  await fire('Sent', 'Muted');
  await cluster.process('signaldb').kill();
  await cluster.process('signaldb').restart();
  await client.json('POST', '/api/silences', { matchers: named('Later'), duration: '3s' });
  await fire('Sent', 'Muted', 'Later on', 'Later');
  await until(() => statusesOf('Later').length > 0, 'the alert is sent when its silence has expired');
  expect([statusesOf('Muted'), statusesOf('Later on')]).toEqual([[], []]);
  expect(await client.rule('Sent')).toMatchObject({ isPaused: true, alerts: [] });
});
