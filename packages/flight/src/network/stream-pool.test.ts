import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, it } from '@jest/globals';
import { type CallReport, createGrpcServer, GrpcError, type GrpcServerOptions, Metadata, Status } from '@signaldb/grpc';
import { tableFromArrays } from 'apache-arrow';
import { withAuthentication } from '../auth/with-authentication.ts';
import type { CallOptions } from '../client.ts';
import { connectFlight } from '../connect.ts';
import type { CallContext, FlightService } from '../service.ts';
import { all } from '../testing/streams.ts';
import { flightMethods } from './flight-methods.ts';
import { addFlightService } from './flight-server.ts';

const paths = [flightMethods.doAction.path, flightMethods.doGet.path];
const pem = (name: string) => readFileSync(new URL(`../testing/tls/localhost.${name}`, import.meta.url));
const closers: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

async function serve(options: GrpcServerOptions = {}, port = 0) {
  const seen = { streams: 0, sentParts: 0, reports: [] as CallReport[] };
  const [waiting, proceed] = [Promise.withResolvers<CallContext>(), Promise.withResolvers<void>()];
  const service: Partial<FlightService> = {
    async *doAction({ type, body }, context) {
      if (type === 'fail') throw new GrpcError(Status.NOT_FOUND, 'gone', new Metadata({ hint: 'later' }));
      if (type === 'crash') throw new Error('a secret');
      if (type === 'wait') {
        waiting.resolve(context);
        await Promise.race([proceed.promise, once(context.signal, 'abort')]);
      }
      if (type === 'flood') for (; seen.sentParts < 40; seen.sentParts++) yield Buffer.alloc(1 << 20);
      else yield type === 'who' ? Buffer.from(context.principal!.name) : body;
    },
    async *doGet(ticket) {
      yield { batch: tableFromArrays({ text: [String(ticket)] }).batches[0]! };
    },
  };
  const server = createGrpcServer({
    lanes: { paths, admit: () => void seen.streams++ },
    onCallEnd: (report) => seen.reports.push(report),
    ...options,
  });
  const guarded = withAuthentication(service, { bearer: async (name) => (name === 'wrong' ? undefined : { name }) });
  addFlightService(server, guarded, { actionBytesMax: 1000 });
  closers.push(() => server.close({ graceMs: 0 }));
  return {
    server,
    seen,
    waiting: waiting.promise,
    proceed: proceed.resolve,
    ...(await server.listen({ host: '127.0.0.1', port })),
  };
}

/** A client that has made one call, and has the server's response to the pooled stream that it then opened. */
async function connected(options: GrpcServerOptions = {}) {
  const served = await serve(options);
  const client = connectFlight(`${options.tls ? 'grpc+tls' : 'grpc'}://127.0.0.1:${served.port}`, {
    lanes: { calls: ['doAction', 'doGet'] },
    bearer: 'ann',
    bufferBytesMax: 1 << 20,
    tls: { ca: pem('crt'), serverName: 'localhost' },
  });
  closers.push(() => client.close());
  const ask = async (type: string, text = '', call?: CallOptions) =>
    (await all(client.doAction({ type, body: Buffer.from(text) }, call))).map(String);
  await ask('echo');
  // These take no pooled stream. The second one is sent after the server has responded to everything before the first.
  for (let i = 0; i < 2; i++) await ask('echo', '', { onHeaders() {} });
  served.seen.reports.length = 0;
  return { ...served, client, ask };
}

it.each([
  ['TCP', {}],
  ['TLS', { tls: { cert: pem('crt'), key: pem('key') } }],
])('opens no call after the first pooled stream over %s, and reports each', async (_, options) => {
  const { ask, client, seen } = await connected(options);
  for (const text of ['', '\0', 'a\nb']) {
    expect(await ask('echo', text)).toEqual([text]);
    const [first, second] = await all(client.doGet(Buffer.from(text)));
    expect([first!.schema!.names, second!.batch!.get(0)!.text]).toEqual([['text'], text]);
  }
  expect(seen.streams).toBe(1);
  expect(seen.reports).toMatchObject([...paths, ...paths, ...paths].map((path) => ({ path, code: 0, isPooled: true })));
});

