import { expect, it } from '@jest/globals';
import fastify from 'fastify';
import { acceptBrowserCredentials } from './browser-credentials.ts';

const app = fastify();
acceptBrowserCredentials(app);
app.get('/', (request, reply) => reply.code(401).header('www-authenticate', 'Basic').send(request.headers));

const encoded = (text: string) => Buffer.from(text).toString('base64url');
const offer = { 'sec-websocket-protocol': `bearer.${encoded('a+b/c')}, signaldb, tenant.${encoded('shop')}` };

it('turns subprotocols into headers, and leaves no token to be repeated', async () => {
  expect((await app.inject({ url: '/', headers: offer })).json()).toMatchObject({
    authorization: 'Bearer a+b/c',
    'x-scope-orgid': 'shop',
    'sec-websocket-protocol': 'signaldb',
  });
});

it('keeps the headers that a proxy has set', async () => {
  const set = { authorization: 'Bearer proxy', 'x-scope-orgid': 'proxy' };
  expect((await app.inject({ url: '/', headers: { ...offer, ...set } })).json()).toMatchObject(set);
});

it('offers Basic authentication to all but pages', async () => {
  const challenge = async (headers = {}) => (await app.inject({ url: '/', headers })).headers['www-authenticate'];
  expect(await challenge()).toBe('Basic');
  expect(await challenge({ 'x-requested-with': 'console' })).toBe('Bearer realm="SignalDB"');
});
