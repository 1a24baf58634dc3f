export type WalErrorCode =
  /** The log has reached its size limit. It accepts records again after it was trimmed. */
  | 'LOG_FULL'
  /** Too many bytes are waiting for the disk. Try again soon. */
  | 'QUEUE_FULL'
  /** The disk is full. The record isn't in the log. Later records are accepted once there is space. */
  | 'NO_SPACE'
  /** The record, its tenant or its key is too large. */
  | 'INVALID_RECORD'
  /** A write or an fsync failed. The log accepts no more records. Open it again to find out what is on disk. */
  | 'FAILED'
  | 'CLOSED'
  /** Another process, or another log of this process, has opened the folder. */
  | 'LOCKED'
  /** The folder has another format or version, or its files belong to several logs. */
  | 'FORMAT'
  /** An acknowledged record is unreadable or missing, and the log was opened with `intact`. Nothing was changed. */
  | 'DAMAGED'
  /** Records are damaged, and a copy of the log that may have them can't be read now. Try again later. */
  | 'UNAVAILABLE'
  /** The settings are invalid. */
  | 'INVALID_OPTIONS'
  /** The folder can't be read or written. */
  | 'IO';

/** The only error class of this package. `code` is stable. */
export class WalError extends Error {
  readonly code: WalErrorCode;

  constructor(code: WalErrorCode, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = 'WalError';
    this.code = code;
  }
}

/** Runs a file operation. Converts a failure to an IO error that says what was attempted. */
export async function orIoError<T>(what: string, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (error instanceof WalError) throw error;
    throw new WalError('IO', `cannot ${what}: ${(error as Error).message}`, error);
  }
}

/**
 * Whether a write failed only for lack of space. Existing data is then still good. On file systems that never overwrite data (btrfs, ZFS),
 * every change needs space: also overwriting, truncating and deleting.
 */
export function isNoSpace(error: unknown): boolean {
  const code = (error as NodeJS.ErrnoException)?.code;
  return code === 'ENOSPC' || code === 'EDQUOT' || code === 'EFBIG';
}

/** Waits for a change of files. Returns false if it failed for lack of space. */
export async function unlessFull(change: Promise<unknown>): Promise<boolean> {
  try {
    await change;
    return true;
  } catch (error) {
    if (isNoSpace(error)) return false;
    throw error;
  }
}
