import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { readIfExists, replaceFileSync } from '@signaldb/runtime';

/** The file of `ownClusterKey`. */
export const keyFile = (dataDir: string): string => join(dataDir, 'cluster-key');

/**
 * The cluster key of a single process with authentication, if the operator didn't configure one. It is created once and
 * kept in the data folder, where only the same user can read it. It is never sent to anybody, so keys that clients
 * learnt while authentication was off are useless.
 */
export function ownClusterKey(dataDir: string): string {
  const kept = readOwnClusterKey(dataDir);
  if (kept !== undefined) return kept;
  const key = randomBytes(32).toString('base64');
  replaceFileSync(keyFile(dataDir), `${key}\n`, { mode: 0o600 });
  return key;
}

/** Reads the key of `ownClusterKey`, for commands that connect to that process. Undefined if there is none. */
export function readOwnClusterKey(dataDir: string): string | undefined {
  try {
    return readIfExists(keyFile(dataDir))?.trim();
  } catch (error) {
    throw new Error(
      `The cluster’s key ${keyFile(dataDir)} can't be read (${(error as NodeJS.ErrnoException).code}). Check --data-dir, run this as the user of the server, or give --token.`,
      { cause: error },
    );
  }
}
