import { basename } from 'node:path';
import type { RowRange } from '@signaldb/columns';
import type { ByteReader } from '@signaldb/parquet';
import { orAborted } from '@signaldb/runtime/async';
import { openTraceFilter, type TraceFilter } from '@signaldb/side-files/trace-index';
import type { RecordBatch } from 'apache-arrow';
import pMap from 'p-map';
import { type FileOrigins, isFileGone, readWhole } from './fetch-file.ts';
import { withLocalFile } from './file-footer.ts';
import { type FileInfo, readFileInfo } from './file-info.ts';
import type { FileReader, LocalFiles, PinnedFile } from './local-files.ts';
import { Lru } from './lru.ts';
import { type ReadBatchesOptions, readBatches } from './read-batches.ts';
import type { KeptRows, TakenColumn } from './row-marks.ts';
import { type SideFileKind, SideFiles } from './side-files.ts';
import { fileId, type StoredSource, sideFileSource, storedSource, type TableFile } from './table-file.ts';

/** A file on this machine's disk, with the contents of its footer. */
export interface LocalFile {
  readonly file: TableFile;
  /**
   * The name for SQL. For users' SQL, it is relative to the tenant's folder, because EXPLAIN ANALYZE shows it.
   */
  readonly path: string;
  readonly info: FileInfo;
  /** Other rows may be left out. Rows are numbered from the start of the file. */
  readonly wanted?: readonly RowRange[] | undefined;
}

export interface FileAccessOptions {
  readonly origins: FileOrigins;
  readonly localFiles: LocalFiles;
  readonly traceFilterBytesMax: number;
  /** Memory for the side files of logs and metrics, in bytes. Default 64 MiB. */
  readonly sideFileBytesMax?: number;
  /** Memory for what SQL needs from footers, in bytes. */
  readonly infoBytesMax: number;
}

const infoBytesOf = ({ columns }: FileInfo): number => 256 + 64 * columns.size;
const filterEntryBytes = 18;

/** Gives queries access to files, footers and side files. */
export class FileAccess {
  readonly #origins: FileOrigins;
  readonly #localFiles: LocalFiles;
  readonly #infos: Lru<FileInfo>;
  readonly #filters: Lru<TraceFilter | undefined>;
  readonly #sideFiles: SideFiles;

  constructor({
    origins,
    localFiles,
    traceFilterBytesMax,
    sideFileBytesMax = 64 << 20,
    infoBytesMax,
  }: FileAccessOptions) {
    this.#sideFiles = new SideFiles(origins, sideFileBytesMax);
    this.#infos = new Lru(infoBytesMax, infoBytesOf);
    this.#origins = origins;
    this.#localFiles = localFiles;
    this.#filters = new Lru(traceFilterBytesMax, (filter) => 256 + (filter?.entries ?? 0) * filterEntryBytes);
  }

  /** Clients of the writers. */
  get clients(): FileOrigins['clients'] {
    return this.#origins.clients;
  }

  get infoBytes(): number {
    return this.#infos.weight;
  }

  /** Memory for the trace-id filters, in bytes. */
  get traceFilterBytes(): number {
    return this.#filters.weight;
  }

  /** Memory for the other side files, in bytes. */
  get sideFileBytes(): number {
    return this.#sideFiles.bytes;
  }

  /** See {@link SideFiles.get}. */
  sideFile<T>(source: StoredSource, kind: SideFileKind<T>): Promise<T | undefined> {
    return this.#sideFiles.get(source, kind);
  }

  /**
   * The files that one query of a tenant uses. Close this when the query has ended. After `signal` has aborted, no
   * further file is fetched.
   */
  open(tenant: string, reader: FileReader, signal?: AbortSignal): OpenFiles {
    return new OpenFiles(this, this.#localFiles, { tenant, reader, signal });
  }

  /**
   * The trace-id filter of a file. Undefined if another engine wrote the file, which then has none.
   * @throws ObjectStoreError, ParquetError
   */
  traceFilter(source: StoredSource): Promise<TraceFilter | undefined> {
    return this.#filters.get(fileId(source), async () => {
      try {
        return openTraceFilter(await readWhole(this.#origins, sideFileSource(source, 'traceFilter')));
      } catch (error) {
        if (isFileGone(error)) return undefined;
        throw error;
      }
    });
  }

  info(source: StoredSource, path: string): Promise<FileInfo> {
    return this.#infos.get(fileId(source), () => readFileInfo(path));
  }

  /** Drops what is kept of some files, in memory and on disk. The keys begin with the ids of files. */
  forget(isGone: (key: string) => boolean): void {
    this.#infos.deleteWhere(isGone);
    this.#filters.deleteWhere(isGone);
    this.#sideFiles.forget(isGone);
    this.#localFiles.forget(isGone);
  }
}

const fetchesAtOnce = 8;

interface FileUser {
  readonly tenant: string;
  readonly reader: FileReader;
  readonly signal: AbortSignal | undefined;
}

/** The files that one query has pinned. */
export class OpenFiles {
  readonly #access: FileAccess;
  readonly #localFiles: LocalFiles;
  readonly #user: FileUser;
  readonly #pins = new Map<string, Promise<PinnedFile>>();
  readonly #marks: Promise<TakenColumn | undefined>[] = [];
  #closed = false;

