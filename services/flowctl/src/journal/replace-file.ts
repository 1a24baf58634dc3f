import { open, rename } from 'node:fs/promises';
import { dirname } from 'node:path';

/** Replaces a file. Even after a power failure, it has either all of the new content or all of the old one. */
export async function replaceFile(file: string, content: Uint8Array | string): Promise<void> {
  {
    await using handle = await open(`${file}.tmp`, 'w');
    await handle.writeFile(content);
    await handle.sync();
  }
  await rename(`${file}.tmp`, file);
  await syncFolder(dirname(file));
}

/** Makes the names of a folder's files durable. */
export async function syncFolder(dir: string): Promise<void> {
  await using folder = await open(dir, 'r');
  await folder.sync();
}
