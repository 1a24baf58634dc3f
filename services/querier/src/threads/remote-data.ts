// How the engines of a query thread reach tables, files and writers.
import { createLocalStore, type ObjectStore } from '@signaldb/object-store';
import { Lru } from '@signaldb/runtime/lru';
import type { RecordBatch } from 'apache-arrow';
import { LRUCache } from 'lru-cache';
import type { FileOrigins } from '../files/fetch-file.ts';
import type { ReadBatchesOptions } from '../files/read-batches.ts';
import { fileId, type TableFile } from '../files/table-file.ts';
import type { TableLister } from '../row-groups/scan-tables.ts';
import type { IsGone } from '../tables/listed-files.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';
import { whileFilesVanish } from '../tables/vanishing-files.ts';
import type { Channel } from './channel.ts';
import { decodeBatch, decodeFile, type MainProcedures, type TableDefinition } from './messages.ts';

type Main = Pick<Channel<MainProcedures>, 'call'>;

const definitionsMax = 32;

export function remoteLister(main: Main): TableLister {
  const definitions = new LRUCache<number, TableDefinition>({ max: definitionsMax });
  return {
    use: (all, outcome, work) =>
      whileFilesVanish(async () => {
        outcome.restart();
        // Other queries may evict definitions during the call.
        const known = new Map(definitions);
        const requests = all.map(({ tenant, tables, times, timesOf, batches = false }) => {
          return { tenant, tables, times, batches, ...(timesOf && { timesOf }) };
        });
        const listing = await main.call('list', { requests, known: [...known.keys()] });
        for (const reason of listing.reasons) outcome.addReason(reason);
        const listed = listing.tables.map((sent) => {
          const tables = new Map<string, TableSnapshot>();
          for (const { version, definition = known.get(version)!, files, ...table } of sent) {
            definitions.set(version, definition);
            const decoded = files.map((file) => decodeFile(file, definition.metadata));
            tables.set(table.name, { ...table, ...definition, files: decoded });
          }
          return { tables };
        });
        return work(listed);
      }),
  };
}

/** Has only the functions with which engines read files. */
export function remoteOrigins(main: Main, storeDir: string | undefined): FileOrigins {
  const remoteStore: Pick<ObjectStore, 'keyOf' | 'get'> = {
    keyOf: (uri) => uri,
    get: async (uri, options) => (await main.call('getObject', { uri, range: options?.range })).buffers[0]!,
  };
  const writerAt = (location: string): Pick<ReturnType<FileOrigins['clients']['get']>, 'doAction'> => ({
    async *doAction(action, options) {
      yield* (await main.call('askWriter', { location, ...action, ...options })).buffers;
    },
  });
  const store = storeDir === undefined ? remoteStore : createLocalStore({ dir: storeDir });
  return { store, clients: { get: writerAt } } as FileOrigins;
}

/** Copies of the writers' recent batches. They are kept, because each copy takes the main thread's time. */
export class RemoteBatches {
  readonly #main: Main;
  readonly #batches: Lru<{ readonly batch: RecordBatch; readonly bytes: number }>;

  constructor(main: Main, bytesMax: number) {
    this.#main = main;
    this.#batches = new Lru(bytesMax, ({ bytes }) => bytes);
  }

  get bytes(): number {
    return this.#batches.weight;
  }

  /** Like `readBatches`. The missing batches are fetched in one call, which other queries may wait for too. */
  async fetch(files: readonly TableFile[], { columns, traceId }: ReadBatchesOptions) {
    const missing: TableFile[] = [];
    let fetched: ReturnType<MainProcedures['batches']> | undefined;
    const entries = files.map(async (file) => {
      const { batch } = await this.#batches.get(fileId(file.source) + JSON.stringify([columns, traceId]), async () => {
        const index = missing.push(file) - 1;
        fetched ??= Promise.resolve().then(() => this.#main.call('batches', { files: missing, columns, traceId }));
        const bytes = (await fetched).buffers[index]!;
        return { batch: decodeBatch(bytes), bytes: bytes.length };
      });
      return [file, batch] as const;
    });
    return new Map(await Promise.all(entries));
  }

  forget(isGone: IsGone): void {
    this.#batches.deleteWhere(isGone);
  }
}
