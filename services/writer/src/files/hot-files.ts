import { randomBytes } from 'node:crypto';
import { mkdir, rm, unlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Value } from '@signaldb/iceberg';
import type { EncodedFile } from '@signaldb/parquet';
import type { Logger } from '@signaldb/runtime';
import { sideFileNames, sideFileOf } from '@signaldb/tables';
import type { ByteBudget } from '../pacing/byte-budget.ts';

/** The table to which a hot file belongs. */
export interface HotFileTable {
  readonly tenant: string;
  /** The table's present name, which changes if the table is renamed. */
  readonly name: string;
  /** Only for a user's table. It distinguishes the table from others of the same name. */
  readonly uuid: string | undefined;
}

/** A Parquet file on this writer's disk, with rows of one WAL, table and partition. It never changes. */
export interface HotFile {
  /** Identifies the file in requests. It is never used again, not even after a restart. */
  readonly name: string;
  readonly path: string;
  readonly table: HotFileTable;
  readonly logId: string;
  readonly epoch: number;
  readonly firstLsn: number;
  readonly lastLsn: number;
  /** When the newest row was accepted. See `newestAcceptedMs`. */
  readonly acceptedMs: number | undefined;
  readonly rows: number;
  readonly bytes: number;
  /** The partition spec to which `partition` belongs. */
  readonly specId: number;
  readonly partition: readonly (Value | null)[];
  readonly minTime?: bigint;
  readonly maxTime?: bigint;
  /** The names of its side files. */
  readonly sideFiles: readonly string[];
  /** Whether queries ignore the file, because its rows are in a file of another WAL or are still read in memory. */
  readonly isHidden: () => boolean;
}

export type HotFileOrigin = Pick<
  HotFile,
  'table' | 'logId' | 'epoch' | 'firstLsn' | 'lastLsn' | 'acceptedMs' | 'specId' | 'partition' | 'isHidden'
>;

interface Kept {
  readonly file: HotFile;
  /** Until when the file is listed, if it isn't needed any more. */
  readonly listedUntilMs: number;
  readonly untilMs: number;
}

/** A longer list would cost every query time. */
const committedListedMs = 2000;

const sideFileSuffixes = sideFileNames.map((sideFile) => sideFileOf('', sideFile));

const pathsOf = ({ path, sideFiles }: HotFile): string[] => [path, ...sideFiles.map((name) => sideFileOf(path, name))];

/** The folder of hot files. It is emptied at each start, because its rows will be sent again. */
export interface HotFiles {
  add(encoded: EncodedFile, origin: HotFileOrigin): Promise<HotFile>;
  /**
   * Marks a file as no longer needed. It is deleted after the grace period. A dropped file isn't listed any more. A
   * committed one is listed a moment longer, because queries that have listed files before may read an older snapshot.
   */
  retire(files: readonly HotFile[], isListed: boolean): void;
  /** All files that aren't committed, or were committed a moment ago. */
  list(): IterableIterator<HotFile>;
  /** Finds a file by its name or the name of one of its side files. */
  pathOf(name: string): string | undefined;
  /** A new path for a temporary file. */
  scratchPath(): string;
  /** Deletes files after their grace period. */
  sweep(): Promise<void>;
  /** Deletes the files that were retired at least `ageMs` before the call, even within their grace period. */
  purge(ageMs: number): Promise<void>;
  readonly count: number;
  /** The number and the size of the uncommitted files. */
  readonly uncommitted: number;
}

export interface HotFilesOptions {
  readonly dir: string;
  readonly graceMs: number;
  /** Counts the bytes of files that are neither committed nor dropped. */
  readonly budget: ByteBudget;
  readonly logger: Logger;
}

/** Writes a file and its side files. */
export async function writeEncoded(path: string, encoded: EncodedFile): Promise<void> {
  await writeFile(path, encoded.bytes);
  for (const [sideFile, bytes] of Object.entries(encoded.sideFiles ?? {}))
    await writeFile(sideFileOf(path, sideFile), bytes);
}

export async function openHotFiles({ dir, graceMs, budget, logger }: HotFilesOptions): Promise<HotFiles> {
  await rm(dir, { recursive: true, force: true });
  await mkdir(dir, { recursive: true });
  const bootId = randomBytes(4).toString('hex');
  const files = new Map<string, HotFile>();
  const retired = new Map<string, Kept>();
  let last = 0;

  const remove = (path: string) =>
    unlink(path).catch((error) =>
      error.code === 'ENOENT' ? undefined : logger.warn({ err: error, path }, 'a hot file could not be deleted'),
    );

  async function removeDue(dueMs: number): Promise<void> {
    for (const [name, { file, untilMs }] of retired) {
      if (untilMs > dueMs) break; // Files are retired in this order.
      retired.delete(name);
      for (const path of pathsOf(file)) await remove(path);
    }
  }

  return {
    async add(encoded, origin) {
      const name = `${bootId}-${++last}.parquet`;
      const path = join(dir, name);
      await writeEncoded(path, encoded);
      const { rows, minTime, maxTime } = encoded;
      const file: HotFile = {
        ...origin,
        name,
        path,
        rows,
        bytes: encoded.bytes.length,
        sideFiles: Object.keys(encoded.sideFiles ?? {}),
        ...(minTime !== undefined && { minTime }),
        ...(maxTime !== undefined && { maxTime }),
      };
      files.set(name, file);
      budget.take(file.bytes);
      return file;
    },
    retire(gone, isListed) {
      for (const file of gone) {
        if (!files.delete(file.name)) continue;
        budget.give(file.bytes);
        const now = performance.now();
        const listedUntilMs = isListed ? now + committedListedMs : now;
        retired.set(file.name, { file, listedUntilMs, untilMs: now + graceMs });
      }
    },
    *list() {
      yield* files.values();
      const now = performance.now();
      for (const { file, listedUntilMs } of retired.values()) if (listedUntilMs > now) yield file;
    },
    pathOf(name) {
      const suffix = sideFileSuffixes.find((s) => name.endsWith(s) && name.length > s.length) ?? '';
      const base = name.slice(0, name.length - suffix.length);
      const file = files.get(base) ?? retired.get(base)?.file;
      return file && pathsOf(file).find((path) => path === file.path + suffix);
    },
    scratchPath: () => join(dir, `${bootId}-${++last}.tmp`),
    sweep: () => removeDue(performance.now()),
    async purge(ageMs) {
      const dueMs = performance.now() - ageMs + graceMs;
      // Until then, queries may be told about the files.
      const listedUntilMs = retired
        .values()
        .reduce((last, kept) => (kept.untilMs <= dueMs ? Math.max(last, kept.listedUntilMs) : last), 0);
      if (listedUntilMs > performance.now()) await sleep(listedUntilMs - performance.now());
      await removeDue(dueMs);
    },
    get count() {
      return files.size + retired.size;
    },
    get uncommitted() {
      return files.size;
    },
  };
}
