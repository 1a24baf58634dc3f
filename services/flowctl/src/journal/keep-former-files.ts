import { mkdir, readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { isReplicaFile, isStateFile, nodeFile } from './state-files.ts';

/**
 * Moves the control plane's state, or a node's copy of it, to a folder beside it. The next start begins with another one.
 * After an interruption, a call with the same time moves the rest.
 * @returns that folder
 */
export async function keepFormerFiles(dir: string, nowMs: number): Promise<string> {
  const kept = join(dir, `replaced-${new Date(nowMs).toISOString().replaceAll(':', '-')}`);
  await mkdir(kept, { recursive: true });
  for (const name of inOrder(await readdir(dir))) await rename(join(dir, name), join(kept, name));
  return kept;
}

/**
 * The control plane's files among these names, with a node's identity first. If the move is interrupted, the node must not
 * vote under its former id with an empty log.
 */
export const inOrder = (names: readonly string[]): readonly string[] =>
  names
    .filter((name) => isStateFile(name) || isReplicaFile(name))
    .sort((a, b) => Number(b === nodeFile) - Number(a === nodeFile));
