// Ingest leaves a reserve on the disk, but other programs don't. So on a disk with little space, a file holds a part of
// the reserve, and is deleted when the rest is gone.

import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { diskSpace, type Logger } from '@signaldb/runtime';
import { everyTick } from '@signaldb/runtime/async';

/** A disk with more free space gets no ballast. */
const freeBytesMax = 2 * 2 ** 30;
const chunkBytes = 2 ** 18;

/** A file system that compresses would store zeros in no space. */
function* randomChunks(bytes: number): Generator<Uint8Array> {
  for (let written = 0; written < bytes; written += chunkBytes) yield randomBytes(chunkBytes);
}

/** Deletes the ballast if its disk is full. Call it first at a start, because even locking the directory needs space. */
export async function releaseBallast(dir: string): Promise<void> {
  const { freeBytes, reserveBytes } = await diskSpace(dir);
  if (freeBytes < reserveBytes / 4) await rm(join(dir, 'ballast')).catch(() => {}); // There may be none.
}

/** Creates and deletes the file `ballast` in a directory, as the free space of its disk changes. */
export async function keepBallast(dir: string, logger: Logger): Promise<{ close(): Promise<void> }> {
  const path = join(dir, 'ballast');
  async function adjust(): Promise<void> {
    const { freeBytes, reserveBytes } = await diskSpace(dir);
    if (freeBytes > freeBytesMax) return;
    try {
      if (freeBytes <= 2 * reserveBytes) await releaseBallast(dir);
      else if (!existsSync(path)) await writeFile(path, randomChunks(reserveBytes / 2));
    } catch (err) {
      logger.debug({ err }, 'the ballast file cannot be changed');
    }
  }
  let adjusted = adjust();
  await adjusted;
  const timer = everyTick(1000, () => {
    adjusted = adjusted.then(adjust);
  });
  return {
    close() {
      timer.close();
      return adjusted;
    },
  };
}
