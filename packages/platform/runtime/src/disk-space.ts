import { constants } from 'node:fs';
import { access, statfs } from 'node:fs/promises';

/** Enough for the files that are being written. */
const freeBytesMin = 4 * 2 ** 20;

/** The space that is available on the disk of a folder. */
export async function freeDiskBytes(dir: string): Promise<number> {
  const { bavail, bsize } = await statfs(dir);
  return bavail * bsize;
}

/**
 * With `low`, what is kept only for convenience is deleted early, such as caches and old snapshots. With `critical`,
 * writes are about to be rejected.
 */
export type DiskPressure = 'none' | 'low' | 'critical';

/** How full a disk is. */
export interface DiskSpace {
  readonly freeBytes: number;
  /** What ingest leaves free, so that commits, retention and queries go on. */
  readonly reserveBytes: number;
  readonly pressure: DiskPressure;
}

const reserveBytesMin = 2 * freeBytesMin;
const reserveBytesMax = 256 * 2 ** 20;
const lowBytesMax = 2 * 2 ** 30;

/** Measures the disk of a directory. One without a known size, as some network file systems have, never fills up. */
export async function diskSpace(dir: string): Promise<DiskSpace> {
  const { bavail = 0, blocks = 0, bsize = 0 } = (await statfs(dir).catch(() => undefined)) ?? {};
  if (blocks === 0) return { freeBytes: Infinity, reserveBytes: 0, pressure: 'none' };
  const freeBytes = bavail * bsize;
  const totalBytes = blocks * bsize;
  const reserveBytes = Math.min(Math.max(Math.floor(totalBytes / 8), reserveBytesMin), reserveBytesMax);
  if (freeBytes < 2.5 * reserveBytes) return { freeBytes, reserveBytes, pressure: 'critical' };
  return { freeBytes, reserveBytes, pressure: freeBytes < Math.min(totalBytes / 2, lowBytesMax) ? 'low' : 'none' };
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
