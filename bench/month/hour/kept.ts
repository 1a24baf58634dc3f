// Results that take long to make are kept in files between runs.
import { existsSync } from 'node:fs';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';

let turn = Promise.resolve();
const pending = new Map<string, Promise<void>>();

/** Counts the files that this process had to make, and has those that it is making. */
export const madeFiles = { count: 0, pending };

async function write(path: string, make: () => Promise<Uint8Array | string>): Promise<void> {
  madeFiles.count++;
  // One begins in each turn of the event loop, so that the bucket goes on responding.
  turn = turn.then(() => nextTurn());
  await turn;
  const content = await make();
  await mkdir(dirname(path), { recursive: true });
  await writeFile(`${path}.${process.pid}`, content);
  await rename(`${path}.${process.pid}`, path);
}

/** Returns the path, after making the file if it is missing. */
export async function keptFile(path: string, make: () => Promise<Uint8Array | string>): Promise<string> {
  if (!pending.has(path) && !existsSync(path))
    pending.set(
      path,
      write(path, make).finally(() => pending.delete(path)),
    );
  await pending.get(path);
  return path;
}

export async function keptJson<T>(path: string, make: () => Promise<T>): Promise<T> {
  return JSON.parse(await readFile(await keptFile(path, async () => JSON.stringify(await make())), 'utf8'));
}
