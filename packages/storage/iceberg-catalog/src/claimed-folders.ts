import { isCatalogError, isViewFile } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { type FolderNote, folderNotes } from './folder-notes.ts';
import { createMetadataFiles } from './metadata-files.ts';
import type { PointerStore } from './pointers.ts';

interface Deps {
  readonly store: ObjectStore;
  readonly pointers: PointerStore;
}

/**
 * Whether the folder of a note is still closed to other tables. The older files of a moved table belong to it as long as it
 * is in the catalog, or is being purged. If it was dropped without its files, nothing deletes them, here or in its last
 * folder. The note stays nevertheless: it counts again if the table is registered again. Throws ServiceUnavailableException.
 */
export async function isClaimed(deps: Deps, note: FolderNote): Promise<boolean> {
  if (note.kind === 'purged' || (await mayHaveTable(deps, note))) return true;
  // A purge writes its note before it drops the table, so this order finds it.
  const notes = await folderNotes(deps.store, note.namespace);
  return notes.some((one) => one.kind === 'purged' && one.uuid === note.uuid);
}

/** Whether a table is in the catalog, under whatever name. A table whose metadata can't be read may be this one. */
async function mayHaveTable({ store, pointers }: Deps, { namespace, table, uuid }: FolderNote): Promise<boolean> {
  const files = createMetadataFiles(store);
  const entries = await pointers.entries(namespace);
  // It probably still has its name.
  for (const location of [entries.get(table) ?? [], ...entries.values()].flat()) {
    if (isViewFile(location)) continue;
    try {
      if ((await files.read(location))['table-uuid'] === uuid) return true;
    } catch (error) {
      if (isCatalogError(error, 'ServiceUnavailableException')) throw error;
      return true;
    }
  }
  return false;
}
