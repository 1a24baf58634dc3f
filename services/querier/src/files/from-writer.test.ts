import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { createFlightClients } from '@signaldb/cluster';
import { exampleEntry } from '@signaldb/cluster/testing/fake-control-plane';
import { addFlightService } from '@signaldb/flight';
import { createGrpcServer, Status } from '@signaldb/grpc';
import type { ObjectStore } from '@signaldb/object-store';
import type { ClusterState } from '@signaldb/protocol';
import { isFileGone, readWhole } from './fetch-file.ts';
import { readBatches } from './read-batches.ts';

/** A writer that never answers. `onCall` is called when a call has reached it. */
async function startWriter() {
  const neverAnswer = () => {
    writer.onCall();
    return { [Symbol.asyncIterator]: () => ({ next: () => new Promise<never>(() => {}) }) };
  };
  const server = createGrpcServer();
  addFlightService(server, { doGet: neverAnswer, doAction: neverAnswer });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  const location = `grpc://127.0.0.1:${port}`;
  let publish = (_state: ClusterState) => {};
  const onChange = (listener: typeof publish) => {
    publish = listener;
    return () => {};
  };
  const clients = createFlightClients({ membership: { onChange } });
  publish({ revision: 1, services: [exampleEntry('writer', 'writer', { location })], logs: [] });
  const leave = () => publish({ revision: 2, services: [], logs: [] });
  return { server, clients, location, leave, onCall: leave };
}

let writer: Awaited<ReturnType<typeof startWriter>>;
beforeEach(async () => {
  writer = await startWriter();
});
afterEach(async () => {
  await writer.clients.close();
  await writer.server.close();
});

const batch = () => ({
  source: { kind: 'batch' as const, name: 'b', location: writer.location },
  rows: 1,
  bytes: 1,
  times: {},
  hasTraceFilter: false,
});

it('takes a batch as gone if its writer leaves the cluster while it is fetched', async () => {
  expect(await readBatches(writer.clients, [batch()], {}).catch(isFileGone)).toBe(true);
});

it('takes a hot file as gone if its writer leaves the cluster while it is fetched', async () => {
  const source = { kind: 'hot' as const, name: 'h', path: '/on/another/machine', location: writer.location };
  expect(await readWhole({ store: {} as ObjectStore, clients: writer.clients }, source).catch(isFileGone)).toBe(true);
});

it('takes a batch as gone if its writer has closed before the querier learns of it', async () => {
  await writer.server.close();
  expect(await readBatches(writer.clients, [batch()], {}).catch(isFileGone)).toBe(true);
});

it('lets a query that was cancelled stay cancelled', async () => {
  const abort = new AbortController();
  writer.onCall = () => abort.abort();
  const reading = readBatches(writer.clients, [batch()], { signal: abort.signal });
  await expect(reading).rejects.toMatchObject({ code: Status.CANCELLED });
});
