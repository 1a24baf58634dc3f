import { randomUUID } from 'node:crypto';
import { rename, rm } from 'node:fs/promises';

/** Creates a file by way of another one, so that `path` never has a part of the content. `write` fills the file that it is given. */
export async function writeThenRename(path: string, write: (partial: string) => Promise<void>): Promise<void> {
  const partial = `${path}.${randomUUID()}.part`;
  try {
    await write(partial);
    await rename(partial, path);
  } finally {
    await rm(partial, { force: true });
  }
}
