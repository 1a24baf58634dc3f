// Which files of a table exist in a store. One listing replaces a request for each file.
import { hash } from 'node:crypto';
import { ifPresent, type ObjectStore } from '@signaldb/object-store';

/** Stands for a key. It is shorter, and doesn't keep the response alive that the key was cut from. */
export const digestOf = (key: string): string => hash('sha256', key, 'buffer').toString('hex', 0, 12);

/** The size of a file, or undefined if it doesn't exist. */
export type SizeOf = (key: string) => Promise<number | undefined>;

/** Lists a directory. The returned function also finds files elsewhere. */
export async function takeInventory(store: ObjectStore, folder: string, signal: AbortSignal): Promise<SizeOf> {
  const sizes = new Map<string, number>();
  for await (const { key, size } of store.list(`${folder}/`, { signal })) sizes.set(digestOf(key), size);
  return async (key) =>
    key.startsWith(`${folder}/`) ? sizes.get(digestOf(key)) : (await ifPresent(store.stat(key, { signal })))?.size;
}
