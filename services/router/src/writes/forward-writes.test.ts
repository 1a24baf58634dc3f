import { EventEmitter, once } from 'node:events';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import { openAccess, tenantHeader } from '@signaldb/access';
import { ClusterKey } from '@signaldb/cluster';
import { RequestMemory } from '@signaldb/grpc';
import { pushPaths } from '@signaldb/http-writes';
import { abandonBehindBacklog } from '@signaldb/runtime/testing/behind-backlog';
import { AcceptorPool } from './acceptor-pool.ts';
import { forwardHttpWrites } from './forward-writes.ts';

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function startRouter() {
  const received: string[] = [];
  const events = new EventEmitter();
  const acceptor = createServer(async (request, response) => {
    const body = await text(request);
    received.push(body);
    if (body === 'slow') events.emit('slow', response);
    else response.writeHead(204).end();
  });
  const address = await listen(acceptor);
  const acceptors = () => [
    { serviceId: 'a', address, hasTls: false, corsOrigins: [], requestBytesMax: 100, recognisesRepeats: true },
  ];
  const memory = new RequestMemory({ bytesMax: 1 << 20, limitName: 'the limit' });
  const errors: unknown[] = [];
  const reasons: unknown[] = [];
  const writes = forwardHttpWrites({
    access: openAccess(new ClusterKey()),
    pool: new AcceptorPool({ acceptors }),
    acceptors,
    memory,
    requests: { answered() {}, failed: ({ reason }) => void reasons.push(reason) },
    onError: (error) => errors.push(error),
  });
  const router = createServer(writes.handle);
  const origin = `http://${await listen(router)}`;
  const close = () => {
    writes.close?.();
    for (const server of [router, acceptor]) server.close().closeAllConnections();
  };
  return { router, origin, received, events, memory, errors, reasons, close };
}

it('doesn’t forward a request whose client has left while its connection waited to be accepted', async () => {
  const { origin, received, errors, reasons, close } = await startRouter();
  const post = (body: string) => fetch(`${origin}/v1/logs`, { method: 'POST', body });
  try {
    await post('before');
    await abandonBehindBacklog(Number(new URL(origin).port), '/v1/logs', '{}');
    await post('after');
    expect([received, errors]).toEqual([['before', 'after'], []]);
    expect(reasons).toEqual([expect.stringContaining('not stored')]);
  } finally {
    close();
  }
});

it('forwards a tenant’s imports one at a time, and no other write waits for them', async () => {
  const { router, origin, received, events, memory, errors, close } = await startRouter();
  const post = async (tenant: string, body: string, path: string = pushPaths.sampleImport, signal?: AbortSignal) => {
    const init = { method: 'POST', body, headers: { [tenantHeader]: tenant }, signal: signal ?? null };
    return (await fetch(origin + path, init)).status;
  };
  try {
    const slow = post('a', 'slow');
    const [held] = (await once(events, 'slow')) as [ServerResponse];

    const sender = new AbortController();
    const abandoned = post('a', 'abandoned', undefined, sender.signal).catch(() => {});
    const [, unanswered] = await once(router, 'request');
    sender.abort();
    await Promise.all([abandoned, once(unanswered, 'close')]);

    const next = post('a', 'next');
    await once(router, 'request');
    expect([await post('b', 'other tenant'), await post('a', 'live', '/v1/logs')]).toEqual([204, 204]);
    expect(received).toEqual(['slow', 'other tenant', 'live']);

    held.writeHead(400).end();
    expect([await slow, await next]).toEqual([400, 204]);
    expect([received.slice(3), memory.bytes, errors]).toEqual([['next'], 0, []]);
  } finally {
    close();
  }
});
