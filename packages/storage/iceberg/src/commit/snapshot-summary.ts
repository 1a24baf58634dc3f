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
  const [byValue, byPosition] = [true, false].map((isByValue) =>
    deletes.removed.filter(({ content }) => (content === 'equality-deletes') === isByValue),
  ) as [DataFile[], DataFile[]];
  const changed = [...added, ...removed, ...deletes.added, ...deletes.removed];
  const partitions = new Set(changed.map((file) => file.partition.map(String).join('/')));
  const counts: Record<string, number> = {
    ...nonZero({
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
    }),
    'changed-partition-count': partitions.size,
    ...total('total-data-files', parent, added.length - removed.length),
    ...total('total-records', parent, totalRows(added) - totalRows(removed)),
    ...total(
      'total-files-size',
      parent,
      totalBytes([...added, ...deletes.added]) - totalBytes([...removed, ...deletes.removed]),
    ),
    ...total('total-delete-files', parent, deletes.added.length - deletes.removed.length),
    ...total('total-position-deletes', parent, totalRows(deletes.added) - totalRows(byPosition)),
    ...total('total-equality-deletes', parent, -totalRows(byValue)),
  };
  return { ...extra, ...mapValues(counts, String), operation };
}

export const totalRows = (files: readonly Counted[]): number =>
  files.reduce((sum, file) => sum + file['record-count'], 0);
export const totalBytes = (files: readonly Counted[]): number =>
  files.reduce((sum, file) => sum + file['file-size-in-bytes'], 0);

function total(key: string, parent: Snapshot | undefined, change: number): Record<string, number> {
  const before = parent ? Number(parent.summary?.[key] ?? Number.NaN) : 0;
  return Number.isFinite(before) ? { [key]: before + change } : {};
}

function nonZero(counts: Record<string, number>): Record<string, number> {
  return Object.fromEntries(Object.entries(counts).filter(([, count]) => count !== 0));
}

function mapValues<A, B>(record: Record<string, A>, convert: (value: A) => B): Record<string, B> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, convert(value)]));
}
