// The one way in which queries get side files. A side file only saves work: if it is missing, unavailable, damaged or
// of an unknown version, the query reads the data file instead.

import type { TableMetadata } from '@signaldb/iceberg';
import { isStoreFailure, ObjectStoreError } from '@signaldb/object-store';
import { ParquetError } from '@signaldb/parquet';
import { nsPerMs } from '@signaldb/query-kit/time';
import type { Cache } from '@signaldb/runtime/cache';
import type { OnFallback } from '@signaldb/runtime/fallbacks';
import type { ReadRange, SideFileKind } from '@signaldb/side-files';
import { traceFilterKind } from '@signaldb/side-files/trace-index';
import { sideFileOf, stampFileOf, stampText, wantedProperty, wantedSinceMs } from '@signaldb/tables';
import { noteBytesRead } from '../query/query-stages.ts';
import type { Caches } from './caches.ts';
import { type FileOrigins, isFileGone, readWhole } from './fetch-file.ts';
import { fileId, type StoredSource, sideFileSource, type TableFile } from './table-file.ts';
import type { WantedSideFile } from './wanted-side-files.ts';

export interface SideFilesOptions {
  readonly origins: FileOrigins;
  readonly caches: Pick<Caches, 'traceFilters' | 'sideFiles'>;
  /** Tells maintenance that a query has missed a kind of side file. */
  readonly onWanted?: (wanted: WantedSideFile) => void;
  readonly onFallback?: OnFallback;
  readonly now?: () => number;
}

type OnDamaged = (error: unknown) => void;

interface Entry {
  /** Undefined if the side file can't be used. */
  readonly opened?: unknown;
  readonly bytes: number;
}

/** Says that the store has failed for a side file, when it was opened or for a later part. */
type OnUnavailable = (error: Error) => void;

/** Compaction may add a side file later, so its absence is remembered only this long. */
const missingMsMax = 60_000;
/** After a failure of the store, a side file is requested again this soon. */
const unavailableMsMax = 2000;
const entryBytes = 512;
/** Parts of a side file that are this close are fetched together. */
const gapBytesMax = 64 << 10;

/** Fetches side files, and keeps the most recently used ones in memory. */
export class SideFiles {
  readonly #options: SideFilesOptions;

  constructor(options: SideFilesOptions) {
    this.#options = options;
  }

  /**
   * Fetches and opens a whole side file. Undefined if there is none that can be used, as for a batch in memory.
   * @throws the writer's GrpcError
   */
  async get<T>({ source }: Pick<TableFile, 'source'>, kind: SideFileKind<T>): Promise<T | undefined> {
    if (source.kind === 'batch') return undefined;
    if (source.kind === 'object' && source.stamp !== undefined && !(await this.#isStamped(source))) return undefined;
    const { origins, caches } = this.#options;
    const key = sideFileOf(fileId(source), kind.name);
    return this.#cached(kind.name === traceFilterKind.name ? caches.traceFilters : caches.sideFiles, key, async () => {
      const bytes = await readWhole(origins, sideFileSource(source, kind.name), { isOptional: true });
      const opened = await unlessDamaged(
        async () => kind.open(bytes),
        (error) => this.#noteDamage(key, error),
      );
      return { opened, bytes: opened === undefined ? 0 : (kind.bytesOf?.(opened) ?? bytes.length) };
    });
  }

  /**
   * Like `get`, for a side file of a committed file whose parts are fetched when queries need them.
   * @param key identifies all that the result of `open` depends on, and begins with the data file's id
   * @param open calls `onDamaged` for a part that it can't decode, now or later
   */
  async getInParts<T extends { readonly bytes: number }>(
    { source }: Pick<TableFile, 'source'>,
    { name, key }: { readonly name: string; readonly key: string },
    open: (read: ReadRange, onDamaged: OnDamaged) => Promise<T | undefined>,
  ): Promise<T | undefined> {
    if (source.kind !== 'object') return undefined;
    if (source.stamp !== undefined && !(await this.#isStamped(source))) return undefined;
    return this.#cached(this.#options.caches.sideFiles, `${key} ${name}`, async (onUnavailable) => {
      const opened = await this.#openInParts({ ...source, uri: sideFileOf(source.uri, name) }, onUnavailable, open);
      return { opened, bytes: opened?.bytes ?? 0 };
    });
  }

