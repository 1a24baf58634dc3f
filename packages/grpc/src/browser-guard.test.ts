import { once } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { browserRefusal } from './connections/browser-guard.ts';
import { createGrpcServer } from './server.ts';

const browserGuard = {
  origins: { allowed: ['https://*.shop.test', 'http://localhost:51*'], setting: 'corsOrigins' },
  hosts: { allowed: ['Traces.test:3200', '*.lab.test'], setting: 'allowedHosts' },
};
const server = createGrpcServer({ browserGuard, http1: (_request, response) => response.end('served') });
let port: number;
beforeAll(async () => {
  ({ port } = await server.listen({ host: '127.0.0.1', port: 0 }));
});
afterAll(() => server.close({ graceMs: 0 }));

type Headers = Record<string, string>;

async function askHttp1(method: string, headers: Headers): Promise<string> {
  const request = http.request({ host: '127.0.0.1', port, method, headers, agent: false }).end();
  const [response] = await once(request, 'response');
  return `${response.statusCode} ${await text(response)}`;
}

async function askHttp2(method: string, { host, ...headers }: Headers): Promise<string> {
  const session = http2.connect(`http://127.0.0.1:${port}`);
  const stream = session.request({ ':method': method, ...(host && { ':authority': host }), ...headers }).end();
  const [response] = await once(stream, 'response');
  return `${response[':status']} ${await text(stream).finally(() => session.close())}`;
}

describe.each([
  ['HTTP/1.1', askHttp1],
  ['HTTP/2', askHttp2],
])('over %s', (_protocol, ask) => {
  it.each<[string, Headers]>([
    ['POST', {}],
    ['POST', { host: 'localhost:8181', origin: 'http://localhost:8181' }],
    ['POST', { origin: 'https://app.test', 'sec-fetch-site': 'same-origin' }],
    ['POST', { origin: 'https://eu.shop.test' }],
    ['POST', { origin: 'http://localhost:5173' }],
    ['GET', { origin: 'https://other.test' }],
    ['GET', { host: 'host.docker.internal:3200' }],
    ['GET', { host: '[::1]:3200' }],
    ['GET', { host: 'LOCALHOST.' }],
    ['GET', { host: 'traces.test' }],
    ['GET', { host: 'a.lab.test:80' }],
  ])('%s with %j is served', async (method, headers) => {
    expect(await ask(method, headers)).toBe('200 served');
  });

  it.each<[string, Headers, string]>([
    ['POST', { origin: 'https://other.test' }, 'corsOrigins'],
    ['DELETE', { origin: 'null' }, 'corsOrigins'],
    ['POST', { host: 'localhost:8181', origin: 'http://localhost:3000' }, 'corsOrigins'],
    ['POST', { origin: 'https://myshop.test' }, 'corsOrigins'],
    ['POST', { origin: 'https://eu.shop.test.other.test' }, 'corsOrigins'],
    ['GET', { host: 'other.test:3200' }, 'allowedHosts'],
    ['GET', { host: '127.0.0.1.other.test' }, 'allowedHosts'],
    ['POST', { host: 'other.test', origin: 'http://other.test', 'sec-fetch-site': 'same-origin' }, 'allowedHosts'],
  ])('%s with %j is rejected, naming %s', async (method, headers, setting) => {
    expect(await ask(method, headers)).toMatch(new RegExp(`^403 .* the setting ${setting}\\.\\n$`));
  });
});

it('accepts any host on other addresses than loopback, and if no hosts are given', () => {
  const request = { method: 'GET', headers: { host: 'other.test' } };
  expect(browserRefusal(browserGuard, { ...request, isOnLoopback: false })).toBeUndefined();
  expect(browserRefusal({}, { ...request, isOnLoopback: true })).toBeUndefined();
});

it('rejects a foreign origin on reads of the URLs that ask for that', () => {
  const guard = { ...browserGuard, guardsReadsOf: (url: string) => url === '/guarded' };
  const refusal = (url: string, origin?: string) =>
    browserRefusal(guard, { method: 'GET', url, headers: origin ? { origin } : {}, isOnLoopback: true });
  expect(refusal('/guarded', 'https://other.test')).toMatch(/may not send this request/);
  expect(refusal('/guarded', 'https://eu.shop.test')).toBeUndefined();
  expect(refusal('/guarded')).toBeUndefined();
  expect(refusal('/other', 'https://other.test')).toBeUndefined();
});
