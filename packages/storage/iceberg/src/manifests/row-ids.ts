// The numbers that rows have in tables of format version 3. https://iceberg.apache.org/spec/#row-lineage

import { type Long, toLong } from '../json.ts';
import type { ManifestEntry } from '../metadata/data-file.ts';
import type { ManifestFile } from './manifest-list.ts';

const plus = (a: Long, b: number): Long => toLong(BigInt(a) + BigInt(b));

/** Gives numbers to the rows of manifests that have none yet. `rows` is how many numbers that takes. */
export function numberManifests(
  manifests: readonly ManifestFile[],
  nextRowId: Long,
): { readonly manifests: readonly ManifestFile[]; readonly rows: number } {
  let rows = 0;
  const numbered = manifests.map((manifest) => {
    if (manifest.content === 'deletes' || manifest['first-row-id'] !== undefined) return manifest;
    const first = plus(nextRowId, rows);
    rows += manifest['added-rows-count'] + manifest['existing-rows-count'];
    return { ...manifest, 'first-row-id': first };
  });
  return { manifests: numbered, rows };
}

/** Data files without a number of their own get one from their manifest, in its order. */
export function inheritRowIds(
  entries: readonly ManifestEntry[],
  { 'first-row-id': first }: Pick<ManifestFile, 'first-row-id'>,
): readonly ManifestEntry[] {
  if (first === undefined) return entries;
  let next = first;
  return entries.map((entry) => {
    if (entry.status === 'deleted' || entry.file['first-row-id'] !== undefined) return entry;
    const file = { ...entry.file, 'first-row-id': next };
    next = plus(next, file['record-count']);
    return { ...entry, file };
  });
}