  /**
   * Like `get`, for a part of an object of a table's day index.
   * @param part identifies the result of `open` within the object
   * @param isOptional false: it waits for a slow store like a data file, because doing without would take far longer
   */
  getOfIndex<T>(
    uri: string,
    part: string,
    open: (read: ReadRange, onDamaged: OnDamaged) => Promise<T>,
    bytesOf: (opened: T) => number,
    isOptional = true,
  ): Promise<T | undefined> {
    return this.#cached(this.#options.caches.traceFilters, `${uri} ${part}`, async (onUnavailable) => {
      const opened = await this.#openInParts({ kind: 'object', uri }, onUnavailable, open, isOptional);
      return { opened, bytes: opened === undefined ? 0 : bytesOf(opened) };
    });
  }

  /** Like `getOfIndex`, for a part that isn't worth a place in memory. It waits for a slow store. */
  readOfIndex<T>(uri: string, open: (read: ReadRange) => Promise<T>): Promise<T | undefined> {
    const onUnavailable: OnUnavailable = ({ message }) => this.#options.onFallback?.('side_file_unavailable', message);
    return this.#openInParts({ kind: 'object', uri }, onUnavailable, open, false);
  }

  #openInParts<T>(
    source: StoredSource & { readonly kind: 'object' },
    onUnavailable: OnUnavailable,
    open: (read: ReadRange, onDamaged: OnDamaged) => Promise<T>,
    isOptional = true,
  ): Promise<T | undefined> {
    const { read, onDamaged } = this.#readerOf(source, onUnavailable, isOptional);
    return unlessDamaged(() => open(read, onDamaged), onDamaged);
  }

  /** Cached results keep these functions, and so all variables of their scope. It must have nothing of a query. */
  #readerOf(
    source: StoredSource & { readonly kind: 'object' },
    onUnavailable: OnUnavailable,
    isOptional: boolean,
  ): { readonly read: ReadRange; readonly onDamaged: OnDamaged } {
    let isGone = false;
    const read: ReadRange = (start, end) =>
      readRange(this.#options.origins, source, start, end, isOptional).catch((error) => {
        if (isStoreFailure(error)) onUnavailable(error);
        isGone = isFileGone(error) || isStoreFailure(error);
        if (isGone || (error instanceof ObjectStoreError && error.code === 'INVALID_RANGE')) return new Uint8Array(0);
        throw error;
      });
    return { read, onDamaged: (error) => void (isGone || this.#noteDamage(source.uri, error)) };
  }

  /** As with `#readerOf`, the function outlives its query. */
  #expireSoon(expiry: { atMs: number }): OnUnavailable {
    return ({ message }) => {
      expiry.atMs = Math.min(expiry.atMs, this.#now() + unavailableMsMax);
      this.#options.onFallback?.('side_file_unavailable', message);
    };
  }

  #now(): number {
    return this.#options.now?.() ?? performance.now();
  }

  /** Call this if a committed file lacks a side file that maintenance builds only on demand. */
  noteMissing(
    {
      projection,
      times,
    }: Pick<TableFile, 'times'> & { readonly projection?: { readonly metadata: TableMetadata } | undefined },
    wanted: Omit<WantedSideFile, 'sinceMs'>,
  ): void {
    if (projection === undefined) return;
    const { properties } = projection.metadata;
    const isTurnedOff = (properties[wantedProperty(wanted.name)] ?? 'true') !== 'true';
    const sinceMs = Number((times.max ?? 0n) / nsPerMs);
    if (!isTurnedOff && sinceMs < wantedSinceMs(properties, wanted.name))
      this.#options.onWanted?.({ ...wanted, sinceMs });
  }

  /** Call this if a query can't use a summary, because it has left out a column. */
  noteLeftOut(cause: string): void {
    this.#options.onFallback?.('summary_lacks_column', cause);
  }

  #noteDamage(name: string, error: unknown): void {
    this.#options.onFallback?.('side_file_damaged', `${name}: ${(error as Error).message}`);
  }

  /** Whether the side files of another engine's file were built from its present content. */
  #isStamped(source: StoredSource & { readonly kind: 'object' }): Promise<true | undefined> {
    return this.#cached(this.#options.caches.sideFiles, stampFileOf(fileId(source)), async () => {
      // Without a version, because maintenance overwrites it.
      const { store } = this.#options.origins;
      const bytes = await store.get(store.keyOf(stampFileOf(source.uri)), { isOptional: true });
      return { opened: Buffer.from(bytes).toString() === stampText(source.stamp!) || undefined, bytes: 0 };
    });
  }

  async #cached<T>(
    cache: Cache,
    key: string,
    load: (onUnavailable: OnUnavailable) => Promise<Entry>,
  ): Promise<T | undefined> {
    const read = async () => {
      const expiry = { atMs: Infinity };
      const onUnavailable = this.#expireSoon(expiry);
      const entry = await load(onUnavailable).catch((error): Entry => {
        if (isStoreFailure(error)) onUnavailable(error);
        else if (!isFileGone(error)) throw error;
        return { bytes: 0 };
      });
      if (entry.opened === undefined) expiry.atMs = Math.min(expiry.atMs, this.#now() + missingMsMax);
      return { ...entry, expiry };
    };
    const get = () => cache.load(key, read, ({ bytes }) => entryBytes + bytes);
    const { opened, expiry } = await get();
    if (this.#now() <= expiry.atMs) return opened as T | undefined;
    cache.delete(key);
    return (await get()).opened as T | undefined;
  }
}

const unlessDamaged = <T>(open: () => Promise<T>, onDamaged: OnDamaged): Promise<T | undefined> =>
  open().catch((error) => (error instanceof ParquetError ? void onDamaged(error) : Promise.reject(error)));

async function readRange(
  { store }: FileOrigins,
  { uri, stamp }: StoredSource & { readonly kind: 'object' },
  start: number,
  end: number,
  isOptional: boolean,
): Promise<Uint8Array> {
  const bytes = await store.get(store.keyOf(uri), {
    range: { offset: start, length: end - start },
    version: stamp ?? '',
    gapBytesMax,
    isOptional,
  });
  noteBytesRead(bytes.length);
  return bytes;
}
