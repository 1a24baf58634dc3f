// The one way in which queries get side files. A side file only saves work: if it is missing, damaged or of an unknown
// version, the query reads the data file instead.

import { ObjectStoreError } from '@signaldb/object-store';
import { ParquetError } from '@signaldb/parquet';
import type { Cache } from '@signaldb/runtime/cache';
import type { OnFallback } from '@signaldb/runtime/fallbacks';
import type { SideFileKind } from '@signaldb/side-files';
import { traceFilterKind } from '@signaldb/side-files/trace-index';
import { sideFileOf, stampFileOf, stampText, wantedProperty } from '@signaldb/tables';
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

/** Reads the bytes from `start` to `end`. Returns fewer at the end of the file, and none if the file is missing. */
type ReadRange = (start: number, end: number) => Promise<Uint8Array>;

type OnDamaged = (error: unknown) => void;

interface Entry {
  /** Undefined if the side file can't be used. */
  readonly opened?: unknown;
  readonly bytes: number;
}

/** Compaction may add a side file later, so its absence is remembered only this long. */
const missingMsMax = 60_000;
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
   * @throws ObjectStoreError, or the writer's GrpcError
   */
  async get<T>({ source }: Pick<TableFile, 'source'>, kind: SideFileKind<T>): Promise<T | undefined> {
    if (source.kind === 'batch') return undefined;
    if (source.kind === 'object' && source.stamp !== undefined && !(await this.#isStamped(source))) return undefined;
    const { origins, caches } = this.#options;
    const key = sideFileOf(fileId(source), kind.name);
    return this.#cached(kind.name === traceFilterKind.name ? caches.traceFilters : caches.sideFiles, key, async () => {
      const bytes = await readWhole(origins, sideFileSource(source, kind.name));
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
    const { origins, caches } = this.#options;
    return this.#cached(caches.sideFiles, `${key} ${name}`, async () => {
      const uri = sideFileOf(source.uri, name);
      let isGone = false;
      const read: ReadRange = (start, end) =>
        readRange(origins, { ...source, uri }, start, end).catch((error) => {
          isGone = isFileGone(error);
          if (isGone || (error instanceof ObjectStoreError && error.code === 'INVALID_RANGE')) return new Uint8Array(0);
          throw error;
        });
      const onDamaged = (error: unknown) => void (isGone || this.#noteDamage(uri, error));
      const opened = await unlessDamaged(() => open(read, onDamaged), onDamaged);
      return { opened, bytes: opened?.bytes ?? 0 };
    });
  }

  /** Call this if a committed file lacks a side file that maintenance builds only on demand. */
  noteMissing({ projection }: Pick<TableFile, 'projection'>, wanted: WantedSideFile): void {
    if (projection && !(wantedProperty(wanted.name) in projection.metadata.properties))
      this.#options.onWanted?.(wanted);
  }

  #noteDamage(name: string, error: unknown): void {
    this.#options.onFallback?.('side_file_damaged', `${name}: ${(error as Error).message}`);
  }

  /** Whether the side files of another engine's file were built from its present content. */
  #isStamped(source: StoredSource & { readonly kind: 'object' }): Promise<true | undefined> {
    return this.#cached(this.#options.caches.sideFiles, stampFileOf(fileId(source)), async () => {
      // Without a version, because maintenance overwrites it.
      const { store } = this.#options.origins;
      const bytes = await store.get(store.keyOf(stampFileOf(source.uri)));
      return { opened: Buffer.from(bytes).toString() === stampText(source.stamp!) || undefined, bytes: 0 };
    });
  }

  async #cached<T>(cache: Cache, key: string, load: () => Promise<Entry>): Promise<T | undefined> {
    const { now = () => performance.now() } = this.#options;
    const read = async () => ({ ...(await load().catch(asMissing)), readMs: now() });
    const get = () => cache.load(key, read, ({ bytes }) => entryBytes + bytes);
    const { opened, readMs } = await get();
    if (opened !== undefined || now() - readMs <= missingMsMax) return opened as T | undefined;
    cache.delete(key);
    return (await get()).opened as T | undefined;
  }
}

function asMissing(error: unknown): Entry {
  if (!isFileGone(error)) throw error;
  return { bytes: 0 };
}

const unlessDamaged = <T>(open: () => Promise<T>, onDamaged: OnDamaged): Promise<T | undefined> =>
  open().catch((error) => (error instanceof ParquetError ? void onDamaged(error) : Promise.reject(error)));

async function readRange(
  { store }: FileOrigins,
  { uri, stamp }: StoredSource & { readonly kind: 'object' },
  start: number,
  end: number,
): Promise<Uint8Array> {
  const bytes = await store.get(store.keyOf(uri), {
    range: { offset: start, length: end - start },
    version: stamp ?? '',
    gapBytesMax,
  });
  noteBytesRead(bytes.length);
  return bytes;
}
