import { deletedEntry, existingEntry } from '../manifests/copied-entries.ts';
import { hasLiveFiles, type ManifestFile } from '../manifests/manifest-list.ts';
import type { DataFile, NewDeleteFile } from '../metadata/data-file.ts';
import { mergeManifests } from './merge-manifests.ts';
import { type CommitFiles, writeAdded, writeEntries } from './new-snapshot.ts';

/** Rows that a commit deletes by their positions. */
export interface RowDeletes {
  /** Files in the store that no other commit uses. They are deleted if the commit is refused. */
  readonly add: readonly NewDeleteFile[];
  /** URIs of delete files that are no longer needed. */
  readonly remove: ReadonlySet<string>;
  /**
   * Whether the added data files already lack the rows that older delete files name. They then get the sequence number of
   * the commit, so that those delete files don't apply to them.
   */
  readonly areApplied?: boolean;
}

export interface DeleteManifests {
  /** The manifests of all delete files that the table has after the commit. */
  readonly manifests: readonly ManifestFile[];
  /** The files that the commit removes. */
  readonly removed: readonly DataFile[];
}

/** Writes the manifests of the delete files of a commit. `before` has all manifests of the snapshot before it. */
export async function writeDeleteManifests(
  commit: CommitFiles,
  before: readonly ManifestFile[],
  { add, remove }: RowDeletes = { add: [], remove: new Set() },
): Promise<DeleteManifests> {
  const { base, reader, writer, written } = commit;
  const manifests: ManifestFile[] = [];
  const untouched: ManifestFile[] = [];
  const removed: DataFile[] = [];
  written.push(...add.map((file) => file['file-path']));
  for (const manifest of before) {
    if (manifest.content !== 'deletes' || !hasLiveFiles(manifest)) continue;
    const entries = remove.size > 0 ? await reader.entries(manifest, base) : [];
    const live = entries.filter((entry) => entry.status !== 'deleted');
    const gone = new Set(live.filter((entry) => remove.has(entry.file['file-path'])));
    removed.push(...[...gone].map(({ file }) => file));
    if (gone.size === 0) untouched.push(manifest);
    else {
      const changed = live.map((entry) =>
        gone.has(entry) ? deletedEntry(entry, writer.snapshotId) : existingEntry(entry),
      );
      manifests.push(await writeEntries(commit, manifest['partition-spec-id'], changed, 'deletes'));
    }
  }
  manifests.push(...(await writeAdded(commit, add, 'position-deletes')));
  return { manifests: [...(await mergeManifests(commit, untouched)), ...manifests], removed };
}
