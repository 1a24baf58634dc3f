import { ParquetError } from '@signaldb/parquet';
import { type FileOrigins, isFileGone, readWhole } from './fetch-file.ts';
import { Lru } from './lru.ts';
import { fileId, type StoredSource, sideFileSource } from './table-file.ts';

/** How a side file is read. */
export interface SideFileKind<T> {
  /** Its name in the table's definition. */
  readonly name: string;
  /** Throws ParquetError if the bytes are damaged or of an unknown version. */
  open(bytes: Uint8Array): T;
  /** The memory that an opened side file takes. */
  bytesOf(opened: T): number;
}

interface Entry {
  readonly opened?: unknown;
  readonly bytes: number;
  readonly readMs: number;
}

/** Compaction may add a side file later, so its absence is remembered only this long. */
const missingMsMax = 60_000;
const entryBytes = 512;

/** Fetches side files, and keeps the most recently used ones in memory. */
export class SideFiles {
  readonly #origins: FileOrigins;
  readonly #entries: Lru<Entry>;
  readonly #now: () => number;

  constructor(origins: FileOrigins, bytesMax: number, now = () => performance.now()) {
    this.#origins = origins;
    this.#entries = new Lru(bytesMax, ({ bytes }) => entryBytes + bytes);
    this.#now = now;
  }

  get bytes(): number {
    return this.#entries.weight;
  }

  /**
   * A side file of a data file. Undefined if it is missing or can't be understood; the caller then reads the data file.
   * @throws ObjectStoreError, or the writer's GrpcError
   */
  async get<T>(source: StoredSource, kind: SideFileKind<T>): Promise<T | undefined> {
    const side = sideFileSource(source, kind.name);
    const get = () => this.#entries.get(fileId(side), () => this.#read(side, kind));
    const entry = await get();
    const isStale = entry.opened === undefined && this.#now() - entry.readMs > missingMsMax;
    if (isStale) this.#entries.delete(fileId(side));
    return (isStale ? await get() : entry).opened as T | undefined;
  }

  forget(isGone: (key: string) => boolean): void {
    this.#entries.deleteWhere(isGone);
  }

  async #read<T>(side: StoredSource, kind: SideFileKind<T>): Promise<Entry> {
    try {
      const opened = kind.open(await readWhole(this.#origins, side));
      return { opened, bytes: kind.bytesOf(opened), readMs: this.#now() };
    } catch (error) {
      if (!isFileGone(error) && !(error instanceof ParquetError)) throw error;
      return { bytes: 0, readMs: this.#now() };
    }
  }
}