  constructor(access: FileAccess, localFiles: LocalFiles, user: FileUser) {
    this.#access = access;
    this.#localFiles = localFiles;
    this.#user = user;
  }

  traceFilter(file: TableFile): Promise<TraceFilter | undefined> {
    return orAborted(this.#access.traceFilter(storedSource(file)), this.#user.signal);
  }

  /** See {@link SideFiles.get}. A batch in memory has no side files. */
  async sideFile<T>({ source }: TableFile, kind: SideFileKind<T>): Promise<T | undefined> {
    return source.kind === 'batch' ? undefined : orAborted(this.#access.sideFile(source, kind), this.#user.signal);
  }

  /**
   * Reads rows in the writers' memory. In the single process, the buffers are the writer's own, and nobody changes
   * them. Rejects with NOT_FOUND if a batch is no longer in memory; `TableReader.use` then starts the query again.
   */
  readBatches(
    files: readonly TableFile[],
    options: ReadBatchesOptions = {},
  ): Promise<ReadonlyMap<TableFile, RecordBatch>> {
    return readBatches(this.#access.clients, files, options);
  }

  /** Fetches files to this machine, several at a time, and reads their footers. Keeps the order. */
  async local(files: readonly TableFile[]): Promise<LocalFile[]> {
    return pMap(
      files,
      async (file) => {
        const source = storedSource(file);
        const { path } = await this.#pin(source, file.bytes, file.hasKeys);
        const info = await this.#access.info(source, path);
        return { file, path: this.#user.reader === 'sandbox' ? basename(path) : path, info };
      },
      { concurrency: fetchesAtOnce },
    );
  }

  /** Whether this query has fetched a file, or is fetching it. */
  has(file: TableFile): boolean {
    return this.#pins.has(fileId(file.source));
  }

  /** Reads the local copy of a file without SQL. */
  async read<T>(file: TableFile, use: (copy: ByteReader) => Promise<T>): Promise<T> {
    const { path } = await this.#pin(storedSource(file), file.bytes, file.hasKeys);
    return withLocalFile(path, use);
  }

  /** Whether the rows of a file can be marked. */
  async canMark(file: TableFile): Promise<boolean> {
    return (await this.#pin(storedSource(file), file.bytes, file.hasKeys)).marks.exist();
  }

  /**
   * Marks the rows of a file that this query sees. Returns the name of the boolean column that has the marks in the local
   * copy. Undefined if it is impossible now.
   */
  async markRows(file: TableFile, rows: KeptRows): Promise<string | undefined> {
    const { marks } = await this.#pin(storedSource(file), file.bytes, file.hasKeys);
    this.#assertOpen();
    const taking = marks.take(rows);
    this.#marks.push(taking);
    return (await taking)?.name;
  }

  /** The local paths of the trace indexes, and the files that have none. */
  async traceIndexes(files: readonly TableFile[]): Promise<{ paths: string[]; without: TableFile[] }> {
    const found = await pMap(files, (file) => (file.hasTraceFilter ? this.#traceIndex(file) : undefined), {
      concurrency: fetchesAtOnce,
    });
    return {
      paths: found.filter((path) => path !== undefined),
      without: files.filter((_, i) => found[i] === undefined),
    };
  }

  async #traceIndex(file: TableFile): Promise<string | undefined> {
    try {
      return (await this.#pin(sideFileSource(storedSource(file), 'traceIndex'), 0)).path;
    } catch (error) {
      if (isFileGone(error)) return undefined;
      throw error;
    }
  }

  /** The file stays pinned until `close`, also if the query was aborted while it was fetched. */
  async #pin(source: StoredSource, bytes: number, hasMarks?: boolean): Promise<PinnedFile> {
    const { tenant, reader, signal } = this.#user;
    signal?.throwIfAborted();
    this.#assertOpen();
    const id = fileId(source);
    let pin = this.#pins.get(id);
    if (pin === undefined) {
      pin = this.#localFiles.pin(tenant, source, bytes, { reader, hasMarks });
      this.#pins.set(id, pin);
    }
    return orAborted(pin, signal);
  }

  #assertOpen(): void {
    if (this.#closed) throw new Error('the files of this query are closed');
  }

  /** Releases all files. May be called twice. */
  close(): void {
    this.#closed = true;
    const pins = [...this.#pins.values()];
    this.#pins.clear();
    // A copy that is being changed must not be replaced by a new one meanwhile.
    void Promise.all(this.#marks.splice(0)).then((marks) => {
      for (const taken of marks) taken?.release();
      for (const pin of pins) {
        pin.then(
          (file) => file.release(),
          () => {},
        );
      }
    });
  }
}
