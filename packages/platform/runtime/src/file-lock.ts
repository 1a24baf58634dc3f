import { DatabaseSync } from 'node:sqlite';

/** A lock that the operating system holds for this process. It ends with the process, even after a crash. */
export interface FileLock {
  /** Releases the lock. Further calls do nothing. */
  close(): void;
}

const SQLITE_BUSY = 5;
/**
 * If several processes try at the same moment, each may briefly find the file locked. This wait lets one of them
 * succeed.
 */
const waitMs = 250;

/**
 * The garbage collector closes a database that nothing refers to, which releases its lock. This set keeps them alive.
 */
const held = new Set<DatabaseSync>();

/**
 * Locks a file, which is created if it is missing. Its content belongs to SQLite. Returns undefined if this or another
 * process has locked it. Node has no file locks; SQLite, which is part of Node, uses those of the operating system on
 * every platform.
 * @throws the SQLite error if the file can't be opened
 */
export function lockFile(file: string): FileLock | undefined {
  const database = new DatabaseSync(file, { timeout: waitMs });
  try {
    database.exec('PRAGMA journal_mode=OFF; BEGIN EXCLUSIVE');
  } catch (error) {
    database.close();
    if ((error as { errcode?: number }).errcode === SQLITE_BUSY) return undefined;
    throw error;
  }
  held.add(database);
  return {
    close() {
      held.delete(database);
      if (database.isOpen) database.close();
    },
  };
}
