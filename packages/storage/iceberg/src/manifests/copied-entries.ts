import type { ManifestEntry } from '../metadata/data-file.ts';
import type { ResolvedEntry } from './manifest-cache.ts';

/** An entry for a file that is copied to another manifest. It keeps its origin. */
export function existingEntry(entry: ResolvedEntry): ManifestEntry {
  return {
    status: 'existing',
    'snapshot-id': entry.snapshotId,
    'sequence-number': entry.sequenceNumber,
    'file-sequence-number': entry.fileSequenceNumber,
    file: entry.file,
  };
}

/** An entry for a file that a snapshot removes. It has no bounds, since these may be the very values that were to be erased. */
export function deletedEntry(entry: ResolvedEntry, snapshotId: number): ManifestEntry {
  const { 'lower-bounds': _, 'upper-bounds': __, ...file } = entry.file;
  return { ...existingEntry(entry), status: 'deleted', 'snapshot-id': snapshotId, file };
}
