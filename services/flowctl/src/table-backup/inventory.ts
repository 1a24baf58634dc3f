// Which files of a table exist in a store and in its copy. Two listings replace several requests for each file.
import { hash } from 'node:crypto';
import { ifPresent, type ObjectStat, type ObjectStore } from '@signaldb/object-store';

/** A file of the source. */
export interface Presence {
  readonly size: number;
  readonly modifiedMs: number;
  /** Undefined if it has no copy. */
  copySize: number | undefined;
  isCopyOlder: boolean;
}

export interface InventoryOptions {
  readonly from: ObjectStore;
  readonly to: ObjectStore;
  /** The key of a file's copy. */
  readonly keyOf: (key: string) => string;
  readonly signal: AbortSignal;
}

/** Stands for a key in memory. It is shorter, and doesn't keep the response alive that the key was cut from. */
export const digestOf = (key: string): string => hash('sha256', key, 'buffer').toString('latin1', 0, 12);

/** Lists a folder and its copy. The returned function also finds files elsewhere, and throws for a missing required one. */
export async function takeInventory(
  folder: string,
  { from, to, keyOf, signal }: InventoryOptions,
): Promise<(file: { key: string; isOptional: boolean }, target: string) => Promise<Presence | undefined>> {
  const byTarget = new Map<string, Presence>();
  for await (const stat of from.list(`${folder}/`, { signal }))
    byTarget.set(digestOf(keyOf(stat.key)), presenceOf(stat));
  for await (const copy of to.list(`${keyOf(folder)}/`, { signal })) noteCopy(byTarget.get(digestOf(copy.key)), copy);
  return async ({ key, isOptional }, target) => {
    const listed = byTarget.get(digestOf(target));
    if (listed || (isOptional && key.startsWith(`${folder}/`))) return listed;
    const stat = await (isOptional ? ifPresent(from.stat(key, { signal })) : from.stat(key, { signal }));
    const presence = stat && presenceOf(stat);
    if (presence) noteCopy(presence, await ifPresent(to.stat(target, { signal })));
    return presence;
  };
}

const presenceOf = ({ size, modified }: ObjectStat): Presence => ({
  size,
  modifiedMs: modified.getTime(),
  copySize: undefined,
  isCopyOlder: false,
});

function noteCopy(presence: Presence | undefined, copy: ObjectStat | undefined): void {
  if (!presence || !copy) return;
  presence.copySize = copy.size;
  presence.isCopyOlder = copy.modified.getTime() < presence.modifiedMs;
}
