import dns from 'node:dns';
import { connect, createServer, type Socket } from 'node:net';
import { expect, it } from '@jest/globals';
import { createGrpcServer, type GrpcLimits, type GrpcServer, Status } from '@signaldb/grpc';
import { connectFlight } from '../connect.ts';
import { sampleBatch } from '../testing/sample.ts';
import { addFlightService } from './flight-server.ts';

async function serve(port = 0, limits: Partial<GrpcLimits> = {}): Promise<{ server: GrpcServer; port: number }> {
  const server = createGrpcServer({ limits });
  addFlightService(server, {
    getSchema: async () => sampleBatch(1).schema,
    async *doGet(_, { signal }) {
      yield { batch: sampleBatch(1) };
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
    },
  });
  return { server, ...(await server.listen({ host: '127.0.0.1', port })) };
}

it('a server that comes back is found by the next call', async () => {
  const first = await serve();
  const client = connectFlight(`grpc://127.0.0.1:${first.port}`);
  await client.getSchema({ path: [] });
  await first.server.close({ graceMs: 0 });
  for (let call = 0; call < 20; call++)
    await expect(client.getSchema({ path: [] })).rejects.toMatchObject({ code: Status.UNAVAILABLE });
  const second = await serve(first.port);
  expect((await client.getSchema({ path: [] })).fields).toHaveLength(2);
  await client.close();
  await second.server.close({ graceMs: 0 });
});

it('a peer that vanishes without a word breaks the stream, where keepAliveMs is set', async () => {
  const { server, port } = await serve();
  const sockets: Socket[] = [];
  const wire = createServer((downstream) => {
    const upstream = connect(port, '127.0.0.1');
    downstream.pipe(upstream).pipe(downstream);
    for (const socket of [downstream, upstream]) sockets.push(socket.on('error', () => {}));
  });
  await new Promise<void>((resolve) => wire.listen(0, '127.0.0.1', resolve));
  const address = wire.address() as { port: number };
  const client = connectFlight(`grpc://127.0.0.1:${address.port}`, { keepAliveMs: 200 });
  const stream = client.doGet(Buffer.from(''))[Symbol.asyncIterator]();
  await stream.next();
  await stream.next();
  for (const socket of sockets) socket.unpipe().pause();
  await expect(stream.next()).rejects.toMatchObject({ code: Status.UNAVAILABLE });
  await client.close();
  for (const socket of sockets) socket.destroy();
  wire.close();
  await server.close({ graceMs: 0 });
});

it('is found by name', async () => {
  const { server, port } = await serve();
  const client = connectFlight(`grpc+tcp://localhost:${port}`);
  expect((await client.getSchema({ path: [] })).fields.length).toBe(2);
  await client.close();
  await server.close({ graceMs: 0 });
});

it('takes options that are inherited', async () => {
  const { server, port } = await serve();
  const hosts: string[] = [];
  const defaults = { onSocket: (_: Socket, host: string) => hosts.push(host) };
  const client = connectFlight(`grpc://127.0.0.1:${port}`, Object.create(defaults));
  await client.getSchema({ path: [] });
  expect(hosts).toEqual(['127.0.0.1']);
  await client.close();
  await server.close({ graceMs: 0 });
});

it('says why no address of a name can be reached', async () => {
  const { lookup } = dns;
  const addresses = [
    { address: '::1', family: 6 },
    { address: '127.0.0.1', family: 4 },
  ];
  const both = (_name: string, _options: object, found: (error: null, all: typeof addresses) => void) =>
    process.nextTick(found, null, addresses);
  Object.assign(dns, { lookup: both });
  const client = connectFlight('grpc://localhost:1');
  try {
    await expect(client.getSchema({ path: [] })).rejects.toMatchObject({
      code: Status.UNAVAILABLE,
      details: expect.stringContaining('connect ECONNREFUSED 127.0.0.1:1'),
    });
  } finally {
    Object.assign(dns, { lookup });
    await client.close();
  }
});

it('a call does not wait for streams that last, however few calls the server allows on a connection', async () => {
  const { server, port } = await serve(0, { streamsPerConnectionMax: 2 });
  const client = connectFlight(`grpc://127.0.0.1:${port}`);
  for (let i = 0; i < 2; i++) await client.doGet(Buffer.from(''))[Symbol.asyncIterator]().next();
  const schema = await client.getSchema({ path: [] }, { timeoutMs: 3000 }).catch((error) => error);
  await client.close();
  await server.close({ graceMs: 0 });
  expect(schema.fields).toHaveLength(2);
});
