// The one way in which queries get side files. A side file only saves work: if it is missing, damaged or of an unknown
// version, the query reads the data file instead.
import { ObjectStoreError } from '@signaldb/object-store';
import { ParquetError } from '@signaldb/parquet';
import type { Cache } from '@signaldb/runtime/cache';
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
  readonly now?: () => number;
}

/** Reads the bytes from `start` to `end`. Returns fewer at the end of the file, and none if the file is missing. */
type ReadRange = (start: number, end: number) => Promise<Uint8Array>;

interface Entry {
  /** Undefined if the side file can't be used. */
  readonly opened?: unknown;
  readonly bytes: number;
}

/** Compaction may add a side file later, so its absence is remembered only this long. */
const missingMsMax = 60_000;
const entryBytes = 512;

/** Fetches side files, and keeps the most recently used ones in memory. */
export class SideFiles {
  readonly #origins: FileOrigins;
  readonly #now: () => number;
  readonly #onWanted: SideFilesOptions['onWanted'];
  readonly #traceFilters: Cache;
  readonly #others: Cache;

  constructor(options: SideFilesOptions) {
    const { origins, caches, onWanted, now = () => performance.now() } = options;
    this.#onWanted = onWanted;
    this.#origins = origins;
    this.#now = now;
    this.#traceFilters = caches.traceFilters;
    this.#others = caches.sideFiles;
  }

  /**
   * Fetches and opens a whole side file. Undefined if there is none that can be used, as for a batch in memory.
   * @throws ObjectStoreError, or the writer's GrpcError
   */
  async get<T>({ source }: Pick<TableFile, 'source'>, kind: SideFileKind<T>): Promise<T | undefined> {
    if (source.kind === 'batch') return undefined;
    if (source.kind === 'object' && source.stamp !== undefined && !(await this.#isStamped(source))) return undefined;
    return this.#cached(
      kind.name === traceFilterKind.name ? this.#traceFilters : this.#others,
      sideFileOf(fileId(source), kind.name),
      async () => {
        const bytes = await readWhole(this.#origins, sideFileSource(source, kind.name));
        const opened = await kind.open(bytes);
        return { opened, bytes: kind.bytesOf?.(opened) ?? bytes.length };
      },
    );
  }

  /**
   * Like `get`, for a side file of a committed file whose parts are fetched when queries need them.
   * @param key identifies all that the result of `open` depends on, and begins with the data file's id
   */
  async getInParts<T extends { readonly bytes: number }>(
    { source }: Pick<TableFile, 'source'>,
    { name, key }: { readonly name: string; readonly key: string },
    open: (read: ReadRange) => Promise<T | undefined>,
  ): Promise<T | undefined> {
    if (source.kind !== 'object') return undefined;
    if (source.stamp !== undefined && !(await this.#isStamped(source))) return undefined;
    return this.#cached(this.#others, `${key} ${name}`, async () => {
      const opened = await open(rangeReader(this.#origins, sideFileOf(source.uri, name)));
      return { opened, bytes: opened?.bytes ?? 0 };
    });
  }

  /** Call this if a committed file lacks a side file that maintenance builds only on demand. */
  noteMissing({ projection }: Pick<TableFile, 'projection'>, wanted: WantedSideFile): void {
    if (projection && !(wantedProperty(wanted.name) in projection.metadata.properties)) this.#onWanted?.(wanted);
  }

  /** Whether the side files of another engine's file were built from its present content. */
  #isStamped(source: StoredSource & { readonly kind: 'object' }): Promise<true | undefined> {
    return this.#cached(this.#others, stampFileOf(fileId(source)), async () => {
      const bytes = await readWhole(this.#origins, { kind: 'object', uri: stampFileOf(source.uri) });
      return { opened: Buffer.from(bytes).toString() === stampText(source.stamp!) || undefined, bytes: 0 };
    });
  }

  async #cached<T>(cache: Cache, key: string, load: () => Promise<Entry>): Promise<T | undefined> {
    const read = async () => ({ ...(await load().catch(asMissing)), readMs: this.#now() });
    const get = () => cache.load(key, read, ({ bytes }) => entryBytes + bytes);
    const { opened, readMs } = await get();
    if (opened !== undefined || this.#now() - readMs <= missingMsMax) return opened as T | undefined;
    cache.delete(key);
    return (await get()).opened as T | undefined;
  }
}

function asMissing(error: unknown): Entry {
  if (!isFileGone(error) && !(error instanceof ParquetError)) throw error;
  return { bytes: 0 };
}

function rangeReader({ store }: FileOrigins, uri: string): ReadRange {
  return async (start, end) => {
    try {
      const bytes = await store.get(store.keyOf(uri), { range: { offset: start, length: end - start } });
      noteBytesRead(bytes.length);
      return bytes;
    } catch (error) {
      const isTooShort = error instanceof ObjectStoreError && error.code === 'INVALID_RANGE';
      if (isFileGone(error) || isTooShort) return new Uint8Array(0);
      throw error;
    }
  };
}
