import http2 from 'node:http2';
import net from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { bytesService, startServer, type TestServer } from '../testing/test-server.ts';
import { requestQueue } from './request-queue.ts';

const nextIteration = () => new Promise((resolve) => setImmediate(resolve));

it('starts the first request of each connection at once, and one of the others in each iteration of the event loop', async () => {
  const started: string[] = [];
  const take = (connection: object, name: string) => requestQueue.take(connection, () => started.push(name));
  const [many, few, late] = [{}, {}, {}];
  expect(['m1', 'm2', 'm3', 'm4'].map((name) => take(many, name))).toEqual([0, 1, 2, 3]);
  expect(['f1', 'f2'].map((name) => take(few, name))).toEqual([0, 1]);
  expect(started).toEqual(['m1', 'f1']);
  await nextIteration();
  expect(started.splice(0)).toEqual(['m1', 'f1', 'm2']);
  take(late, 'l1');
  for (let iteration = 0; iteration < 4; iteration++) await nextIteration();
  expect(started).toEqual(['l1', 'f2', 'm3', 'm4']);
});

it('skips requests that were cancelled', async () => {
  const started: string[] = [];
  const request = (name: string) => () => void started.push(name);
  const cancelled = () => () => false;
  const [first, lost, last] = [{}, {}, {}];
  for (const start of [request('a1'), cancelled(), cancelled(), request('a2')]) requestQueue.take(first, start);
  for (const start of [request('b1'), request('b2'), request('b3')]) requestQueue.take(lost, start);
  for (const start of [request('c1'), request('c2')]) requestQueue.take(last, start);
  requestQueue.cancelAll(lost);
  for (let iteration = 0; iteration < 2; iteration++) await nextIteration();
  expect(started).toEqual(['a1', 'b1', 'c1', 'c2', 'a2']);
});

it('lets at most 10,000 requests wait', async () => {
  let started = 0;
  const connections = Array.from({ length: 100 }, () => ({}));
  for (let i = 0; i < 150; i++) {
    for (const connection of connections) requestQueue.take(connection, () => void started++);
  }
  expect(started).toBe(5000);
  for (const connection of connections) requestQueue.cancelAll(connection);
  await nextIteration();
  expect(started).toBe(5000);
});

let test: TestServer | undefined;
afterEach(() => test?.stop());

it('starts the waiting requests of a client when one of them is accepted', async () => {
  const [begun, accepted] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let started = 0;
  test = await startServer(
    {},
    {
      interceptors: [
        () => {
          started++;
          begun.resolve();
          return accepted.promise;
        },
      ],
    },
  );
  const session = http2.connect(`http://127.0.0.1:${test.port}`);
  const headers = { ':method': 'POST', ':path': bytesService.unary.path, 'content-type': 'application/grpc' };
  for (let i = 0; i < 100; i++) session.request(headers).on('error', () => {});
  await begun.promise;
  expect(started).toBeLessThan(10);
  accepted.resolve();
  for (let iteration = 0; iteration < 10; iteration++) await nextIteration();
  session.destroy();
  expect(started).toBe(100);
});

describe('requests of a client that has disconnected', () => {
  /** In how many iterations of the event loop the second request of a new connection starts. */
  async function iterationsOfSecond(): Promise<number> {
    const connection = {};
    let isStarted = false;
    requestQueue.take(connection, () => {});
    requestQueue.take(connection, () => {
      isStarted = true;
    });
    let iterations = 0;
    for (; !isStarted; iterations++) await nextIteration();
    return iterations;
  }

  it('leave the queue over HTTP/1.1', async () => {
    const closed = Promise.withResolvers<void>();
    test = await startServer(
      {},
      {
        http1({ socket }) {
          socket.once('close', () => closed.resolve());
          // The other requests have arrived by then.
          setImmediate(() => socket.destroy());
        },
      },
    );
    const client = net.connect(test.port, '127.0.0.1').on('error', () => {});
    client.write('GET / HTTP/1.1\r\nhost: x\r\n\r\n'.repeat(100));
    await closed.promise;
    expect(await iterationsOfSecond()).toBe(1);
  });

  it('leave the queue over HTTP/2', async () => {
    const [begun, cancelled] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const undecided = new Promise<void>(() => {});
    test = await startServer(
      {},
      {
        interceptors: [
          ({ signal }) => {
            signal.addEventListener('abort', () => cancelled.resolve());
            begun.resolve();
            return undecided;
          },
        ],
      },
    );
    const session = http2.connect(`http://127.0.0.1:${test.port}`).on('error', () => {});
    const headers = { ':method': 'POST', ':path': bytesService.unary.path, 'content-type': 'application/grpc' };
    for (let i = 0; i < 100; i++) session.request(headers).on('error', () => {});
    await begun.promise;
    session.destroy();
    await cancelled.promise;
    for (let iteration = 0; iteration < 3; iteration++) await nextIteration(); // until the other streams are closed, too
    expect(await iterationsOfSecond()).toBe(1);
  });
});
