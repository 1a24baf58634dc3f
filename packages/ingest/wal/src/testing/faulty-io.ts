import { createLogIo, type LogFile, type LogIo } from '../disk/log-io.ts';
import { pageBytes } from '../disk/read-around.ts';

export type LogOperation = 'create' | 'write' | 'sync' | 'truncate' | 'read' | 'syncFolder' | 'remove' | 'replaceText';

export interface FaultyLogIo extends LogIo {
  /** The number of operations so far. Operations on folders and small files have their own names. */
  readonly counts: Record<LogOperation, number>;
  /** The number of bytes passed to `write`. */
  written: number;
  /** Makes the next operations of a kind fail with a system error code. `partBytes` of a write are written first. */
  fail(operation: LogOperation, code: string, o?: { times?: number; partBytes?: number }): void;
  heal(): void;
  /**
   * Makes bytes of a file unreadable, as bad sectors do: every read of their pages fails, and so does a write of a part of such a page, for
   * which the system has to read the rest. Writing a whole page replaces its sectors.
   */
  damage(path: string, from: number, to: number): void;
  /** Makes operations of this kind wait until the returned function is called. */
  hold(operation: LogOperation): () => void;
}

/** A file system for tests. It counts operations and makes them fail or wait. */
export function createFaultyLogIo(): FaultyLogIo {
  const inner = createLogIo();
  const counts = { create: 0, write: 0, sync: 0, truncate: 0, read: 0, syncFolder: 0, remove: 0, replaceText: 0 };
  const faults = new Map<LogOperation, { code: string; left: number; partBytes: number }>();
  const gates = new Map<LogOperation, Promise<void>>();

  async function pass<T>(operation: LogOperation, run: () => Promise<T>, part?: (bytes: number) => Promise<void>) {
    counts[operation]++;
    await gates.get(operation);
    const fault = faults.get(operation);
    if (fault === undefined || fault.left <= 0) return run();
    fault.left--;
    await part?.(fault.partBytes);
    throw Object.assign(new Error(`${fault.code}: injected, ${operation}`), { code: fault.code, syscall: operation });
  }

  const damaged = new Map<string, Set<number>>();
  const pageOf = (position: number) => Math.floor(position / pageBytes);

  function expectReadable(path: string, from: number, to: number): void {
    for (const page of damaged.get(path) ?? [])
      if (page >= pageOf(from) && page <= pageOf(to - 1))
        throw Object.assign(new Error('EIO: injected, bad sector'), { code: 'EIO', syscall: 'read' });
  }

  function replacePages(path: string, from: number, to: number): void {
    const pages = damaged.get(path);
    for (let page = Math.ceil(from / pageBytes); page < pageOf(to); page++) pages?.delete(page);
    if (from % pageBytes > 0) expectReadable(path, from, from + 1);
    if (to % pageBytes > 0) expectReadable(path, to - 1, to);
  }

  function wrap(path: string, inner: LogFile): LogFile {
    const { writeSynced: _, ...file } = inner; // the steps are counted, and fail, one by one
    return {
      ...file,
      read: (into, position) =>
        pass('read', () => {
          expectReadable(path, position, position + into.length);
          return file.read(into, position);
        }),
      write: (parts, position) =>
        pass(
          'write',
          async () => {
            const bytes = parts.reduce((sum, part) => sum + part.length, 0);
            replacePages(path, position, position + bytes);
            io.written += bytes;
            await file.write(parts, position);
          },
          (bytes) => file.write([Buffer.concat(parts).subarray(0, bytes)], position),
        ),
      sync: () => pass('sync', () => file.sync()),
      truncate: (size) => pass('truncate', () => file.truncate(size)),
    };
  }

  const io: FaultyLogIo = {
    ...inner,
    counts,
    written: 0,
    open: async (path, how) =>
      wrap(path, how === 'create' ? await pass('create', () => inner.open(path, how)) : await inner.open(path, how)),
    remove: (path) => pass('remove', () => inner.remove(path)),
    syncFolder: (path) => pass('syncFolder', () => inner.syncFolder(path)),
    readText: async (path) => {
      expectReadable(path, 0, 1);
      return inner.readText(path);
    },
    replaceText: async (path, text, sync) => {
      await pass('replaceText', () => inner.replaceText(path, text, sync));
      damaged.delete(path);
    },
    fail: (operation, code, o = {}) => {
      faults.set(operation, { code, left: o.times ?? Number.POSITIVE_INFINITY, partBytes: o.partBytes ?? 0 });
    },
    heal: () => faults.clear(),
    damage: (path, from, to) => {
      const pages = damaged.get(path) ?? new Set();
      damaged.set(path, pages);
      for (let page = pageOf(from); page <= pageOf(to - 1); page++) pages.add(page);
    },
    hold: (operation) => {
      const gate = Promise.withResolvers<void>();
      gates.set(operation, gate.promise);
      return () => {
        gates.delete(operation);
        gate.resolve();
      };
    },
  };
  return io;
}
