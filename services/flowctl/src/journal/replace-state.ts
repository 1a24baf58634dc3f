import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceFile, syncPath } from '@signaldb/runtime';
import type { FlowState } from '../state/state.ts';
import { keepFormerFiles } from './keep-former-files.ts';
import { serializeSnapshot, snapshotName } from './snapshot-file.ts';
import { restoredFile, restoredFileIn } from './state-files.ts';

/**
 * Replaces the control plane's state, or a node's copy of it. After an interruption, the folder has either the former state,
 * or all of the new one and `finishRestore` uses it.
 * @returns the folder with the former files
 */
export async function replaceState(dir: string, state: FlowState, nowMs: number): Promise<string> {
  await replaceFile(join(dir, restoredFile(nowMs)), serializeSnapshot({ lsn: 0, state }));
  return (await finishRestore(dir))!;
}

/**
 * Call this before the state is opened: an earlier restore may have been interrupted when its state was complete.
 * @returns the folder with the former files; undefined if there was nothing to do
 */
export async function finishRestore(dir: string): Promise<string | undefined> {
  const restored = restoredFileIn(dir);
  if (!restored) return undefined;
  const kept = await keepFormerFiles(dir, restored.atMs);
  await rename(join(dir, restored.name), join(dir, snapshotName(0)));
  await syncPath(dir);
  return kept;
}
