import type { LoadTableResult } from '../catalog/catalog.ts';
import { unneededDeletes } from '../manifests/delete-files.ts';
import type { DataFile } from '../metadata/data-file.ts';
import { listFilesWithDeletes } from '../scan/plan-files.ts';
import { type ChangeFilesOptions, changeFiles, findFiles } from './change-files.ts';

export interface RemoveFilesOptions extends ChangeFilesOptions {
  /** The files to remove, as returned by a plan. */
  readonly remove: readonly DataFile[];
}

export interface RemoveFilesResult extends LoadTableResult {
  /** The files that were removed. Files that the table no longer had are left out. */
  readonly removed: readonly DataFile[];
}

/**
 * Removes files with all of their rows in one commit. If others commit at the same time, their files stay. The removed
 * files can be deleted once the snapshots that list them have expired. Throws CatalogError like `appendFiles`.
 */
export async function removeFiles(options: RemoveFilesOptions): Promise<RemoveFilesResult> {
  let removed: readonly DataFile[] = [];
  const { committed: _, ...result } = await changeFiles(options, async (base, manifests, reader) => {
    const found = await findFiles(base, manifests, options.remove, reader);
    removed = [...found.files.values()];
    if (removed.length === 0) return undefined;
    const { data, deletes } = await listFilesWithDeletes(base, reader);
    const left = data.filter(({ file }) => !found.files.has(file['file-path']));
    const remove = unneededDeletes(left, deletes);
    return { operation: 'delete', found, add: [], deletes: { add: [], remove } };
  });
  return { ...result, removed };
}
