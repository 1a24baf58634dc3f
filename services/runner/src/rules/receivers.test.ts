import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { afterAll, expect, it } from '@jest/globals';
import { rulesConfig } from './config.ts';
import { RateLimitError, receiversOf } from './receivers.ts';

let last: IncomingMessage;
/** It responds as the message says. It is also the proxy, and rejects tunnels. */
const server = createServer(async (request, response) => {
  last = request;
  const { status = 204, retryAfter = '', text } = (await json(request)) as Record<string, string>;
  response.writeHead(Number(status), { 'retry-after': retryAfter }).end(text);
}).on('connect', (request, socket) => {
  last = request;
  socket.end('HTTP/1.1 407 No\r\n\r\n');
});
await once(server.listen(0, '127.0.0.1'), 'listening');
afterAll(() => server.close().closeAllConnections());

const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
const proxied = { proxyUrl: `http://me:p%40ss@${host}`, noProxy: [] };
const receiverAt = (url: string, more = {}) => receiversOf(rulesConfig.parse({ webhooks: [url], ...more }))[0]!;
const send = (message: object, settings = {}, url = `slack+http://${host}/top_secret`) =>
  receiverAt(url, settings)
    .send(message, 'default', new AbortController().signal)
    .catch((error: Error) => error);

it.each([
  [429, '30', 30_000],
  [429, '0.5', 500],
  [503, 'Fri, 01 Jan 2100 00:00:00 GMT', 600_000],
  [429, 'soon', undefined],
  [429, '-1', undefined],
  [503, '', false],
])('the status %i with Retry-After %j is a rate limit of %s ms', async (status, retryAfter, expected) => {
  for (const settings of [{}, proxied]) {
    const error = await send({ status, retryAfter }, settings);
    expect(error instanceof RateLimitError && error.retryAfterMs).toBe(expected);
  }
});

it.each([
  ['channel_is_archived', ' (channel_is_archived)'],
  ['{"ok":false,"error":"no_service"}', ' (no_service)'],
  ['{"id":"web.incoming_webhook.invalid.app_error"}', ' (web.incoming_webhook.invalid.app_error)'],
  ['Cannot POST /top_secret', ''],
  ['top_secret', ''],
])('shows of the response %s only%s', async (text, shown) => {
  expect(await send({ status: 410, text })).toMatchObject({ message: `HTTP status 410${shown}` });
});

it.each([
  [[], true],
  [['27.0.0.1'], true],
  [['*.0.1'], false],
  [undefined, false],
])('with noProxy %j, uses the proxy: %s', async (noProxy, isProxied) => {
  expect(await send({}, { ...proxied, noProxy })).toBeUndefined();
  expect([last.url, last.headers['proxy-authorization']]).toEqual(
    isProxied ? [`http://${host}/top_secret`, `Basic ${btoa('me:p@ss')}`] : ['/top_secret', undefined],
  );
});

it('asks the proxy for a tunnel to an HTTPS server, and reports a rejection without secrets', async () => {
  const error = await send({}, proxied, `https://${host}/top_secret`);
  expect([last.method, last.url, error?.message]).toEqual([
    'CONNECT',
    host,
    'the connection failed (ERR_PROXY_TUNNEL)',
  ]);
});

it('reads the format from the settings', () => {
  expect(receiverAt(`http://${host}#bearer_token=a&alerts_per_message=50`).alertsPerMessage).toBe(50);
  expect(receiverAt(`slack+http://${host}`)).toMatchObject({ alertsPerMessage: 1, readsMarkdown: true });
  for (const count of ['', '0', '1.5', '1001'])
    expect(() => receiverAt(`http://${host}#alerts_per_message=${count}`)).toThrow('from 1 to 1000');
});

it.each([{ proxyUrl: host }, { proxyUrl: `http://me:100%@${host}` }, { noProxy: [host] }])(
  'rejects the proxy settings (%#)',
  (settings) => {
    expect(() => rulesConfig.parse(settings)).toThrow('expected a');
  },
);
