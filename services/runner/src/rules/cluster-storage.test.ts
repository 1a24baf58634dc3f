import { once } from 'node:events';
import { afterEach, describe, expect, it } from '@jest/globals';
import { ClusterKey, joinAsService } from '@signaldb/cluster';
import { createFakeControlPlane, exampleEntry } from '@signaldb/cluster/testing/fake-control-plane';
import { addFlightService, type FlightMessage } from '@signaldb/flight';
import { createGrpcServer } from '@signaldb/grpc';
import { queryOutcome, type ServiceEntry, type Ticket } from '@signaldb/protocol';
import { UnavailableError } from '@signaldb/rules';
import { ClusterStorage, type StorageOptions } from './cluster-storage.ts';

const closers: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

/** A querier that holds back its responses until `resume` is called. */
async function startQuerier(id: string) {
  const [asked, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  async function* answer(signal: AbortSignal): AsyncGenerator<FlightMessage> {
    asked.resolve();
    await Promise.race([resumed.promise, once(signal, 'abort')]);
    const metrics = { inspectedBytes: 0, inspectedFiles: 0, inspectedSpans: 0, inspectedTraces: 0 };
    yield { appMetadata: queryOutcome.encode({ status: 'COMPLETE', reasons: [], metrics }) };
  }
  const server = createGrpcServer({});
  addFlightService(server, {
    doGet: (_, { signal }) => answer(signal),
    async *doExchange(_, { signal }) {
      yield { appMetadata: Uint8Array.of(1) };
      yield* answer(signal);
    },
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  closers.push(() => server.close());
  const entry = exampleEntry(id, 'querier', { location: `grpc://127.0.0.1:${port}` });
  return { entry, asked: asked.promise, resume: resumed.resolve };
}

/** Sends a query to the only querier, which doesn't respond yet. */
async function startQuery(more: object) {
  const querier = await startQuerier('first');
  const controlPlane = createFakeControlPlane(60_000);
  const logger = { info() {}, warn() {} };
  const runner = joinAsService({ controlPlane, logger, info: { role: 'runner', type: 'sink' } });
  closers.push(runner.close);
  let revision = 1;
  const list = (...services: ServiceEntry[]) =>
    new Promise<void>((resolve) => {
      runner.membership.onChange((state) => state.revision === revision && resolve());
      controlPlane.publish({ revision: ++revision, services, logs: [] });
    });
  await list(querier.entry);
  const access = { clusterKey: new ClusterKey('k'.repeat(32)), teams: () => [] };
  const storage = new ClusterStorage({
    host: { ...runner, access } as unknown as StorageOptions['host'],
    config: { queryTimeoutMs: 20_000, seriesMax: 10 },
    tenant: 'default',
    retryUntilMs: 0,
    signal: new AbortController().signal,
  });
  const ticket = { kind: 'promql', tenant: 'default', q: 'up', startMs: 0, endMs: 0, ...more } as Ticket;
  const result = storage.run(ticket, {}).catch((error) => error);
  await querier.asked;
  return { querier, list, result };
}

describe.each([
  ['in a call of its own', {}],
  ['in a stream', { view: 'view' }],
])('a query %s', (_, more) => {
  it("moves to another querier when its querier's lease expires", async () => {
    const other = await startQuerier('other');
    other.resume();
    const { querier, list, result } = await startQuery(more);
    await list({ ...querier.entry, healthy: false }, other.entry);
    expect(await result).toEqual([]);
  });

  it('stays with that querier while there is no other', async () => {
    const { querier, list, result } = await startQuery(more);
    await list({ ...querier.entry, healthy: false });
    querier.resume();
    expect(await result).toEqual([]);
  });

  it('can be repeated later if the only querier leaves', async () => {
    const { list, result } = await startQuery(more);
    await list();
    expect(await result).toBeInstanceOf(UnavailableError);
  });
});
