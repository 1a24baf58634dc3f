import { once } from 'node:events';
import { expect, it } from '@jest/globals';
import fastify from 'fastify';
import { admitInnerRequest, sendInnerRequest } from './inner-requests.ts';
import { clientGone } from './request.ts';

const account = { name: 'ada', tenants: ['a'], write: false };

it('admits a request once, and ends its work with the signal, also after its body was read', async () => {
  const app = fastify();
  const caller = new AbortController();
  const work = Promise.withResolvers<unknown>();
  const admitted: unknown[] = [];
  app.post('/', (_, reply) => {
    admitted.push(admitInnerRequest(reply), admitInnerRequest(reply));
    work.resolve(once(clientGone(reply), 'abort'));
    caller.abort();
  });
  const sent = sendInnerRequest(app, { account, signal: caller.signal }, { method: 'POST', url: '/', payload: {} });
  await expect(sent).rejects.toThrow('destroyed');
  await work.promise;
  expect(admitted).toEqual([account, undefined]);
});
