import { constants, createWriteStream, readFileSync } from 'node:fs';
import { chmod, copyFile, stat } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import type { FlightClients } from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import { type ObjectStore, ObjectStoreError, writeThenRename } from '@signaldb/object-store';
import { fetchHotFile } from '@signaldb/protocol';
import { noteBytesRead } from '../query/query-stages.ts';
import { fetchPositions } from './fetch-positions.ts';
import { fromWriter, WriterGoneError } from './from-writer.ts';
import type { StoredSource } from './table-file.ts';

const fetchTimeoutMs = 60_000;
const ownerMayWrite = 0o644;

/** The places that files are fetched from. */
export interface FileOrigins {
  readonly store: ObjectStore;
  readonly clients: Pick<FlightClients, 'get'>;
}

/** Puts a copy of a file at a local path, where it appears only when it is complete. Returns its size in bytes. */
export async function fetchFile(origins: FileOrigins, source: StoredSource, to: string): Promise<number> {
  if (source.kind === 'object' && source.vector) return fetchPositions(origins.store, source.uri, source.vector, to);
  const local = localPathOf(source);
  if (local !== undefined && (await copied(local, to))) return (await stat(to)).size;
  if (source.kind === 'object') {
    await origins.store.download(origins.store.keyOf(source.uri), to);
  } else {
    await writeThenRename(to, (partial) =>
      pipeline(Readable.from(hotFileChunks(origins, source)), createWriteStream(partial)),
    );
  }
  return (await stat(to)).size;
}

/** Whether an error means that a file doesn't exist, or is gone with its writer. A query then lists its tables again. */
export function isFileGone(error: unknown): boolean {
  if (error instanceof ObjectStoreError) return error.code === 'NOT_FOUND';
  return error instanceof WriterGoneError || (error instanceof GrpcError && error.code === Status.NOT_FOUND);
}

/** Reads all bytes of a small file. */
export async function readWhole(
  origins: FileOrigins,
  source: StoredSource,
  { isOptional = false } = {},
): Promise<Uint8Array> {
  const bytes = await wholeOf(origins, source, isOptional);
  noteBytesRead(bytes.length);
  return bytes;
}

async function wholeOf(origins: FileOrigins, source: StoredSource, isOptional: boolean): Promise<Uint8Array> {
  if (source.kind === 'object')
    return origins.store.get(origins.store.keyOf(source.uri), { version: source.stamp ?? '', isOptional });
  try {
    return readFileSync(source.path); // It is still in memory: see `localReader` in row-groups/file-reader.ts.
  } catch {
    const chunks: Uint8Array[] = [];
    for await (const chunk of hotFileChunks(origins, source)) chunks.push(chunk);
    return Buffer.concat(chunks);
  }
}

/** The path where a file may be on this machine. Undefined if its source is elsewhere. */
export function localPathOf(source: StoredSource): string | undefined {
  if (source.kind === 'hot') return source.path;
  if (source.vector) return undefined;
  if (source.uri.startsWith('/')) return source.uri;
  // Object URIs aren't percent-encoded, but a URL parser expects that. It would misread a `%` or `#` in a name.
  return source.uri.startsWith('file:///') ? fileURLToPath(encodedFileUrl(source.uri)) : undefined;
}

function encodedFileUrl(uri: string): string {
  return `file://${uri.slice('file://'.length).split('/').map(encodeURIComponent).join('/')}`;
}

/**
 * Copies a file. Returns false if it doesn't exist or can't be read. Some file systems share the blocks of both files
 * until one of them changes.
 */
async function copied(from: string, to: string): Promise<boolean> {
  try {
    await writeThenRename(to, async (partial) => {
      await copyFile(from, partial, constants.COPYFILE_FICLONE);
      await chmod(partial, ownerMayWrite); // The original may be read-only, and `LocalFiles` still changes the copy.
    });
    return true;
  } catch (error) {
    if (['ENOENT', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}

function hotFileChunks({ clients }: FileOrigins, source: StoredSource & { kind: 'hot' }): AsyncIterable<Uint8Array> {
  const { type, request } = fetchHotFile;
  const action = { type, body: request.encode({ name: source.name }) };
  return fromWriter(clients.get(source.location).doAction(action, { timeoutMs: fetchTimeoutMs }));
}
