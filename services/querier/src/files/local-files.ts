import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { chmod, mkdir, open, rm, stat, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { GrpcError, Status } from '@signaldb/grpc';
import { ObjectStoreError } from '@signaldb/object-store';
import type { DiskSpace } from '@signaldb/runtime';
import { retry } from '@signaldb/runtime/async';
import { namingDamage } from './damaged-files.ts';
import { type Extract, extractBytes } from './extracts.ts';
import { fetchExtract } from './fetch-extract.ts';
import { type FileOrigins, fetchFile } from './fetch-file.ts';
import { addMarkColumns, RowMarks } from './row-marks.ts';
import { fileId, type StoredSource } from './table-file.ts';

/** A file that stays where it is until `release` is called. */
export interface PinnedFile {
  readonly path: string;
  readonly marks: RowMarks;
  /** May be called twice. */
  release(): void;
}

export interface LocalFilesOptions {
  readonly dir: string;
  readonly origins: FileOrigins;
  /** The limit for all files. If files in use leave no room, further ones are refused. */
  readonly bytesMax: number;
  /** Only files in use may exceed this, such as those of a large primary-key table. Default: `bytesMax`. */
  readonly keptBytesMax?: number;
  /** Throws if the whole copy of a committed file is damaged. */
  readonly verify?: (path: string, uri: string) => Promise<void>;
}

interface Entry {
  readonly path: string;
  readonly marks: RowMarks;
  readonly ready: Promise<void>;
  /** Unknown for a copy of an earlier process, until it is used. */
  id?: string;
  bytes: number;
  pins: number;
  /** Whether it is deleted as soon as no query uses it. */
  isTransient?: boolean;
}

/** A file that a query needs. */
interface Wanted {
  readonly path: string;
  /** The id of the original. */
  readonly id: string;
  readonly bytes: number;
  readonly isTransient: boolean;
  /** Writes the file, and returns its size. */
  fetch(): Promise<number>;
}

/** Files in use leave no room for another one. */
export class CacheFullError extends GrpcError {
  /** Whether even an empty cache would have no room. */
  readonly isTooLarge: boolean;

  constructor(bytes: number, bytesMax: number) {
    const limit = `than the cache may hold (${bytesMax} bytes, setting querier.cacheBytesMax)`;
    const advice =
      bytes > bytesMax
        ? `one of them has ${bytes} bytes, so raise the setting`
        : 'raise the setting, or try again later';
    super(Status.RESOURCE_EXHAUSTED, `queries use more files at once ${limit}; ${advice}`);
    this.isTooLarge = bytes > bytesMax;
  }
}

/** Extracts may be tiny, and each takes memory and a block of the disk. */
const entriesMax = 32_768;

/**
 * Local copies and extracts of immutable files, in one folder for each tenant. The least recently used ones are deleted
 * first, but not while a query uses them. Only whole copies from the object store are still used after a restart.
 * A power failure can empty a copy that wasn't on disk yet. So a copy becomes read-only once it is on disk, and the
 * next process uses only such copies. A stored file on the same machine is copied too: if users' SQL got around all
 * checks, it could write to the tenant's folder, and change the original through a link.
 */
export class LocalFiles {
  readonly #dir: string;
  readonly #origins: FileOrigins;
  readonly #verify: LocalFilesOptions['verify'];
  readonly #bytesMax: number;
  readonly #keptBytesMax: number;
  readonly #entries = new Map<string, Entry>();
  /** The deletions that are under way, by path. */
  readonly #deleting = new Map<string, Promise<unknown>>();
  #bytes = 0;
  #reservedBytes = 0;
  #diskBytes = Infinity;
  #isDiskShort = false;
  /** Copies are forced to disk one after another in the background, so that queries don't wait for a busy disk. */
  #syncing: Promise<void> = Promise.resolve();
  hits = 0;
  fetches = 0;

  constructor({ dir, origins, bytesMax, keptBytesMax = bytesMax, verify }: LocalFilesOptions) {
    this.#verify = verify;
    this.#dir = dir;
    this.#origins = origins;
    this.#bytesMax = bytesMax;
    this.#keptBytesMax = keptBytesMax;
    mkdirSync(dir, { recursive: true });
    this.#recover();
  }

  /** The size of all files. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The size with which queries should plan. It is below the limit if the disk is short of space. */
  get usableBytes(): number {
    return Math.min(this.#keptBytesMax, this.#diskBytes);
  }

  /** Leaves half of the free space to others, such as ingest. On a disk that is filling up, no unused file is kept. */
  async fitDisk({ freeBytes, pressure }: Pick<DiskSpace, 'freeBytes' | 'pressure'>): Promise<void> {
    this.#diskBytes = (this.#bytes + freeBytes) / 2;
    this.#isDiskShort = pressure !== 'none';
    if (this.#isDiskShort) await this.#dropUnused();
  }

  /** Queries that keep all their extracts at once share half of the cache. The rest is for windows and whole copies. */
  get reservableBytes(): number {
    return this.usableBytes / 2 - this.#reservedBytes;
  }

  /** Takes bytes from `reservableBytes`. A negative number gives them back. */
  reserve(bytes: number): void {
    this.#reservedBytes += bytes;
  }

  get count(): number {
    return this.#entries.size;
  }

  /** The folder of a tenant. It contains nothing of other tenants. */
  folderOf(tenant: string): string {
    return join(this.#dir, tenant);
  }

  /**
   * Makes a file available locally and keeps it until it is released. Queries share a download, so it continues if one
   * of them is cancelled.
   * @param hasMarks whether a copy gets columns for `RowMarks`. Copies from before may lack them
   * @throws ObjectStoreError or the writer's GrpcError if the file isn't available; RESOURCE_EXHAUSTED if files in use
   * leave no room
   */
  pin(tenant: string, source: StoredSource, bytes: number, hasMarks = false): Promise<PinnedFile> {
    const id = fileId(source);
    const path = join(this.folderOf(tenant), localName(source.kind === 'object' ? 'c' : 'h', id));
    const fetch = async (): Promise<number> => {
      const size = await fetchFile(this.#origins, source, path);
      if (source.kind === 'object' && !source.vector) await this.#verify?.(path, source.uri);
      if (hasMarks) await addMarkColumns(path);
      if (source.kind === 'object') this.#syncing = this.#syncing.then(() => keepForNextProcess(path));
      return hasMarks ? (await stat(path)).size : size;
    };
    return this.#pin({ path, id, bytes, fetch, isTransient: false });
  }

  /**
   * The same for an extract.
   * @param isTransient whether it is deleted after its use, so that a long scan doesn't evict all other files
   */
  pinExtract(tenant: string, extract: Extract, isTransient: boolean): Promise<PinnedFile> {
    const name = localName('x', `${extract.id} ${extract.groups.map(({ ordinal }) => ordinal)}`);
    const path = join(this.folderOf(tenant), name);
    const fetch = (): Promise<number> => namingDamage(extract.file.source, fetchExtract(extract, path));
    return this.#pin({ path, id: fileId(extract.file.source), bytes: extractBytes(extract), fetch, isTransient });
  }

  async #pin(wanted: Wanted): Promise<PinnedFile> {
    const { path } = wanted;
    let entry = this.#entries.get(path);
    if (entry === undefined) {
      entry = this.#fetch(wanted);
    } else {
      this.hits++;
      this.#entries.delete(path);
      this.#entries.set(path, entry);
    }
    entry.id = wanted.id;
    entry.isTransient &&= wanted.isTransient;
    entry.pins++;
    const release = this.#releaser(entry);
    try {
      await entry.ready;
      return { path, marks: entry.marks, release };
    } catch (error) {
      release();
      throw error;
    }
  }

  /** Deletes the copies of the files with these ids, unless a query uses them. */
  forget(isGone: (id: string) => boolean): void {
    void this.#dropUnused(({ id }) => id !== undefined && isGone(id));
  }

  /**
   * Deletes a tenant's copies from an earlier process that no query has used since, because it isn't known which files
   * they are. Resolves when all deletions have ended.
   */
  async purge(tenant: string): Promise<void> {
    await this.#dropUnused(({ id, path }) => id === undefined && dirname(path) === this.folderOf(tenant));
    await Promise.all(this.#deleting.values());
  }

  #releaser(entry: Entry): () => void {
    let released = false;
    return () => {
      if (released) return;
      released = true;
      entry.pins--;
      const isKept = entry.pins > 0 || !(entry.isTransient || this.#isDiskShort);
      if (!isKept && this.#entries.get(entry.path) === entry) void this.#delete(entry);
      this.#shrink();
    };
  }

  #fetch({ path, bytes, fetch, isTransient }: Wanted): Entry {
    this.fetches++;
    this.#makeRoom(bytes);
    const ready = Promise.all([this.#deleting.get(path), mkdir(join(path, '..'), { recursive: true })])
      .then(() => this.#fetchWithSpace(fetch, path))
      .then((size) => {
        this.#bytes += size - entry.bytes;
        entry.bytes = size;
      })
      .catch((error: unknown) => {
        if (this.#entries.get(path) === entry) this.#entries.delete(path);
        this.#bytes -= entry.bytes;
        throw error;
      });
    const entry: Entry = { path, marks: new RowMarks(path), ready, bytes, pins: 0, isTransient };
    ready.catch(() => {});
    this.#bytes += bytes;
    this.#entries.set(path, entry);
    return entry;
  }

  /** If the disk is full although the cache isn't, this deletes copies that no query uses, and tries again. */
  async #fetchWithSpace(write: Wanted['fetch'], path: string): Promise<number> {
    const fetch = async (attempt: number) => {
      if (attempt > 1) await this.#dropUnused();
      return write().catch(async (error: unknown) => {
        await rm(path, { force: true });
        throw error;
      });
    };
    try {
      return await retry(fetch, { when: (error, attempt) => attempt === 1 && isDiskFull(error) });
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      throw new GrpcError(
        Status.UNAVAILABLE,
        'the disk of the querier is full, so that files of the tables can’t be read; free some space or enlarge it',
        undefined,
        { cause: error },
      );
    }
  }

  async #dropUnused(matches: (entry: Entry) => boolean = () => true): Promise<void> {
    const unused = [...this.#entries.values()].filter((entry) => entry.pins === 0 && matches(entry));
    await Promise.all(unused.map((entry) => this.#delete(entry)));
  }

  /** Never rejects: the copy may be gone already, and one that can't be deleted only takes disk space. */
  #delete({ path, bytes }: Entry): Promise<unknown> {
    this.#entries.delete(path);
    this.#bytes -= bytes;
    const deleting = unlink(path)
      .catch(() => {})
      .then(() => this.#deleting.delete(path));
    this.#deleting.set(path, deleting);
    return deleting;
  }

  #makeRoom(bytes: number): void {
    if (bytes <= this.#bytesMax) this.#shrink(this.#keptBytesMax - bytes);
    if (this.#bytes + bytes > this.#bytesMax) throw new CacheFullError(bytes, this.#bytesMax);
  }

  #shrink(bytesMax = this.#keptBytesMax): void {
    const fits = (): boolean => this.#bytes <= bytesMax && this.#entries.size <= entriesMax;
    if (fits()) return;
    for (const entry of this.#entries.values()) {
      if (entry.pins > 0) continue;
      void this.#delete(entry);
      if (fits()) return;
    }
  }

  /** Finds the complete copies of an earlier process. The least recently used ones come first. */
  #recover(): void {
    const found: { path: string; bytes: number; usedMs: number }[] = [];
    for (const tenant of readdirSync(this.#dir)) {
      const folder = join(this.#dir, tenant);
      for (const name of readdirSync(folder)) {
        const path = join(folder, name);
        const { size, atimeMs, nlink, mode } = statSync(path);
        // Earlier versions linked stored files here.
        if (!name.startsWith('c-') || name.endsWith('.part') || nlink > 1 || (mode & anyoneMayWrite) !== 0) {
          rmSync(path, { recursive: true, force: true });
          continue;
        }
        found.push({ path, bytes: size, usedMs: atimeMs });
      }
    }
    found.sort((a, b) => a.usedMs - b.usedMs);
    for (const { path, bytes } of found) {
      this.#entries.set(path, { path, marks: new RowMarks(path), bytes, pins: 0, ready: Promise.resolve() });
      this.#bytes += bytes;
    }
    this.#shrink();
  }
}

const anyoneMayWrite = 0o222;
const everyoneMayRead = 0o444;

/** Forces a copy to disk and then makes it read-only. This shows the next process that the copy is complete. */
async function keepForNextProcess(path: string): Promise<void> {
  try {
    await using file = await open(path, 'r');
    await file.sync();
    await chmod(path, everyoneMayRead);
  } catch {
    // The copy was deleted in the meantime, or the disk has a fault. The next process fetches it again.
  }
}

function isDiskFull(error: unknown): boolean {
  if (error instanceof ObjectStoreError) return error.code === 'NO_SPACE';
  return ['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '');
}

/** Returns a valid file name for a cold file, a hot file or an extract. */
function localName(kind: 'c' | 'h' | 'x', id: string): string {
  return `${kind}-${createHash('sha256').update(id).digest('hex').slice(0, 32)}.parquet`;
}
