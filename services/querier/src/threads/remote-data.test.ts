import { MessageChannel } from 'node:worker_threads';
import { afterEach, expect, it, jest } from '@jest/globals';
import { GrpcError, Status } from '@signaldb/grpc';
import { ObjectStoreError } from '@signaldb/object-store';
import { recentBatches } from '@signaldb/protocol';
import { Channel } from '@signaldb/runtime/threads';
import { tableFromArrays } from 'apache-arrow';
import { createCaches } from '../files/caches.ts';
import { isFileGone } from '../files/fetch-file.ts';
import type { TableFile } from '../files/table-file.ts';
import { RowGroups, type RowGroupsOptions } from '../row-groups/row-groups.ts';
import { queryErrors } from './errors.ts';
import { type MainDeps, mainProcedures } from './main-procedures.ts';
import type { MainProcedures } from './messages.ts';
import { remoteBatches, remoteOrigins } from './remote-data.ts';

let ports: MessageChannel;
afterEach(() => ports.port1.close());

function connect(origins: object): Channel<MainProcedures> {
  ports = new MessageChannel();
  new Channel(ports.port1, mainProcedures({ origins } as MainDeps), queryErrors);
  return new Channel(ports.port2, {}, queryErrors);
}

const batchesNamed = (...names: string[]) =>
  names.map((name) => ({ source: { kind: 'batch', name, location: 'grpc://writer' } }) as TableFile);

function fetcher(where: string, doGet: unknown): RowGroups['fetchBatches'] {
  const origins = { clients: { get: () => ({ doGet }) } };
  const ofThread = remoteBatches(connect(origins));
  const options = {
    origins,
    caches: createCaches({ part: () => 1e7 }),
    fetchBatches: where === 'thread' ? ofThread : undefined,
  };
  const groups = new RowGroups(options as unknown as RowGroupsOptions);
  return (files, rows) => groups.fetchBatches(files, rows);
}

it.each(['thread', 'querier'])(
  'a %s copies each batch once for the same columns, and leaves the writer its memory',
  async (where) => {
    const asked: string[] = [];
    const values = Float64Array.of(1, 2);
    async function* doGet(ticket: Uint8Array) {
      const { names } = recentBatches.parse(ticket);
      asked.push(names.join('+'));
      for (const name of names)
        yield { batch: tableFromArrays({ [name]: values }).batches[0], appMetadata: Buffer.from(name) };
    }
    const batches = fetcher(where, doGet);
    await batches(batchesNamed('a', 'b'), {});
    const found = await batches(batchesNamed('c', 'b'), {});
    await batches(batchesNamed('b'), { columns: ['b'] });
    expect([...found.values()].map((batch) => batch.get(1)!.toJSON())).toEqual([{ c: 2 }, { b: 2 }]);
    expect([asked, values.length]).toEqual([['a+b', 'c', 'b'], 2]);
  },
);

it.each([
  ['a writer that has stopped', new GrpcError(Status.UNAVAILABLE, 'closed'), true],
  ['a batch that is gone', new GrpcError(Status.NOT_FOUND, 'gone'), true],
  ['a fault', new TypeError('fault'), false],
])('tells a thread whether to list the tables again after %s', async (_, error, isGone) => {
  const doGet = () => ({ [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(error) }) });
  expect(await fetcher('thread', doGet)(batchesNamed('a'), {}).catch(isFileGone)).toBe(isGone);
});

it('fetches no batch for a query that was cancelled, so that no failure is left unhandled', async () => {
  const doGet = jest.fn();
  const fetching = fetcher('querier', doGet)(batchesNamed('a'), { signal: AbortSignal.abort('cancelled') });
  await expect(fetching).rejects.toBe('cancelled');
  expect(doGet).not.toHaveBeenCalled();
});

it('keeps the code of an error of the store', async () => {
  const store = { keyOf: String, get: () => Promise.reject(new ObjectStoreError('NOT_FOUND', 'no such key')) };
  expect(await remoteOrigins(connect({ store }), undefined).store.get('a').catch(isFileGone)).toBe(true);
});
