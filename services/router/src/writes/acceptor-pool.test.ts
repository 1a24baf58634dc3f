import { once } from 'node:events';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { fullHeader } from '@signaldb/http-writes';
import { busyHeader } from '@signaldb/protocol';
import { type Acceptor, AcceptorPool } from './acceptor-pool.ts';

const behaviours = {
  accepts: (response: ServerResponse) => response.writeHead(204).end(),
  rejects: (response: ServerResponse) => response.writeHead(400).end(),
  stops: (response: ServerResponse) => response.writeHead(503).end(),
  'is busy': (response: ServerResponse) => response.writeHead(503, { [busyHeader]: 'true' }).end(),
  'is full': (response: ServerResponse) => response.writeHead(429, { [fullHeader]: 'true' }).end(),
  crashes: (response: ServerResponse) => response.destroy(),
  hangs: () => {},
  'is gone': () => {},
};
type Behaviour = keyof typeof behaviours;

describe('the pool of acceptors', () => {
  const servers: Server[] = [];
  afterEach(() => {
    for (const server of servers.splice(0)) server.close().closeAllConnections();
  });

  /** Sends a write whose body goes to the first of two acceptors. */
  async function run(kinds: readonly Behaviour[], recognisesRepeats: boolean) {
    const received: Behaviour[] = [];
    const acceptors: Acceptor[] = [];
    for (const kind of kinds) {
      const server = createServer(async (request, response) => {
        if ((await text(request)) === 'd') received.push(kind);
        behaviours[kind](response);
      });
      await once(server.listen(0, '127.0.0.1'), 'listening');
      const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
      acceptors.push({
        serviceId: address,
        address,
        hasTls: false,
        corsOrigins: [],
        requestBytesMax: 10,
        recognisesRepeats,
      });
      servers.push(server);
    }
    if (kinds[0] === 'is gone') servers[0]!.close();
    const pool = new AcceptorPool({ acceptors: () => acceptors, waitMsMax: 0 });
    const hedgeAfterMs = kinds[0] === 'hangs' ? 20 : 60_000;
    const { signal } = new AbortController();
    const outcome = await pool
      .send({ method: 'POST', url: '/', headers: {}, body: Buffer.from('d'), hedgeAfterMs, signal })
      .then(
        ({ status }) => status,
        (error) => error.details,
      );
    pool.close();
    return { outcome, received: received.filter((kind) => kind !== 'hangs') };
  }

  it.each([
    [204, 1],
    [429, 2],
  ])(
    'lets a slow write wait only if its acceptor stores others: after %d, it makes %d choices',
    async (status, choices) => {
      const server = createServer(({ url }, response) => url === '/other' && response.writeHead(status).end());
      servers.push(server);
      await once(server.listen(0, '127.0.0.1'), 'listening');
      const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
      const acceptors = jest.fn(() => [{ address, recognisesRepeats: true } as Acceptor]);
      const pool = new AcceptorPool({ acceptors });
      const stop = new AbortController();
      const write = { method: 'POST', headers: {}, body: Buffer.from('d'), hedgeAfterMs: 3000, signal: stop.signal };
      jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask'] });
      try {
        pool.send({ ...write, url: '/slow' }).catch(() => {});
        await jest.advanceTimersByTimeAsync(2000);
        await pool.send({ ...write, url: '/other' });
        await jest.advanceTimersByTimeAsync(2000);
        expect(acceptors.mock.calls.length - 1).toBe(choices);
      } finally {
        jest.useRealTimers();
        stop.abort();
        pool.close();
      }
    },
  );

  it.each<[Behaviour[], boolean, number | string, Behaviour[]]>([
    [['accepts', 'rejects'], true, 204, ['accepts']],
    [['rejects', 'accepts'], true, 400, ['rejects']],
    [['is busy', 'accepts'], true, 503, ['is busy']],
    [['is full', 'accepts'], true, 204, ['is full', 'accepts']],
    [['is full', 'is full'], true, 429, ['is full', 'is full']],
    [['stops', 'accepts'], true, 204, ['stops', 'accepts']],
    [['crashes', 'accepts'], true, 204, ['crashes', 'accepts']],
    [['hangs', 'accepts'], true, 204, ['accepts']],
    [['is gone', 'accepts'], true, 204, ['accepts']],
    [['stops', 'stops'], true, 503, ['stops', 'stops']],
    [['is gone'], true, 'no acceptor is available (ECONNREFUSED); try again in a moment', []],
    [[], true, 'no acceptor is available (none is registered); try again in a moment', []],
    [['is gone', 'accepts'], false, 204, ['accepts']],
    [['crashes', 'accepts'], false, 'no acceptor is available (ECONNRESET); try again in a moment', ['crashes']],
  ])('%j, repeats are recognised: %s', async (kinds, recognisesRepeats, outcome, received) => {
    expect(await run(kinds, recognisesRepeats)).toEqual({ outcome, received });
  });
});
