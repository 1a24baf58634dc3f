import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import type { Access } from '@signaldb/access';
import { ClusterKey } from '@signaldb/cluster';
import type { CallContext } from '@signaldb/flight';
import type { QuerierService } from './flight-service.ts';
import { sealedActions, sealedService } from './sealed-service.ts';

it('serves a request that arrives before the response to the querier’s registration', async () => {
  const [ofRouter, clusterKey, secret] = [new ClusterKey(), new ClusterKey(), randomBytes(32)];
  ofRouter.learn(secret);
  const echo = { doAction: ({ body }: { body: Uint8Array }) => [body] } as unknown as QuerierService;
  const service = sealedService(echo, { clusterKey, flight: () => ({}) } as unknown as Access);
  const context = { signal: new AbortController().signal } as CallContext;
  const querier = { doAction: (action: never) => service.doAction!(action, context) };
  const call = sealedActions(querier as never, ofRouter).doAction({ type: 'echo', body: Buffer.from('early') });
  const [results] = await Promise.all([
    Readable.from(call).toArray(),
    setImmediate().then(() => clusterKey.learn(secret)),
  ]);
  expect(Buffer.concat(results).toString()).toBe('early');
});