it('keeps the responses of concurrent calls apart, and lets none wait for another', async () => {
  const { ask, proceed } = await connected();
  const slow = ask('wait', 'slow');
  const texts = Array.from({ length: 20 }, (_, i) => String(i));
  for (let round = 0; round < 3; round++)
    expect((await Promise.all(texts.map((text) => ask('echo', text)))).flat()).toEqual(texts);
  proceed();
  expect(await slow).toEqual(['slow']);
});

it('authenticates each call', async () => {
  const { ask, seen } = await connected();
  for (const name of ['bob', 'cy'])
    expect(await ask('who', '', { metadata: { authorization: `Bearer ${name}` } })).toEqual([name]);
  expect(seen.reports).toMatchObject([{ isPooled: true }, { isPooled: true }]);
});

it.each<[string, string, string, CallOptions]>([
  ['an error with metadata', 'fail', '', {}],
  ['an exception', 'crash', '', {}],
  ['a large request', 'echo', 'x'.repeat(2000), {}],
  ['wrong credentials', 'who', '', { metadata: { authorization: 'Bearer wrong' } }],
])('fails like an ordinary call for %s', async (_, type, text, options) => {
  const { ask, seen } = await connected();
  const failure = () =>
    ask(type, text, options).catch(({ code, details, metadata }) => [
      code,
      details,
      metadata.get('hint'),
      metadata.get('x-arrow-status'),
    ]);
  const pooled = await failure();
  expect(pooled).toEqual(await failure());
  expect(seen.reports.map(({ code, isPooled }) => [code, isPooled])).toEqual([
    [pooled[0], true],
    [pooled[0], undefined],
  ]);
});

it('sends a request that is too large for a pooled stream as an ordinary call', async () => {
  const { client } = await connected();
  expect(await all(client.doGet(Buffer.alloc(70_000, 'x')))).toHaveLength(2);
});

it('passes on the deadline and a cancellation', async () => {
  const { ask, waiting, seen } = await connected();
  const abort = new AbortController();
  const asking = ask('wait', '', { signal: abort.signal, timeoutMs: 3_600_000 });
  const { signal, deadline } = await waiting;
  expect(deadline!.getTime()).toBeGreaterThan(Date.now());
  abort.abort();
  await Promise.all([once(signal, 'abort'), expect(asking).rejects.toMatchObject({ code: Status.CANCELLED })]);
  expect(seen.reports).toMatchObject([{ code: Status.CANCELLED, isPooled: true }]);
});

it('gives the next call nothing of one that has timed out', async () => {
  const { ask, proceed } = await connected();
  await expect(ask('wait', 'late', { timeoutMs: 5 })).rejects.toMatchObject({ code: Status.DEADLINE_EXCEEDED });
  proceed();
  expect(await ask('echo', 'next')).toEqual(['next']);
});

it('slows the server for a slow reader, and keeps the pooled stream', async () => {
  const { ask, client, seen } = await connected();
  const parts = client.doAction({ type: 'flood', body: Buffer.alloc(0) });
  await sleep(150);
  expect(seen.sentParts).toBeLessThan(25);
  expect((await all(parts)).map(({ length }) => length)).toEqual(Array(40).fill(1 << 20));
  expect(await ask('echo', 'next')).toEqual(['next']);
  expect(seen.reports).toMatchObject([{ isPooled: true }, { isPooled: true }]);
});

it('lets a stop wait for a running call, but not for its pooled stream', async () => {
  const { ask, server, waiting, proceed } = await connected();
  const asking = ask('wait', 'done');
  await waiting;
  const closing = server.close({ graceMs: 3_600_000 });
  proceed();
  expect(await asking).toEqual(['done']);
  await closing;
});

it('repeats a call that crosses the stop of its server at the next one', async () => {
  const { ask, server, port, seen } = await connected();
  const closing = server.close({ graceMs: 3_600_000 });
  const next = await serve({}, port);
  expect(await ask('echo', 'once')).toEqual(['once']);
  expect([seen.reports.length, next.seen.reports.length]).toEqual([0, 1]);
  await closing;
});

it.each([
  ['knows no pooled streams', undefined],
  ['rejects the pooled stream', { paths, admit: () => Promise.reject(new GrpcError(Status.UNAUTHENTICATED, 'no')) }],
])('makes ordinary calls if the server %s', async (_, lanes) => {
  const { ask, seen } = await connected({ lanes });
  expect(await ask('echo', 'a')).toEqual(['a']);
  expect(seen.reports.map(({ code, isPooled }) => [code, isPooled])).toEqual([[Status.OK, undefined]]);
});
