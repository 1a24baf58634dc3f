import { basename } from 'node:path';
import type { RowRange } from '@signaldb/columns';
import type { ByteReader } from '@signaldb/parquet';
import { openDiskFile } from '@signaldb/parquet';
import { orAborted } from '@signaldb/runtime/async';
import type { SideFileKind } from '@signaldb/side-files';
import pMap from 'p-map';
import { type Caches, forgetFiles } from './caches.ts';
import { type FileInfo, readFileInfo } from './file-info.ts';
import type { LocalFiles, PinnedFile } from './local-files.ts';
import type { KeptRows, TakenColumn } from './row-marks.ts';
import { SideFiles, type SideFilesOptions } from './side-files.ts';
import { fileId, type StoredSource, storedSource, type TableFile } from './table-file.ts';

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

/** Who reads a file: our own queries, or users' SQL. */
export type FileReader = 'engine' | 'sandbox';

export interface FileAccessOptions extends SideFilesOptions {
  readonly localFiles: LocalFiles;
  readonly caches: Caches;
}

const infoBytesOf = ({ columns }: FileInfo): number => 256 + 64 * columns.size;

/** Gives queries access to files, footers and side files. */
export class FileAccess {
  readonly sideFiles: SideFiles;
  readonly #localFiles: LocalFiles;
  readonly #caches: Caches;

  constructor(options: FileAccessOptions) {
    this.sideFiles = new SideFiles(options);
    this.#localFiles = options.localFiles;
    this.#caches = options.caches;
  }

  /**
   * The files that one query of a tenant uses. Close this when the query has ended. After `signal` has aborted, no
   * further file is fetched.
   */
  open(tenant: string, reader: FileReader, signal?: AbortSignal): OpenFiles {
    return new OpenFiles(this, this.#localFiles, { tenant, reader, signal });
  }

  info(source: StoredSource, path: string): Promise<FileInfo> {
    return this.#caches.footers.load(`${fileId(source)} for SQL`, () => readFileInfo(path), infoBytesOf);
  }

  /** Drops what is kept of some files, in memory and on disk. The keys begin with the ids of files. */
  forget(isGone: (key: string) => boolean): void {
    forgetFiles(this.#caches, isGone);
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

  /** See {@link SideFiles.get}. */
  sideFile<T>(file: TableFile, kind: SideFileKind<T>): Promise<T | undefined> {
    return orAborted(this.#access.sideFiles.get(file, kind), this.#user.signal);
  }

  /** Fetches files to this machine, several at a time, and reads their footers. Keeps the order. */
  async local(files: readonly TableFile[]): Promise<LocalFile[]> {
    return pMap(
      files,
      async (file) => {
        const { path } = await this.#pin(file);
        const info = await this.#access.info(storedSource(file), path);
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
    const { path } = await this.#pin(file);
    await using copy = await openDiskFile(path);
    return await use(copy);
  }

  /** Whether the rows of a file can be marked. */
  async canMark(file: TableFile): Promise<boolean> {
    return (await this.#pin(file)).marks.exist();
  }

  /**
   * Marks the rows of a file that this query sees. Returns the name of the boolean column that has the marks in the local
   * copy. Undefined if it is impossible now.
   */
  async markRows(file: TableFile, rows: KeptRows): Promise<string | undefined> {
    const { marks } = await this.#pin(file);
    this.#assertOpen();
    const taking = marks.take(rows);
    this.#marks.push(taking);
    return (await taking)?.name;
  }

  /** The file stays pinned until `close`, also if the query was aborted while it was fetched. */
  async #pin(file: TableFile): Promise<PinnedFile> {
    const { tenant, signal } = this.#user;
    signal?.throwIfAborted();
    this.#assertOpen();
    const id = fileId(file.source);
    let pin = this.#pins.get(id);
    if (pin === undefined) {
      pin = this.#localFiles.pin(tenant, storedSource(file), file.bytes, file.hasKeys);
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
