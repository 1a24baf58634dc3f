// Reads ranges of a table's file, wherever it is: in the object store, or on the disk of a writer.
import { basename } from 'node:path';
import { coalescingReader } from '@signaldb/columns';
import { GrpcError, Status } from '@signaldb/grpc';
import type { ByteReader } from '@signaldb/parquet';
import { blockingReader } from '@signaldb/parquet/thread';
import { type FileOrigins, localPathOf, readWhole } from '../files/fetch-file.ts';
import type { StoredSource, TableFile } from '../files/table-file.ts';
import { noteBytesRead } from '../query/query-stages.ts';

/** If fewer bytes than this lie between two parts of a remote object, one request fetches both. */
const gapBytesMax = 128 << 10;

/** Whether a file is in a remote store, and so small that the request for its footer fetches all of it. */
export const isFetchedWhole = ({ source, bytes }: TableFile): boolean =>
  bytes <= 64 << 10 && source.kind === 'object' && localPathOf(source) === undefined;

type FileReader = ByteReader & { readonly bytesInMemory?: number };

/** `bytesInMemory` is set if the whole file was fetched. */
export async function fileReader(origins: FileOrigins, file: TableFile, source: StoredSource): Promise<FileReader> {
  if (source.kind === 'hot') {
    const local = localReader(source.path, file.bytes);
    // The path that a writer on another machine names doesn't exist here.
    return (await canRead(local)) ? local : memoryReader(await readWhole(origins, source));
  }
  const { store } = origins;
  const read = (start: number, end: number) => {
    noteBytesRead(end - start);
    const range = { offset: start, length: end - start };
    return store.get(store.keyOf(source.uri), { range, version: source.stamp ?? '', gapBytesMax });
  };
  if (isFetchedWhole(file)) return memoryReader(await read(0, file.bytes));
  return coalescingReader({ size: file.bytes, read }, gapOf(source));
}

const memoryReader = (whole: Uint8Array): FileReader => ({
  size: whole.length,
  // Copied, so that columns in the cache don't keep the whole file in memory.
  read: async (start, end) => new Uint8Array(whole.subarray(start, end)),
  bytesInMemory: whole.length,
});

/**
 * The greatest distance between two ranges of a file that are read together. Gaps in remote files are left to
 * `RangeReader`, which knows what is cached.
 */
export const gapOf = (source: StoredSource): number => (localPathOf(source) === undefined ? 0 : 64 << 10);

async function canRead({ read }: ByteReader): Promise<boolean> {
  try {
    await read(0, 1);
    return true;
  } catch (error) {
    if (error instanceof GrpcError && error.code === Status.NOT_FOUND) return false;
    throw error;
  }
}

/**
 * Reads ranges of a writer's file on this machine. It was written a moment ago, so its bytes are still in memory, and the
 * event loop waits only for microseconds. Reading them in a thread would take several turns of the event loop, each of
 * which can take tens of milliseconds during ingest.
 */
function localReader(path: string, size: number): ByteReader {
  const file = blockingReader(path, size);
  const read = (start: number, end: number) =>
    file.read(start, end).then(
      (bytes) => {
        noteBytesRead(bytes.length);
        return bytes;
      },
      (cause: NodeJS.ErrnoException) => {
        if (cause.code !== 'ENOENT') throw cause;
        throw new GrpcError(Status.NOT_FOUND, `the file ${basename(path)} was deleted`, undefined, { cause });
      },
    );
  return { size, read };
}
