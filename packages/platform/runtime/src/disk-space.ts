import { constants } from 'node:fs';
import { access, statfs } from 'node:fs/promises';

/** Enough for the files that are being written. */
const freeBytesMin = 4 * 2 ** 20;

/** The space that is available on the disk of a folder. */
export async function freeDiskBytes(dir: string): Promise<number> {
  const { bavail, bsize } = await statfs(dir);
  return bavail * bsize;
}

/** Returns why a service can't write to its folder, or undefined if it can. `owner` names the service: "the writer". */
export async function diskProblem(dir: string, owner: string): Promise<string | undefined> {
  try {
    await access(dir, constants.W_OK);
    const free = await freeDiskBytes(dir);
    if (free >= freeBytesMin) return undefined;
    return `the disk of ${owner} is full (${Math.floor(free / 1024)} KiB free); free some space or enlarge it`;
  } catch (error) {
    return `the data directory of ${owner} can't be written: ${(error as NodeJS.ErrnoException).code}`;
  }
}
