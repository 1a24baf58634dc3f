import { constants } from 'node:fs';
import { mkdir, open, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { type FolderLock, lockFile } from './folder-lock.ts';

/** An open file. Positions and sizes are in bytes. */
export interface LogFile {
  /** Reads from `position` into `into`, up to the end of the file. Returns the number of bytes. */
  read(into: Uint8Array, position: number): Promise<number>;
  /** Writes all parts one after another. Fails unless all of them are written. */
  write(parts: readonly Uint8Array[], position: number): Promise<void>;
  /**
   * Writes all parts, which are on disk when this resolves. It saves a turn of a thread compared to `write` and `sync`. Absent if the system
   * can't do it.
   */
  writeSynced?(parts: readonly Uint8Array[], position: number): Promise<void>;
  /** Forces the data to disk, with the metadata that is needed to read it (`fdatasync`). */
  sync(): Promise<void>;
  truncate(size: number): Promise<void>;
  size(): Promise<number>;
  close(): Promise<void>;
}

/** All file operations of a log. Tests use it to count them, to slow them down and to make them fail. */
export interface LogIo {
  makeFolder(path: string): Promise<void>;
  /** Locks a file for this caller. @throws WalError LOCKED */
  lock(path: string): Promise<FolderLock>;
  /** Lists the names in a folder. */
  list(path: string): Promise<string[]>;
  /** Opens a file. `create` fails if the file exists. */
  open(path: string, how: 'read' | 'write' | 'create'): Promise<LogFile>;
  remove(path: string): Promise<void>;
  /** Forces the names in a folder to disk. */
  syncFolder(path: string): Promise<void>;
  /** Reads a small file. Returns `undefined` if there is none. */
  readText(path: string): Promise<string | undefined>;
  /** Replaces a small file atomically. With `sync`, it is on disk before the promise resolves. */
  replaceText(path: string, text: string, sync: boolean): Promise<void>;
}

/** Uses a file and closes it. */
export async function withFile<T>(opening: Promise<LogFile> | LogFile, use: (file: LogFile) => Promise<T>): Promise<T> {
  const file = await opening;
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}

/** Closes a file if `prepare` fails. Otherwise it stays open. */
export async function orClosed<T>(file: LogFile, prepare: () => Promise<T>): Promise<T> {
  try {
    return await prepare();
  } catch (error) {
    await file.close().catch(() => {});
    throw error;
  }
}

const modes = { read: 'r', write: 'r+', create: 'wx+' } as const;

/** Creates the implementation on top of `node:fs`. */
export function createLogIo(): LogIo {
  const io: LogIo = {
    makeFolder: async (path) => {
      const first = await mkdir(path, { recursive: true });
      if (first !== undefined) await io.syncFolder(dirname(first));
    },
    lock: lockFile,
    list: (path) => readdir(path),
    open: async (path, how) => createLogFile(path, await open(path, modes[how])),
    remove: (path) => rm(path, { force: true }),
    syncFolder: async (path) => {
      const folder = await open(path, 'r');
      try {
        await folder.sync();
      } finally {
        await folder.close();
      }
    },
    readText: (path) =>
      readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
        if (error.code === 'ENOENT') return undefined;
        throw error;
      }),
    replaceText: async (path, text, sync) => {
      await writeFile(`${path}.new`, text, { flush: sync });
      await rename(`${path}.new`, path);
      if (sync) await io.syncFolder(dirname(path));
    },
  };
  return io;
}

type Handle = Awaited<ReturnType<typeof open>>;

function createLogFile(path: string, file: Handle): LogFile {
  /** The same file, opened so that each write is also forced to disk; undefined if there were too many open files. */
  let synced: Promise<Handle | undefined> | undefined;
  return {
    read: async (into, position) => {
      let filled = 0;
      while (filled < into.length) {
        const { bytesRead } = await file.read(into, filled, into.length - filled, position + filled);
        if (bytesRead === 0) break;
        filled += bytesRead;
      }
      return filled;
    },
    write: (parts, position) => writeAll(file, parts, position),
    ...(process.platform === 'linux' && {
      writeSynced: async (parts: readonly Uint8Array[], position: number) => {
        synced ??= open(path, constants.O_WRONLY | constants.O_DSYNC).catch(() => undefined);
        const direct = await synced;
        await writeAll(direct ?? file, parts, position);
        if (!direct) await file.datasync();
      },
    }),
    sync: () => file.datasync(),
    truncate: (size) => file.truncate(size),
    size: async () => (await file.stat()).size,
    close: async () => {
      await file.close();
      await (await synced)?.close();
    },
  };
}

async function writeAll(file: Handle, parts: readonly Uint8Array[], position: number): Promise<void> {
  let left = parts;
  while (left.length > 0) {
    const { bytesWritten } = await file.writev(left, position);
    position += bytesWritten;
    left = without(left, bytesWritten);
  }
}

/** `parts` without the first `count` bytes. */
function without(parts: readonly Uint8Array[], count: number): readonly Uint8Array[] {
  let i = 0;
  while (i < parts.length && parts[i]!.length <= count) count -= parts[i++]!.length;
  if (i === parts.length) return [];
  return count === 0 ? parts.slice(i) : [parts[i]!.subarray(count), ...parts.slice(i + 1)];
}
