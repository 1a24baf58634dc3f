import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { chmod, mkdir, open, stat, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { GrpcError, Status } from '@signaldb/grpc';
import { ObjectStoreError } from '@signaldb/object-store';
import { retry } from '@signaldb/runtime/async';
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
}

interface Entry {
  readonly path: string;
  readonly marks: RowMarks;
  readonly ready: Promise<void>;
  /** Unknown for a copy of an earlier process, until it is used. */
  id?: string;
  bytes: number;
  pins: number;
}

/**
 * Local copies of immutable files, in one folder for each tenant. The least recently used ones are deleted first, but
 * not while a query uses them. Copies from the object store are still used after a restart, copies of hot files aren't.
 * A power failure can empty a copy that wasn't on disk yet. So a copy becomes read-only once it is on disk, and the
 * next process uses only such copies. A stored file on the same machine is copied too: if users' SQL got around all
 * checks, it could write to the tenant's folder, and change the original through a link.
 */
export class LocalFiles {
  readonly #dir: string;
  readonly #origins: FileOrigins;
  readonly #bytesMax: number;
  readonly #entries = new Map<string, Entry>();
  /** The deletions that are under way, by path. */
  readonly #deleting = new Map<string, Promise<unknown>>();
  #bytes = 0;
  /** Copies are forced to disk one after another in the background, so that queries don't wait for a busy disk. */
  #syncing: Promise<void> = Promise.resolve();
  hits = 0;
  fetches = 0;

  constructor({ dir, origins, bytesMax }: LocalFilesOptions) {
    this.#dir = dir;
    this.#origins = origins;
    this.#bytesMax = bytesMax;
    mkdirSync(dir, { recursive: true });
    this.#recover();
  }

  /** The size of all files. */
  get bytes(): number {
    return this.#bytes;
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
  async pin(tenant: string, source: StoredSource, bytes: number, hasMarks = false): Promise<PinnedFile> {
    const path = join(this.folderOf(tenant), localName(source));
    let entry = this.#entries.get(path);
    if (entry === undefined) {
      entry = this.#fetch(path, source, bytes, hasMarks);
    } else {
      this.hits++;
      this.#entries.delete(path);
      this.#entries.set(path, entry);
    }
    entry.id = fileId(source);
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
      this.#shrink();
    };
  }

  #fetch(path: string, source: StoredSource, bytes: number, hasMarks: boolean): Entry {
    this.fetches++;
    this.#makeRoom(bytes);
    const ready = Promise.all([this.#deleting.get(path), mkdir(join(path, '..'), { recursive: true })])
      .then(() => this.#fetchWithSpace(source, path, hasMarks))
      .then((size) => {
        this.#bytes += size - entry.bytes;
        entry.bytes = size;
        if (source.kind === 'object') this.#syncing = this.#syncing.then(() => keepForNextProcess(path));
      })
      .catch((error: unknown) => {
        if (this.#entries.get(path) === entry) this.#entries.delete(path);
        this.#bytes -= entry.bytes;
        throw error;
      });
    const entry: Entry = { path, marks: new RowMarks(path), ready, bytes, pins: 0 };
    ready.catch(() => {});
    this.#bytes += bytes;
    this.#entries.set(path, entry);
    return entry;
  }

  /** If the disk is full although the cache isn't, this deletes copies that no query uses, and tries again. */
  async #fetchWithSpace(source: StoredSource, path: string, hasMarks: boolean): Promise<number> {
    const fetch = async (attempt: number) => {
      if (attempt > 1) await this.#dropUnused();
      const size = await fetchFile(this.#origins, source, path);
      if (!hasMarks) return size;
      await addMarkColumns(path);
      return (await stat(path)).size;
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
    this.#shrink(this.#bytesMax - bytes);
    if (this.#bytes + bytes <= this.#bytesMax) return;
    throw new GrpcError(
      Status.RESOURCE_EXHAUSTED,
      `queries use more files at once than the cache may hold (${this.#bytesMax} bytes, setting querier.cacheBytesMax)`,
    );
  }

  #shrink(bytesMax = this.#bytesMax): void {
    if (this.#bytes <= bytesMax) return;
    for (const entry of this.#entries.values()) {
      if (entry.pins > 0) continue;
      void this.#delete(entry);
      if (this.#bytes <= bytesMax) return;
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

/** Returns a valid file name that is different for each source. */
function localName(source: StoredSource): string {
  const hash = createHash('sha256').update(fileId(source)).digest('hex').slice(0, 32);
  return `${source.kind === 'object' ? 'c' : 'h'}-${hash}.parquet`;
}
