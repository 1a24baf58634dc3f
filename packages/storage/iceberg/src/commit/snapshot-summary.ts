import type { DataFile } from '../metadata/data-file.ts';
import type { Operation, Snapshot, SnapshotSummary } from '../metadata/snapshot.ts';

type Counted = Pick<DataFile, 'record-count' | 'file-size-in-bytes' | 'partition'>;

/**
 * The summary of a commit: what was added and removed, and the new totals if those of the parent are known.
 * https://iceberg.apache.org/spec/#optional-snapshot-summary-fields
 */
export function summarizeCommit(options: {
  readonly operation: Operation;
  readonly parent: Snapshot | undefined;
  readonly added: readonly Counted[];
  readonly removed?: readonly Counted[];
  /** Files of position deletes that the commit adds, and delete files that it removes. */
  readonly deletes?: { readonly added: readonly Counted[]; readonly removed: readonly DataFile[] };
  readonly extra?: Readonly<Record<string, string>>;
}): SnapshotSummary {
  const { operation, parent, added, removed = [], deletes = { added: [], removed: [] }, extra = {} } = options;
  const byValue = deletes.removed.filter(({ content }) => content === 'equality-deletes');
  const byPosition = deletes.removed.filter(({ content }) => content !== 'equality-deletes');
  const changed = [...added, ...removed, ...deletes.added, ...deletes.removed];
  const partitions = new Set(changed.map((file) => file.partition.map(String).join('/')));
  const counts = {
    'added-data-files': added.length,
    'deleted-data-files': removed.length,
    'added-records': totalRows(added),
    'deleted-records': totalRows(removed),
    'added-delete-files': deletes.added.length,
    'added-position-delete-files': deletes.added.length,
    'removed-delete-files': deletes.removed.length,
    'removed-position-delete-files': byPosition.length,
    'removed-equality-delete-files': byValue.length,
    'added-position-deletes': totalRows(deletes.added),
    'removed-position-deletes': totalRows(byPosition),
    'removed-equality-deletes': totalRows(byValue),
    'added-files-size': totalBytes([...added, ...deletes.added]),
    'removed-files-size': totalBytes([...removed, ...deletes.removed]),
  };
  const growth = {
    'total-data-files': added.length - removed.length,
    'total-records': totalRows(added) - totalRows(removed),
    'total-files-size': counts['added-files-size'] - counts['removed-files-size'],
    'total-delete-files': deletes.added.length - deletes.removed.length,
    'total-position-deletes': totalRows(deletes.added) - totalRows(byPosition),
    'total-equality-deletes': -totalRows(byValue),
  };
  const summary = { ...extra };
  for (const [key, count] of Object.entries(counts)) if (count !== 0) summary[key] = String(count);
  summary['changed-partition-count'] = String(partitions.size);
  for (const [key, change] of Object.entries(growth)) {
    const before = parent ? Number(parent.summary?.[key] ?? Number.NaN) : 0;
    if (Number.isFinite(before)) summary[key] = String(before + change);
  }
  return { ...summary, operation };
}

export const totalRows = (files: readonly Counted[]): number =>
  files.reduce((sum, file) => sum + file['record-count'], 0);
export const totalBytes = (files: readonly Counted[]): number =>
  files.reduce((sum, file) => sum + file['file-size-in-bytes'], 0);
