import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { deliverable, sendHeartbeat } from './heartbeat.ts';
import { createReceiver, type Receiver } from './receivers.ts';

let pings = 0;
/** As an Alertmanager, it has a route for the alert that the path begins with. */
const server = createServer(({ url = '' }, response) => {
  const [, name] = url.split('/');
  if (name === 'ping') pings++;
  const original = `route: { routes: [{ matchers: [alertname=${name}] }] }`;
  response.writeHead(name === 'down' ? 503 : 200).end(JSON.stringify({ config: { original } }));
});
beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => server.close().closeAllConnections());

const at = (kind: Receiver['kind'], path: string): Receiver =>
  createReceiver(kind, `http://127.0.0.1:${(server.address() as AddressInfo).port}/${path}`);
const { signal } = new AbortController();
const heartbeat = { labels: { alertname: 'Watchdog', heartbeat: 'signaldb' } };
const others = [{ labels: { alertname: 'Watchdog' } }, { labels: { alertname: 'Down', heartbeat: 'signaldb' } }];

it.each([
  ['alertmanager', 'Watchdog', true],
  ['alertmanager', 'Other', false],
  ['alertmanager', 'down', false],
  ['webhook', 'Watchdog', false],
  ['slack', 'Watchdog', false],
] as const)('the %s at /%s gets the heartbeat: %s', async (kind, path, getsIt) => {
  const all = [heartbeat, ...others];
  expect(await deliverable(at(kind, path), all, { tenant: 'default', signal })).toEqual(getsIt ? all : others);
});

it('withholds the heartbeat only if all Alertmanagers fail', async () => {
  const send = (...paths: string[]) =>
    sendHeartbeat(
      at('webhook', 'ping'),
      heartbeat,
      paths.map((path) => at('alertmanager', path)),
      signal,
    );
  await expect(send('down', 'down')).rejects.toThrow('no Alertmanager accepts alerts');
  expect(pings).toBe(0);
  await send('down', 'up');
  await send();
  expect(pings).toBe(2);
});
