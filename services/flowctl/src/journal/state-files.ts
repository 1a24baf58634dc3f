import { existsSync, readdirSync } from 'node:fs';

/** The identity of a node of a replicated control plane. */
export const nodeFile = 'node.json';
/** The node's copy of the replicated log. */
export const replicaFolder = 'replicated';

/** Whether a control plane on one node writes a file with this name. */
export const isStateFile = (name: string): boolean => /^(snapshot-.*|journal|acknowledged)$/.test(name);
/** Whether a node of a replicated control plane writes a file with this name. */
export const isReplicaFile = (name: string): boolean => name === nodeFile || name === replicaFolder;

/** A complete state that is about to replace all others in the folder, as a snapshot. */
export const restoredFile = (atMs: number): string => `restored-${atMs}`;
export function restoredFileIn(dir: string): { readonly name: string; readonly atMs: number } | undefined {
  const name = namesIn(dir).find((found) => /^restored-\d+$/.test(found));
  return name === undefined ? undefined : { name, atMs: Number(name.slice(restoredFile(0).length - 1)) };
}

/** Whether a control plane on one node has written to the folder, even if its files are unreadable. */
export const hasOwnState = (dir: string): boolean =>
  namesIn(dir).some(isStateFile) || restoredFileIn(dir) !== undefined;
/** Whether a node of a replicated control plane has written to the folder. */
export const isOfNode = (dir: string): boolean => namesIn(dir).some(isReplicaFile);

const namesIn = (dir: string): string[] => (existsSync(dir) ? readdirSync(dir) : []);
