import { basename } from 'node:path';
import type { RowRange } from '@signaldb/columns';
import type { ObjectStore } from '@signaldb/object-store';
import type { ByteReader } from '@signaldb/parquet';
import { openDiskFile } from '@signaldb/parquet';
import { orAborted } from '@signaldb/runtime/async';
import type { SideFileKind } from '@signaldb/side-files';
import type { Needs } from '@signaldb/side-files/word-index';
import pMap from 'p-map';
import { type Caches, forgetFiles } from './caches.ts';
import { namingDamage } from './damaged-files.ts';
import {
  type ColumnChoice,
  type Extract,
  type ExtractPlan,
  extractBytes,
  objectReader,
  planExtract,
  wantedIn,
} from './extracts.ts';
import { type FileInfo, readFileInfo } from './file-info.ts';
import { findWords } from './find-words.ts';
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

/** The plans of a larger scan would evict all others. */
const cachedPlansMax = 2048;

const infoBytesOf = ({ columns }: FileInfo): number => 256 + 64 * columns.size;
const planBytesOf = ({ info, footer, groups }: ExtractPlan): number =>
  infoBytesOf(info) + footer.length + 192 * groups.length;

/** Gives queries access to files, footers and side files. */
export class FileAccess {
  readonly sideFiles: SideFiles;
  readonly #localFiles: LocalFiles;
  readonly #caches: Caches;
  readonly #store: ObjectStore;

  constructor(options: FileAccessOptions) {
    this.sideFiles = new SideFiles(options);
    this.#localFiles = options.localFiles;
    this.#caches = options.caches;
    this.#store = options.origins.store;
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

  /** Finds columns in a committed file, which is one of `files` in its scan. */
  async plan(file: TableFile, choice: ColumnChoice, files: number): Promise<Extract> {
    const original = objectReader(this.#store, file);
    const id = `${fileId(file.source)} ${file.projection?.revision ?? 'plain'} ${choice.id}`;
    const plan = () => namingDamage(file.source, planExtract(original, file, choice, id));
    const planned = files > cachedPlansMax ? plan() : this.#caches.footers.load(id, plan, planBytesOf);
    return { ...(await planned), file, original };
  }

  /** Evicts the cached data of matching files from memory and disk. Each key begins with the id of a file. */
  forget(isGone: (key: string) => boolean): void {
    forgetFiles(this.#caches, isGone);
    this.#localFiles.forget(isGone);
  }
}

const fetchesAtOnce = 8;
/** Fetches that have begun continue when their query is cancelled, so their size is limited too. */
const extractsAtOnce = { min: 2, max: 64, bytes: 256 << 20 };

interface FileUser {
  readonly tenant: string;
  readonly reader: FileReader;
  readonly signal: AbortSignal | undefined;
  /** See {@link LocalFiles.pinExtract}. */
  readonly isTransient?: boolean;
}

interface PartOptions extends Partial<Pick<FileUser, 'signal' | 'isTransient'>> {
  /** See {@link LocalFiles.reserve}. */
  readonly reservedBytes?: number;
}

/** The files that one query has pinned. */
export class OpenFiles {
  readonly #access: FileAccess;
  readonly #localFiles: LocalFiles;
  readonly #user: FileUser;
  readonly #pins = new Map<string | Extract, Promise<PinnedFile>>();
  readonly #marks: Promise<TakenColumn | undefined>[] = [];
  readonly #parts = new Set<OpenFiles>();
  #onClose: (() => void) | undefined;
  #closed = false;

  constructor(access: FileAccess, localFiles: LocalFiles, user: FileUser) {
    this.#access = access;
    this.#localFiles = localFiles;
    this.#user = user;
  }

  get space(): Pick<LocalFiles, 'usableBytes' | 'reservableBytes'> {
    return this.#localFiles;
  }

  /** Further files of the same query, which can be closed earlier. */
  part({ reservedBytes = 0, ...options }: PartOptions = {}): OpenFiles {
    this.#assertOpen();
    const part = new OpenFiles(this.#access, this.#localFiles, { ...this.#user, ...options });
    this.#localFiles.reserve(reservedBytes);
    part.#onClose = () => {
      if (this.#parts.delete(part)) this.#localFiles.reserve(-reservedBytes);
    };
    this.#parts.add(part);
    return part;
  }

  /** See {@link FileAccess.plan}. */
  async plan(file: TableFile, choice: ColumnChoice, files: number): Promise<Extract> {
    this.#assertOpen();
    return orAborted(this.#access.plan(file, choice, files), this.#user.signal);
  }

  /** Fetches extracts to this machine. Keeps the order. */
  extracts(extracts: readonly Extract[]): Promise<LocalFile[]> {
    const { tenant, isTransient = false } = this.#user;
    const { min, max, bytes } = extractsAtOnce;
    const largest = extracts.reduce((most, extract) => Math.max(most, extractBytes(extract)), 1);
    return pMap(
      extracts,
      async (extract) => {
        const { path } = await this.#keep(extract, () => this.#localFiles.pinExtract(tenant, extract, isTransient));
        return { file: extract.file, path: this.#nameOf(path), info: extract.info, wanted: wantedIn(extract) };
      },
      { concurrency: Math.min(max, Math.max(min, Math.floor(bytes / largest))) },
    );
  }

  #nameOf(path: string): string {
    return this.#user.reader === 'sandbox' ? basename(path) : path;
  }

  /** See {@link SideFiles.getOfIndex}. */
  readonly getOfIndex: SideFiles['getOfIndex'] = (...request) =>
    orAborted(this.#access.sideFiles.getOfIndex(...request), this.#user.signal);

  /** See {@link findWords}. */
  words(file: TableFile, needs: Needs): ReturnType<typeof findWords> {
    return orAborted(findWords(this.#access.sideFiles, file, needs), this.#user.signal);
  }

  /** See {@link SideFiles.get}. */
  sideFile<T>(file: TableFile, kind: SideFileKind<T>): Promise<T | undefined> {
    return orAborted(this.#access.sideFiles.get(file, kind), this.#user.signal);
  }

  /** Fetches whole files to this machine, several at a time, and reads their footers. Keeps the order. */
  async local(files: readonly TableFile[]): Promise<LocalFile[]> {
    return pMap(
      files,
      async (file) => {
        const { path } = await this.#pin(file);
        const info = await this.#access.info(storedSource(file), path);
        return { file, path: this.#nameOf(path), info };
      },
      { concurrency: fetchesAtOnce },
    );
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

  #pin(file: TableFile): Promise<PinnedFile> {
    const pin = () => this.#localFiles.pin(this.#user.tenant, storedSource(file), file.bytes, file.hasKeys);
    return this.#keep(fileId(file.source), pin);
  }

  /** The file stays pinned until `close`, also if the query was aborted while it was fetched. */
  async #keep(key: string | Extract, pin: () => Promise<PinnedFile>): Promise<PinnedFile> {
    this.#assertOpen();
    const pinned = this.#pins.get(key) ?? pin();
    this.#pins.set(key, pinned);
    return orAborted(pinned, this.#user.signal);
  }

  #assertOpen(): void {
    this.#user.signal?.throwIfAborted();
    if (this.#closed) throw new Error('the files of this query are closed');
  }

  /** Releases all files. May be called twice. */
  close(): void {
    this.#closed = true;
    for (const part of this.#parts) part.close();
    this.#onClose?.();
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
