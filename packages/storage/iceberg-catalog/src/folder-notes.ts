// Notes about folders that have files of a table, although no pointer of the catalog leads there. They are in the object
// store, so they outlive the process.

import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { TableIdentifier, TableMetadata } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { readString } from '@signaldb/object-store';
import { storeFailure } from './store-failure.ts';

export interface FolderNote {
  /**
   * `moved`: the table has another folder now, and its older files are still in this one. `purged`: the table was dropped,
   * and its files are being deleted.
   */
  readonly kind: 'moved' | 'purged';
  readonly namespace: string;
  readonly table: string;
  readonly uuid: string;
  /** The folder's key in the store. */
  readonly folder: string;
}

const root = 'dropped/';
const pattern = /^dropped\/[^/]+\/folder-[0-9a-f]+\.json$/;

function keyOf({ kind, namespace, uuid, folder }: FolderNote): string {
  const id = createHash('sha256')
    .update(JSON.stringify([kind, uuid, folder]))
    .digest('hex');
  return `${root}${namespace}/folder-${id.slice(0, 32)}.json`;
}

/** The notes that this process has read, by their keys. A note with the same key is about the same folder. */
const notesRead = new WeakMap<ObjectStore, Map<string, FolderNote>>();
const readsAtOnce = 16;

/** The note about the present folder of a table. */
export const folderNote = (
  store: ObjectStore,
  kind: FolderNote['kind'],
  { namespace, name: table }: TableIdentifier,
  { location, 'table-uuid': uuid }: TableMetadata,
): FolderNote => ({ kind, namespace, table, uuid, folder: store.keyOf(location) });

/** Writes such a note. Throws ServiceUnavailableException, as do the other functions. */
export async function writeFolderNote(
  store: ObjectStore,
  kind: FolderNote['kind'],
  table: TableIdentifier,
  metadata: TableMetadata,
): Promise<FolderNote> {
  const note = folderNote(store, kind, table, metadata);
  await reaching(() => store.put(keyOf(note), Buffer.from(JSON.stringify(note))));
  return note;
}

/** Whether a note is still in the store. */
export const hasFolderNote = async (store: ObjectStore, note: FolderNote): Promise<boolean> =>
  (await folderNotes(store, note.namespace)).some((one) => isDeepStrictEqual(one, note));

export async function removeFolderNote(store: ObjectStore, note: FolderNote): Promise<void> {
  await reaching(() => store.delete([keyOf(note)]));
  notesRead.get(store)?.delete(keyOf(note));
}

/** The notes of a namespace, or of all. Each is read only once, because there is one for each table that was moved. */
export const folderNotes = (store: ObjectStore, namespace?: string): Promise<FolderNote[]> =>
  reaching(async () => {
    const keys: string[] = [];
    for await (const { key } of store.list(namespace === undefined ? root : `${root}${namespace}/folder-`))
      if (pattern.test(key)) keys.push(key);
    const notes: (FolderNote | undefined)[] = [];
    for (let i = 0; i < keys.length; i += readsAtOnce)
      notes.push(...(await Promise.all(keys.slice(i, i + readsAtOnce).map((key) => readNote(store, key)))));
    return notes.filter((note) => note !== undefined);
  });

/** Returns undefined if the note was removed in the meantime. */
async function readNote(store: ObjectStore, key: string): Promise<FolderNote | undefined> {
  const known = notesRead.get(store) ?? new Map<string, FolderNote>();
  notesRead.set(store, known);
  const before = known.get(key);
  if (before) return before;
  const json = await readString(store, key);
  if (json !== undefined) known.set(key, JSON.parse(json));
  return known.get(key);
}

async function reaching<T>(call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (cause) {
    throw storeFailure('the notes about directories', cause);
  }
}
