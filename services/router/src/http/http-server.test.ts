import { get, type IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { type Access, openAccess } from '@signaldb/access';
import { createGrpcServer } from '@signaldb/grpc';
import { testKey } from '../testing/test-routers.ts';
import { parameterBytesMax, paramsOf, readForms } from './forms.ts';
import { createHttpServer } from './http-server.ts';
import { time } from './params.ts';

const open = openAccess(testKey());
let isRemoved = false;
const access: Access = {
  ...open,
  admit(headers, certificate, call) {
    call?.recheck?.(() => expect(isRemoved).toBe(false));
    return open.admit(headers, certificate, call);
  },
};
const line = 'a line of a result\n'.repeat(100);
async function* lines(end: () => Promise<unknown>) {
  yield* [line, line];
  await end();
}

const api = createHttpServer({ access, requests: { answered() {}, failed() {} }, onError() {} });
readForms(api);
api.all('/echo', async (request) => ({ ...paramsOf(request) }));
api.get('/whole', async () => line + line);
api.get('/stream', (_, reply) => reply.send(Readable.from(lines(async () => {}))));
api.post('/endless', (_, reply) => reply.send(Readable.from(lines(() => new Promise(() => {})))));
const failure = Promise.withResolvers<void>();
api.get('/failing', (_, reply) => reply.send(Readable.from(lines(() => failure.promise))));
const server = createGrpcServer({
  limits: { http1HeaderBytesMax: parameterBytesMax },
  http1: (request, response) => api.routing(request, response),
});
let origin: string;

beforeAll(async () => {
  await api.ready();
  origin = `http://127.0.0.1:${(await server.listen({ host: '127.0.0.1', port: 0 })).port}`;
});
afterAll(() => server.close({ graceMs: 0 }));

test('a long URL is read, and one beyond the limit gets the limit', async () => {
  const query = 'x'.repeat(1_000_000);
  expect(await (await fetch(`${origin}/echo?q=${query}`)).json()).toEqual({ q: [query] });
  const response = await fetch(`${origin}/echo?q=${query.repeat(3)}`);
  expect([response.status, await response.text()]).toEqual([431, expect.stringContaining('1048576 bytes')]);
});

test('a multipart form has parameters, also in files', async () => {
  const body = new FormData();
  body.append('match[]', '{a="é"}');
  body.append('match[]', new Blob(['up']));
  const response = await fetch(`${origin}/echo?match[]=b`, { method: 'POST', body });
  expect(await response.json()).toEqual({ 'match[]': ['{a="é"}', 'up', 'b'] });
  const headers = { 'content-type': 'multipart/form-data; boundary=b' };
  const invalid = await fetch(`${origin}/echo`, { method: 'POST', headers, body: 'q=1' });
  expect([invalid.status, await invalid.text()]).toEqual([400, expect.stringContaining('invalid multipart form')]);
});

test.each([
  ['/whole', 'br, GZIP;q=0.5', 'gzip'],
  ['/stream', '*', 'gzip'],
  ['/whole', 'gzip;q=0, *', undefined],
  ['/stream', 'identity', undefined],
])('%s with Accept-Encoding: %s', async (path, accepted, encoding) => {
  const { promise, resolve } = Promise.withResolvers<IncomingMessage>();
  get(origin + path, { headers: { 'accept-encoding': accepted } }, resolve);
  const response = await promise;
  const bytes = Buffer.concat(await response.toArray());
  expect([response.headers['content-encoding'], response.headers.vary]).toEqual([encoding, 'accept-encoding']);
  expect(String(encoding ? gunzipSync(bytes) : bytes)).toBe(line + line);
});

test('a compressed stream that fails does not look complete', async () => {
  const response = await fetch(`${origin}/failing`);
  failure.reject(new Error('the querier is gone'));
  await expect(response.text()).rejects.toThrow('terminated');
});

test('the response to a POST ends when its account is removed', async () => {
  const response = await fetch(`${origin}/endless`, { method: 'POST', body: 'SELECT 1' });
  isRemoved = true;
  await expect(response.text()).rejects.toThrow('terminated');
  isRemoved = false;
});

test.each([
  ['1767610546', 1_767_610_546_000_000_000n],
  ['1767610546875000001', 1_767_610_546_875_000_001n],
  ['1.767610546875e+18', 1_767_610_546_875_000_000n],
  ['1.767610546875e+09', 1_767_610_546_875_000_000n],
  ['9999-01-01T00:00:00Z', 2n ** 63n - 1n],
])('the time %s', (end, ns) => expect(time({ end }, 'end')).toBe(ns));

test.each(['2026-02-30T00:00:00Z', '1767610546875.5', '1e30'])('%s is not a time', (end) => {
  expect(() => time({ end }, 'end')).toThrow('invalid end');
});
