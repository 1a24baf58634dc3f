// What the main thread and a query thread offer each other. The main thread keeps all connections and the read barrier.

import { decodeIpcStream, encodeIpcStream } from '@signaldb/flight/codec';
import { FileProjection, type NewDataFile, type TableMetadata } from '@signaldb/iceberg';
import type { GetOptions } from '@signaldb/object-store';
import type { QueryOutcome } from '@signaldb/protocol';
import type { MemoryPart } from '@signaldb/runtime';
import type { CacheUsage } from '@signaldb/runtime/cache';
import type { OnFallback } from '@signaldb/runtime/fallbacks';
import { transferable } from '@signaldb/runtime/threads';
import type { RecordBatch } from 'apache-arrow';
import type { QuerierConfig } from '../config.ts';
import type { ReadBatchesOptions } from '../files/read-batches.ts';
import type { TableFile } from '../files/table-file.ts';
import type { WantedSideFile } from '../files/wanted-side-files.ts';
import type { AnsweredTicket } from '../query/answers.ts';
import type { TableManifest } from '../tables/lazy-files.ts';
import type { ReadRequest } from '../tables/table-reader.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';

export type BytesByPart = Readonly<Partial<Record<MemoryPart, number>>>;

export interface ThreadUsage {
  readonly parts: BytesByPart;
  readonly caches: readonly CacheUsage[];
}

/** The `workerData` of a query thread. */
export interface ThreadOptions {
  readonly config: QuerierConfig;
  /** The thread's shares of the memory budget. */
  readonly parts: BytesByPart;
  /** If the object store is a local directory, the thread reads it without the main thread. */
  readonly storeDir: string | undefined;
}

interface Buffers {
  readonly buffers: readonly Uint8Array[];
}

export interface ThreadProcedures {
  /** Each buffer is one batch. */
  answer(ticket: AnsweredTicket, signal: AbortSignal): Promise<Buffers & { readonly outcome: QueryOutcome }>;
  usage(request: undefined): ThreadUsage;
  /** Removes about this many bytes from the caches, and collects garbage. */
  shrink(bytes: number): void;
  /** Drops what is cached of the files with these ids. */
  forget(ids: readonly string[]): void;
}

export interface MainProcedures {
  /** @param request.known the versions of table definitions that the thread has */
  list(request: { readonly requests: readonly ReadRequest[]; readonly known: readonly number[] }): Promise<Listing>;
  /** The files of a manifest, by the `id` of its table and its position there. */
  manifestFiles(request: { readonly id: number; readonly index: number }): Promise<readonly SentFile[]>;
  /** The query with these tables has ended. */
  release(ids: readonly number[]): void;
  /** Each buffer is the batch of one file. */
  batches(request: { readonly files: readonly TableFile[] } & Omit<ReadBatchesOptions, 'signal'>): Promise<Buffers>;
  deletedRows(request: { tenant: string; file: SentFile; metadata: TableMetadata | undefined }): Promise<Uint32Array>;
  wantSideFile(request: WantedSideFile): void;
  fallback(report: Parameters<OnFallback>): void;
  getObject(
    request: { uri: string } & Pick<GetOptions, 'range' | 'version' | 'gapBytesMax' | 'isOptional'>,
  ): Promise<Buffers>;
  askWriter(request: { location: string; type: string; body: Uint8Array; timeoutMs?: number }): Promise<Buffers>;
}

export interface Listing {
  /** For each request, its tables. */
  readonly tables: readonly (readonly SentTable[])[];
  /** Why rows may be missing. */
  readonly reasons: readonly string[];
}

/** The large part of a snapshot that changes only with a commit. */
export type TableDefinition = Pick<TableSnapshot, 'columns' | 'metadata'>;

export interface SentTable extends Omit<TableSnapshot, keyof TableDefinition | 'files' | 'manifests'> {
  /** Differs for each query. */
  readonly id: number;
  readonly manifests: readonly Omit<TableManifest, 'files'>[];
  readonly files: readonly SentFile[];
  readonly version: number;
  /** Absent if the thread has this version. */
  readonly definition: TableDefinition | undefined;
}

export type SentFile = Omit<TableFile, 'projection'> & { readonly projection: NewDataFile | undefined };

export const encodeFile = (file: TableFile): SentFile => ({ ...file, projection: file.projection?.essentials });

export const decodeFile = ({ projection, ...file }: SentFile, metadata: TableMetadata | undefined): TableFile =>
  projection ? { ...file, projection: new FileProjection(metadata!, projection) } : file;

export const encodeBatch = (batch: RecordBatch): Uint8Array =>
  transferable(encodeIpcStream({ schema: batch.schema, batches: [batch] }));

export const decodeBatch = (bytes: Uint8Array): RecordBatch => decodeIpcStream(bytes).batches[0]!;
