import { randomUUID } from 'node:crypto';
import { getHeapStatistics } from 'node:v8';
import type { TableMetadata } from '@signaldb/iceberg';
import {
  badRequest,
  CatalogError,
  createTurns,
  metadataText,
  parseTableMetadata,
  serializeTableMetadata,
} from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { isNotFound } from '@signaldb/object-store';
import { Cache } from '@signaldb/runtime/cache';
import { messageOf, storeFailure } from './store-failure.ts';

/** Reads and writes the metadata files of tables or views. */
export interface MetadataFiles<T = TableMetadata> {
  /** @throws NoSuchTableException if there is no such file, BadRequestException if it doesn't contain valid metadata */
  read(location: string): Promise<T>;
  /** Writes a new version after `previous` and returns its location. */
  write(metadata: T, previous: string | undefined): Promise<string>;
  /** Deletes files as far as possible. Failures are ignored. */
  discard(locations: readonly string[]): Promise<void>;
}

/**
 * The default size limit of a metadata file. It is part of each answer about its table, and reading it takes about four times
 * its size of the heap. Only a table whose snapshots never expired has such a file: a thousand columns and a hundred
 * snapshots need less than 1 MiB.
 */
const fileBytesMax = Math.min(64 << 20, Math.floor(getHeapStatistics().heap_size_limit / 6));
/** Larger files are read one by one. */
const smallBytesMax = 1 << 20;
const readInTurn = createTurns('large metadata files are read', { atOnce: 1, waitingMax: 64 });

export interface MetadataFilesOptions {
  /** The size limit of a file. Default: a sixth of the heap, and 64 MiB at most. */
  readonly metadataBytesMax?: number;
  /** Called with the location of a file before it is written. If nothing refers to it later, the commit has failed. */
  readonly beforeWrite?: ((location: string) => Promise<void>) | undefined;
}

/** How metadata are stored in files. */
export interface MetadataFormat<T> {
  readonly parse: (text: string) => T;
  readonly serialize: (metadata: T) => string;
  /** The end of the files' names. */
  readonly end: string;
}

const tableFormat: MetadataFormat<TableMetadata> = {
  parse: parseTableMetadata,
  serialize: serializeTableMetadata,
  end: '.metadata.json',
};

export const createMetadataFiles = (store: ObjectStore, options: MetadataFilesOptions = {}): MetadataFiles =>
  createFilesOf(tableFormat, store, options);

/** The same for any kind of metadata. */
export function createFilesOf<T extends { readonly location: string }>(
  format: MetadataFormat<T>,
  store: ObjectStore,
  { metadataBytesMax = fileBytesMax, beforeWrite }: MetadataFilesOptions,
): MetadataFiles<T> {
  const cache = new Cache<T>({ name: 'table-metadata', bytesMax: 64 << 20 });
  const load = async (location: string): Promise<T> => {
    // Another call may have read it while this one waited.
    const known = cache.get(location);
    if (known) return known;
    const { metadata, bytes } = parse(format, location, await readBytes(store, location), metadataBytesMax);
    return cache.set(location, metadata, bytes);
  };
  return {
    async read(location) {
      if (cache.has(location) || (await sizeOf(store, location, metadataBytesMax)) <= smallBytesMax)
        return load(location);
      return readInTurn(() => load(location));
    },
    async write(metadata, previous) {
      const location = `${metadata.location}/metadata/${nextName(previous)}${format.end}`;
      const bytes = Buffer.from(format.serialize(metadata));
      checkSize(location, bytes.length, metadataBytesMax);
      try {
        await beforeWrite?.(location);
        await store.put(store.keyOf(location), bytes);
      } catch (cause) {
        throw storeFailure(location, cause);
      }
      cache.set(location, metadata, bytes.length);
      if (previous !== undefined) cache.delete(previous);
      return location;
    },
    async discard(locations) {
      for (const location of locations) cache.delete(location);
      await store.delete(locations.map((location) => store.keyOf(location))).catch(() => undefined);
    },
  };
}

/** Returns the metadata and the size of their text. */
function parse<T>(format: MetadataFormat<T>, location: string, file: Uint8Array, bytesMax: number) {
  try {
    const text = metadataText(file, bytesMax);
    return { metadata: format.parse(text), bytes: text.length };
  } catch (cause) {
    throw new CatalogError('BadRequestException', `The metadata file ${location} is unreadable: ${messageOf(cause)}`, {
      cause,
    });
  }
}

const readBytes = (store: ObjectStore, location: string): Promise<Uint8Array> =>
  store.get(store.keyOf(location)).catch((cause) => {
    throw unreadable(location, cause);
  });

/** Throws BadRequestException if the file is too large to be read. */
async function sizeOf(store: ObjectStore, location: string, bytesMax: number): Promise<number> {
  const { size } = await store.stat(store.keyOf(location)).catch((cause) => {
    throw unreadable(location, cause);
  });
  checkSize(location, size, bytesMax);
  return size;
}

function checkSize(location: string, bytes: number, bytesMax: number): void {
  if (bytes <= bytesMax) return;
  throw badRequest(
    `The metadata file ${location} is too large, with ${bytes} bytes of at most ${bytesMax}. Expire snapshots: with "signaldb maintain", or with the engine that wrote the file if the table isn't in this catalog yet. Old schemas, properties and comments count too`,
  );
}

function unreadable(location: string, cause: unknown): CatalogError {
  if (!isNotFound(cause)) return storeFailure(location, cause);
  return new CatalogError('NoSuchTableException', `The metadata file is missing: ${location}`, { cause });
}

/** `<n>-<uuid>`, where n is one higher than before. */
function nextName(previous: string | undefined): string {
  const version = /^(\d+)-/.exec(previous?.slice(previous.lastIndexOf('/') + 1) ?? '')?.[1];
  const next = version === undefined ? 0 : Number(version) + 1;
  return `${String(next).padStart(5, '0')}-${randomUUID()}`;
}
