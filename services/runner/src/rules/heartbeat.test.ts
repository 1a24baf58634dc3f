import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { deliverable, keepHeartbeat, sendHeartbeat } from './heartbeat.ts';
import { createReceiver, type Receiver } from './receivers.ts';
import type { RulesHost } from './rules-host.ts';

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
const others = [
  { labels: { alertname: 'Watchdog' } },
  { labels: { alertname: 'Down', heartbeat: 'signaldb' } },
  { labels: { ...heartbeat.labels, signaldb_team: 'shop' } },
];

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
      { receivers: paths.map((path) => at('alertmanager', path)), failingIds: [] },
      signal,
    );
  await expect(send('down', 'down')).rejects.toThrow('no Alertmanager accepts alerts');
  expect(pings).toBe(0);
  await send('down', 'up');
  await send();
  expect(pings).toBe(2);
});

it.each([
  ['the heartbeat', 1, [...others, heartbeat]],
  ['only other alerts', 0, others],
])('with %s firing, the first round begins %i heartbeats', async (_, expected, firing) => {
  let begun = 0;
  const manager = { ...at('alertmanager', 'up'), send: async () => void begun++ };
  const config = { heartbeatUrl: `http://${manager.host}/ping` };
  const closing = new AbortController();
  const kept = keepHeartbeat(
    { config, onSent() {} } as unknown as RulesHost,
    () => firing,
    async () => ({ receivers: [manager], failingIds: [] }),
    closing.signal,
  );
  closing.abort();
  await kept;
  expect(begun).toBe(expected);
});

it.each([
  [['pager'], [], false],
  [['pager'], ['chat'], true],
  [['pager'], ['team', 'warnings'], false],
  [['team'], ['pager'], true],
  [['team'], ['warnings'], true],
  [['team'], [], false],
])('while %j fails and %j works, the heartbeat is sent: %s', async (failingIds, working, isSent) => {
  const receivers = [...failingIds, ...working].map((id) => ({
    ...at('webhook', id),
    id,
    saved: { name: id, owner: id === 'team' ? id : undefined, matches: () => id !== 'warnings' },
  }));
  const sent = sendHeartbeat(at('webhook', 'up'), heartbeat, { receivers, failingIds }, signal);
  expect(await sent.then(() => 'sent', String)).toContain(isSent ? 'sent' : 'withheld');
});
