import { ObjectStoreError } from '@signaldb/object-store';
import { Cache } from '@signaldb/runtime/cache';
import type { OnFallback } from '@signaldb/runtime/fallbacks';
import { transferable } from '@signaldb/runtime/threads';
import type { AnswersDeps } from '../create-answers.ts';
import { readBatches } from '../files/read-batches.ts';
import { Outcome } from '../query/outcome.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';
import { decodeFile, encodeBatch, encodeFile, type MainProcedures, type SentTable } from './messages.ts';

export type MainDeps = Pick<AnswersDeps, 'reader' | 'origins' | 'deletedRows'> &
  Pick<MainProcedures, 'wantSideFile'> & { readonly onFallback: OnFallback };

/** A thread that crashes doesn't release its tables. */
const lazyTablesLimits = { entriesMax: 4096, ageMsMax: 3_600_000 };

/** What the main thread does for query threads. */
export function mainProcedures({ reader, origins, deletedRows, wantSideFile, onFallback }: MainDeps): MainProcedures {
  const { store, clients } = origins;
  const lazyTables = new Cache<TableSnapshot['manifests'], number>(lazyTablesLimits);
  let lastId = 0;
  function send(table: TableSnapshot, known: readonly number[]): SentTable {
    const id = ++lastId;
    if (table.manifests.length > 0) lazyTables.set(id, table.manifests);
    return { ...encodeTable(table, known), id };
  }
  return {
    wantSideFile,
    fallback: (report) => onFallback(...report),
    list({ requests, known }) {
      const outcome = new Outcome();
      return reader.use(requests, outcome, async (listed) => ({
        tables: listed.map(({ tables }) => [...tables.values()].map((table) => send(table, known))),
        reasons: outcome.reasons,
      }));
    },
    async manifestFiles({ id, index }) {
      const manifest = lazyTables.get(id)?.[index];
      if (!manifest) throw new ObjectStoreError('NOT_FOUND', 'the listing of the table has expired');
      return (await manifest.files()).map(encodeFile);
    },
    release(ids) {
      for (const id of ids) lazyTables.delete(id);
    },
    async batches({ files, ...options }) {
      const batches = await readBatches(clients, files, options);
      return { buffers: files.map((file) => encodeBatch(batches.get(file)!)) };
    },
    deletedRows: ({ tenant, file, metadata }) => deletedRows(tenant, decodeFile(file, metadata)),
    async getObject({ uri, ...options }) {
      const bytes = await store.get(store.keyOf(uri), options);
      return { buffers: [bytes.length === bytes.buffer.byteLength ? bytes : transferable([bytes])] };
    },
    async askWriter({ location, type, body, ...options }) {
      const buffers: Uint8Array[] = [];
      for await (const bytes of clients.get(location).doAction({ type, body }, options))
        buffers.push(transferable([bytes]));
      return { buffers };
    },
  };
}

/** By the table's metadata, or by its columns if the catalog doesn't have it yet. */
const versions = new WeakMap<object, number>();
let lastVersion = 0;

function encodeTable(
  { columns, metadata, files, ...table }: TableSnapshot,
  known: readonly number[],
): Omit<SentTable, 'id'> {
  const version = versions.get(metadata ?? columns) ?? ++lastVersion;
  versions.set(metadata ?? columns, version);
  const withoutHistory = metadata && { ...metadata, snapshots: [], 'snapshot-log': [], 'metadata-log': [] };
  const definition = known.includes(version) ? undefined : { columns, metadata: withoutHistory };
  const manifests = table.manifests.map(({ files: _, ...manifest }) => manifest);
  return { ...table, manifests, files: files.map(encodeFile), version, definition };
}
