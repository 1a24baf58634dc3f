import { once } from 'node:events';
import { afterEach, expect, it } from '@jest/globals';
import { addFlightService, connectFlight, type FlightMessage, type FlightService } from '@signaldb/flight';
import { createGrpcServer, GrpcError, Status } from '@signaldb/grpc';
import { queryStream, ticketMessage } from '@signaldb/protocol';
import { QueryStream } from './query-stream.ts';

const closers: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

async function* answer(bytes: Uint8Array, signal: AbortSignal): AsyncGenerator<FlightMessage> {
  const { q } = ticketMessage.parse(bytes) as { q: string };
  if (q === 'invalid') throw new GrpcError(Status.INVALID_ARGUMENT, 'parse error');
  if (q === 'slow') await once(signal, 'abort');
  yield { appMetadata: Buffer.from(q) };
}

async function start() {
  const calls: string[] = [];
  const ended = Promise.withResolvers<void>();
  const service: Partial<FlightService> = {
    async *doExchange(messages, { signal }) {
      calls.push('exchange');
      let isOpen = false;
      for await (const { appMetadata } of messages) {
        if (isOpen) yield* answer(appMetadata!, signal);
        else if (queryStream.parse(appMetadata!)) yield { appMetadata: Uint8Array.of(1) };
        isOpen = true;
      }
      ended.resolve();
    },
  };
  const server = createGrpcServer({});
  addFlightService(server, service);
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  const querier = connectFlight(`grpc://127.0.0.1:${port}`);
  closers.push(
    () => querier.close(),
    () => server.close(),
  );
  const stream = new QueryStream('default', (message) => message);
  async function ask(q: string, limits = {}): Promise<string | number> {
    const ticket = { kind: 'promql', tenant: 'default', q, startMs: 0, endMs: 0 } as const;
    const all = { signal: new AbortController().signal, timeoutMs: 60_000, ...limits };
    try {
      let text = '';
      for await (const { appMetadata } of stream.get(querier, ticket, all)) text += Buffer.from(appMetadata!);
      return text;
    } catch (error) {
      return (error as GrpcError).code;
    }
  }
  return { ask, calls, ended: ended.promise };
}

it('sends queries through one call, and ends it when no more follow', async () => {
  const { ask, calls, ended } = await start();
  expect([await ask('a'), await ask('b'), await ask('c')]).toEqual(['a', 'b', 'c']);
  expect(calls).toEqual(['exchange']);
  await ended;
});

it('continues after a query that fails, is late or is cancelled', async () => {
  const { ask, calls } = await start();
  expect([await ask('invalid'), await ask('a')]).toEqual([Status.INVALID_ARGUMENT, 'a']);
  expect([await ask('slow', { timeoutMs: 5 }), await ask('b')]).toEqual([Status.DEADLINE_EXCEEDED, 'b']);
  expect([await ask('slow', { signal: AbortSignal.timeout(5) }), await ask('c')]).toEqual([Status.CANCELLED, 'c']);
  expect(calls).toHaveLength(4);
});
