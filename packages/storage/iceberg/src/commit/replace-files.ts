import type { LoadTableResult } from '../catalog/catalog.ts';
import { deletesNeededBy, unneededDeletes } from '../manifests/delete-files.ts';
import type { ManifestReader, ResolvedEntry } from '../manifests/manifest-cache.ts';
import type { DataFile, NewDataFile } from '../metadata/data-file.ts';
import type { TableMetadata } from '../metadata/table-metadata.ts';
import { listFilesWithDeletes } from '../scan/plan-files.ts';
import { type ChangeFilesOptions, changeFiles, findFiles } from './change-files.ts';
import type { RowDeletes } from './delete-manifests.ts';

export interface ReplaceFilesOptions extends ChangeFilesOptions {
  /** The files to remove, as returned by a plan. */
  readonly remove: readonly DataFile[];
  readonly add: readonly NewDataFile[];
  /**
   * URIs of the delete files that were applied to the old files, so that `add` lacks the rows that they name. The new files
   * then get the sequence number of the commit, so that these delete files don't apply to them. The call fails if the old
   * files have other delete files by then.
   */
  readonly applied?: ReadonlySet<string>;
  /**
   * The rows that are deleted together with the replacement, among them those of `add` that were deleted from the old files in the meantime. Called for
   * each version of the table for which the commit is prepared. Without it, the call fails if rows of the old files were deleted by position since they
   * were read, and delete files that apply to no other file are removed.
   */
  readonly deletes?: (base: TableMetadata) => Promise<RowDeletes>;
}

/** A file to replace is no longer in the table, or some of its rows were deleted in the meantime. */
export class FilesChangedError extends Error {
  override readonly name = 'FilesChangedError';
  readonly code = 'FILES_CHANGED';
}

/**
 * Replaces files by others with the same rows (compaction), so the content of the table doesn't change. New files get
 * the highest sequence number of the old ones, so that later equality deletes still apply. Throws FilesChangedError,
 * and CatalogError like `appendFiles`.
 */
export const replaceFiles = (options: ReplaceFilesOptions): Promise<LoadTableResult> => exchange(options, 'replace');

/**
 * Replaces files by others that lack some of their rows, or have other values. Everything else is as for `replaceFiles`.
 */
export const overwriteFiles = (options: ReplaceFilesOptions): Promise<LoadTableResult> =>
  exchange(options, 'overwrite');

async function exchange(options: ReplaceFilesOptions, operation: 'replace' | 'overwrite'): Promise<LoadTableResult> {
  const { remove, add, deletes, applied } = options;
  const { committed: _, ...result } = await changeFiles(options, async (base, manifests, reader) => {
    const found = await findFiles(base, manifests, remove, reader);
    const missing = new Set(remove.map((file) => file['file-path'])).size - found.files.size;
    if (missing > 0) throw new FilesChangedError(`${missing} of the files aren't in the table any more`);
    const deleted = deletes ? await deletes(base) : await appliedDeletes(base, found.files, applied, reader);
    return { operation, found, add, deletes: deleted, isNew: deleted.areApplied === true };
  });
  return result;
}

/** The delete files that aren't needed without the old files. */
async function appliedDeletes(
  base: TableMetadata,
  removed: ReadonlyMap<string, DataFile>,
  applied: ReadonlySet<string> | undefined,
  reader: ManifestReader,
): Promise<RowDeletes> {
  const { data, deletes } = await listFilesWithDeletes(base, reader);
  const isOld = ({ file }: ResolvedEntry) => removed.has(file['file-path']);
  const ofOld = deletesNeededBy(data.filter(isOld), deletes);
  const isUnknown = ({ file }: ResolvedEntry) => ofOld.has(file['file-path']) && !applied?.has(file['file-path']);
  // Position deletes refer to rows by file, so they wouldn't apply to the new files. Equality deletes do if these have the old sequence number.
  const isLost = (entry: ResolvedEntry) => applied !== undefined || entry.file.content === 'position-deletes';
  const unknown = deletes.filter(isUnknown);
  if (unknown.some(isLost)) throw new FilesChangedError('Rows of the files were deleted');
  const others = data.filter((entry) => !isOld(entry));
  return {
    areApplied: applied !== undefined,
    add: [],
    remove: unneededDeletes(
      others,
      deletes.filter((entry) => !unknown.includes(entry)),
    ),
  };
}
