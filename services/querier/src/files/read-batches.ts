import { hash } from 'node:crypto';
import type { FlightClients } from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import type { Selector } from '@signaldb/log-engine/selector';
import { recentBatches } from '@signaldb/protocol';
import type { RecordBatch } from 'apache-arrow';
import { fromWriter } from './from-writer.ts';
import type { BatchSource, TableFile } from './table-file.ts';

const fetchTimeoutMs = 60_000;

export interface ReadBatchesOptions {
  /** The top-level columns to read. Default: all. Columns without a value in any row of a batch are left out. */
  readonly columns?: readonly string[] | undefined;
  /** Only the spans of this trace. 32 hexadecimal digits in lower case. */
  readonly traceId?: string | undefined;
  /** Lines that don't match it may be left out. */
  readonly selector?: Selector | undefined;
  readonly signal?: AbortSignal | undefined;
}

export type FetchBatches = (
  files: readonly TableFile[],
  rows: Omit<ReadBatchesOptions, 'signal'>,
) => Promise<ReadonlyMap<TableFile, RecordBatch>>;

/** Tells the selected lines of a batch from all of them, in keys of caches. */
export const selectorKey = (selector: Selector | undefined): string =>
  selector ? ` of ${hash('sha256', JSON.stringify(selector), 'base64')}` : '';

/** Whether a file is a batch in the memory of another process. */
export const isRemoteBatch = ({ source }: TableFile): boolean =>
  source.kind === 'batch' && !source.location.startsWith('inproc:');

/**
 * Fetches those of the files that are batches from the memory of their writers, with one call to each writer. In the
 * single process, the buffers are the writer's own, and nobody changes them. Rejects if a batch is gone (`isFileGone`).
 */
export async function readBatches(
  clients: Pick<FlightClients, 'get'>,
  files: readonly TableFile[],
  { signal, ...rows }: ReadBatchesOptions,
): Promise<ReadonlyMap<TableFile, RecordBatch>> {
  const batches = new Map<TableFile, RecordBatch>();
  const inMemory = files.filter((file): file is TableFile & { source: BatchSource } => file.source.kind === 'batch');
  const byWriter = Map.groupBy(inMemory, ({ source }) => source.location);
  await Promise.all(
    [...byWriter].map(async ([location, wanted]) => {
      const byName = new Map(wanted.map((file) => [file.source.name, file]));
      const ticket = recentBatches.encode({ names: [...byName.keys()], ...rows });
      const options = { timeoutMs: fetchTimeoutMs, ...(signal && { signal }) };
      for await (const { batch, appMetadata } of fromWriter(clients.get(location).doGet(ticket, options), signal)) {
        const file = appMetadata && byName.get(Buffer.from(appMetadata).toString());
        if (file && batch) batches.set(file, batch);
      }
      const absent = wanted.find((file) => !batches.has(file));
      if (absent) throw new GrpcError(Status.INTERNAL, `${location} did not send batch ${absent.source.name}`);
    }),
  );
  return batches;
}
