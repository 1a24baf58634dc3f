import type { DataFile } from '../metadata/data-file.ts';
import type { Value } from '../schema/single-value.ts';
import { isDeletionVector } from './deletion-vector.ts';
import type { ResolvedEntry } from './manifest-cache.ts';

/** A file that lists deleted rows, by position or by equal values. */
export type DeleteFile = DataFile;

/** The reserved field ids of the columns `file_path` and `pos` of a position delete. */
export const deletedPathId = 2_147_483_546;
export const deletedPositionId = 2_147_483_545;

/** Delete files by the data files to which they apply. */
export interface DeleteIndex {
  /** Equality deletes of an unpartitioned spec, which apply to all data files. */
  readonly everywhere: readonly ResolvedEntry[];
  readonly byPartition: ReadonlyMap<string, readonly ResolvedEntry[]>;
}

export function indexDeletes(entries: readonly ResolvedEntry[]): DeleteIndex {
  const isGlobal = (entry: ResolvedEntry) =>
    entry.file.content === 'equality-deletes' && entry.file.partition.length === 0;
  return {
    everywhere: entries.filter(isGlobal),
    byPartition: Map.groupBy(
      entries.filter((entry) => !isGlobal(entry)),
      (entry) => partitionKey(entry.file),
    ),
  };
}

/** The delete files that apply to a data file. https://iceberg.apache.org/spec/#scan-planning */
export function deletesFor(data: ResolvedEntry, index: DeleteIndex): DeleteFile[] {
  if (index.everywhere.length === 0 && index.byPartition.size === 0) return [];
  const candidates = [...index.everywhere, ...(index.byPartition.get(partitionKey(data.file)) ?? [])];
  const files = candidates
    .filter((deletion) => {
      if (deletion.file.content === 'equality-deletes') return data.sequenceNumber < deletion.sequenceNumber;
      return data.sequenceNumber <= deletion.sequenceNumber && mayName(deletion.file, data.file['file-path']);
    })
    .map((deletion) => deletion.file);
  // A deletion vector contains what older files of position deletes name.
  if (!files.some(isDeletionVector)) return files;
  return files.filter((file) => file.content === 'equality-deletes' || isDeletionVector(file));
}

/** The URIs of the delete files that apply to any of some data files. */
export function deletesNeededBy(data: readonly ResolvedEntry[], deletes: readonly ResolvedEntry[]): Set<string> {
  const index = indexDeletes(deletes);
  const needed = new Set<string>();
  for (const entry of data) {
    if (needed.size === deletes.length) break; // Most apply to many files, of which there may be very many.
    for (const file of deletesFor(entry, index)) needed.add(file['file-path']);
  }
  return needed;
}

/** The URIs of the delete files that apply to none of the data files. */
export function unneededDeletes(data: readonly ResolvedEntry[], deletes: readonly ResolvedEntry[]): Set<string> {
  const needed = deletesNeededBy(data, deletes);
  return new Set(deletes.map(({ file }) => file['file-path']).filter((path) => !needed.has(path)));
}

/** Whether a file of position deletes can name rows of a data file. */
export function mayName(deletion: DataFile, path: string): boolean {
  if (deletion['referenced-data-file'] !== undefined) return deletion['referenced-data-file'] === path;
  const bytes = Buffer.from(path);
  const lower = deletion['lower-bounds']?.get(deletedPathId);
  const upper = deletion['upper-bounds']?.get(deletedPathId);
  const isBelow = lower && Buffer.compare(bytes, lower) < 0;
  // An upper bound may be truncated. A value that begins with the bound doesn't exceed it.
  const isAbove = upper && Buffer.compare(bytes.subarray(0, upper.length), upper) > 0;
  return !isBelow && !isAbove;
}

const partitionKey = (file: DataFile) => `${file['spec-id']}/${file.partition.map(valueKey).join('/')}`;

/** Whole numbers of one partition may be numbers and bigints: manifests that were read before a column became a long have numbers. */
const valueKey = (value: Value | null): string => `${typeof value === 'bigint' ? 'number' : typeof value}:${value}`;
