// Programs that were written for 0.1 pass servers without `requestBytes` and memories without `bytes`. The type check
// of this file is part of the test.
import { expect, test } from '@jest/globals';
import { createGrpcServer, type GrpcServer, RequestMemory, readBody } from '@signaldb/grpc';
import { addFlightService, connectFlight } from '../index.ts';

test('a server and a memory with the members of 0.1 work', async () => {
  const real = new RequestMemory({ bytesMax: 1000 });
  const memory: Pick<RequestMemory, 'open'> = { open: (connection, events) => real.open(connection, events) };
  const server = createGrpcServer({
    http1: (request, response) => void readBody(request, { memory, bytesMax: 100 }, async (body) => response.end(body)),
  });
  const earlier: Omit<GrpcServer, 'requestBytes'> = new Proxy(server, {
    get(target, name: keyof GrpcServer) {
      if (name === 'requestBytes') throw new Error('0.1 has no requestBytes');
      return (target[name] as () => unknown).bind(target);
    },
  });
  addFlightService(earlier, {
    async *listActions() {
      yield { type: 'ping', description: '' };
    },
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  const client = connectFlight(`grpc://127.0.0.1:${port}`);
  try {
    const types: string[] = [];
    for await (const { type } of client.listActions()) types.push(type);
    expect(types).toEqual(['ping']);
    expect(await (await fetch(`http://127.0.0.1:${port}`, { method: 'POST', body: 'hello' })).text()).toBe('hello');
  } finally {
    await client.close();
    await server.close({ graceMs: 0 });
  }
});
