// Replaces files atomically: a reader finds all of the old content or all of the new, also after a crash.
import { closeSync, fsyncSync, openSync, renameSync, writeFileSync } from 'node:fs';
import { open, rename, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

export interface ReplaceOptions {
  /** Whether the new content has to survive a power failure. Default: true. */
  readonly isDurable?: boolean;
  /** The path that is written first. Default: `<file>.tmp`. Concurrent writers of a file each need their own. */
  readonly temporary?: string;
}

/** @param content the bytes, or a function that creates the file at the path that it is given */
export async function replaceFile(
  file: string,
  content: string | Uint8Array | Iterable<Uint8Array> | ((temporary: string) => Promise<void>),
  { isDurable = true, temporary = `${file}.tmp` }: ReplaceOptions = {},
): Promise<void> {
  try {
    if (typeof content !== 'function') await writeFile(temporary, content, { flush: isDurable });
    else await content(temporary).then(() => (isDurable ? syncPath(temporary) : undefined));
    await rename(temporary, file);
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => {});
    throw error;
  }
  if (isDurable) await syncPath(dirname(file));
}

/** `replaceFile` for a start or a command, where nothing else waits for the thread. `mode` has the permissions. */
export function replaceFileSync(
  file: string,
  content: string | Uint8Array,
  { isDurable = true, temporary = `${file}.tmp`, mode = 0o666 }: ReplaceOptions & { readonly mode?: number } = {},
): void {
  writeFileSync(temporary, content, { flush: isDurable, mode });
  renameSync(temporary, file);
  if (!isDurable) return;
  const directory = openSync(dirname(file), 'r');
  try {
    fsyncSync(directory);
  } finally {
    closeSync(directory);
  }
}

/** Forces a file's content, or the names in a directory, to disk. */
export async function syncPath(path: string): Promise<void> {
  await using handle = await open(path, 'r');
  await handle.sync();
}
