// How the engines of a query thread reach tables, files and writers.
import { createLocalStore, type ObjectStore } from '@signaldb/object-store';
import { Cache } from '@signaldb/runtime/cache';
import type { Channel } from '@signaldb/runtime/threads';
import type { FileOrigins } from '../files/fetch-file.ts';
import type { FetchBatches } from '../files/read-batches.ts';
import { unrestricted } from '../files/table-file.ts';
import type { TableLister } from '../row-groups/scan-tables.ts';
import { readOnce } from '../tables/lazy-files.ts';
import { reading, storeError } from '../tables/restarts.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';
import { decodeBatch, decodeFile, type MainProcedures, type SentFile, type TableDefinition } from './messages.ts';

type Main = Pick<Channel<MainProcedures>, 'call'>;

const definitionsMax = 32;

export function remoteLister(main: Main): TableLister {
  const definitions = new Cache<readonly [number, TableDefinition], number>({ entriesMax: definitionsMax });
  return {
    use: (all, outcome, work) =>
      reading(async (storeFailure) => {
        outcome.restart();
        // Other queries may evict definitions during the call.
        const known = new Map(definitions.values());
        const requests = all.map(({ tenant, tables, times, timesOf, isLazy, batches = false }) => {
          return { tenant, tables, times, isLazy, batches, storeFailure, ...(timesOf && { timesOf }) };
        });
        const listing = await main.call('list', { requests, known: [...known.keys()] });
        for (const reason of listing.reasons) outcome.addReason(reason);
        const listed = listing.tables.map((sent) => {
          const tables = new Map<string, TableSnapshot>();
          for (const { id, version, definition = known.get(version)!, files, ...table } of sent) {
            definitions.set(version, [version, definition]);
            const decode = (some: readonly SentFile[]) => some.map((file) => decodeFile(file, definition.metadata));
            const manifests = table.manifests.map((manifest, index) =>
              readOnce(manifest, () => main.call('manifestFiles', { id, index }).then(decode)),
            );
            tables.set(table.name, { ...table, ...definition, manifests, files: decode(files) });
          }
          return { tables };
        });
        const lazyIds = listing.tables.flat().flatMap(({ id, manifests }) => (manifests.length > 0 ? id : []));
        return work(listed).finally(() => {
          if (lazyIds.length > 0) main.call('release', lazyIds).catch(() => {});
        });
      }).catch((error) => Promise.reject(storeError(error))),
  };
}

/** Has only the functions with which engines read files. */
export function remoteOrigins(main: Main, storeDir: string | undefined): FileOrigins {
  const remoteStore: Pick<ObjectStore, 'keyOf' | 'get'> = {
    keyOf: (uri) => uri,
    get: async (uri, { range, version, gapBytesMax, isOptional } = {}) =>
      (await main.call('getObject', { uri, range, version, gapBytesMax, isOptional })).buffers[0]!,
  };
  const writerAt = (location: string): Pick<ReturnType<FileOrigins['clients']['get']>, 'doAction'> => ({
    async *doAction(action, options) {
      yield* (await main.call('askWriter', { location, ...action, ...options })).buffers;
    },
  });
  const store = storeDir === undefined ? remoteStore : createLocalStore({ dir: storeDir });
  return { store, clients: { get: writerAt } } as FileOrigins;
}

/** Like `readBatches`. */
export function remoteBatches(main: Main): FetchBatches {
  return async (files, rows) => {
    // A policy can't be sent to another thread. `scanTables` applies it to the copy.
    const { buffers } = await main.call('batches', { files: files.map(unrestricted), ...rows });
    return new Map(files.map((file, i) => [file, decodeBatch(buffers[i]!)]));
  };
}
