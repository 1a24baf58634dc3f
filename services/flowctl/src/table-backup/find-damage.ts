import type { TableMetadata } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import type { DamagedFileError } from '@signaldb/parquet';
import type { Progress } from './progress.ts';
import { checkFile, inParallel, isSound, type SnapshotFile, snapshotFiles } from './snapshot-files.ts';

export interface FindDamageOptions {
  readonly store: ObjectStore;
  /** The checksum that a backup has recorded for a file. Side files are read only if they have one. */
  readonly expectedOf?: (file: SnapshotFile) => number | undefined;
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

export interface Findings {
  readonly damaged: { readonly file: SnapshotFile; readonly damage: DamagedFileError }[];
  /** The number of data and delete files that no checksum covers. */
  unproven: number;
}

/** Reads all files of a table's current snapshot. Throws ObjectStoreError. */
export async function findDamage(
  metadata: TableMetadata,
  { store, expectedOf, progress, signal }: FindDamageOptions,
): Promise<Findings> {
  const findings: Findings = { damaged: [], unproven: 0 };
  async function check(file: SnapshotFile): Promise<void> {
    const expected = expectedOf?.(file);
    if (file.isOptional && expected === undefined) return;
    const result = await checkFile(store, file, { expected, signal });
    progress.add(file, isSound(result) ? result.size : 0);
    if (!isSound(result)) findings.damaged.push({ file, damage: result });
    else if (file.entry && !result.isProven) findings.unproven++;
  }
  for await (const files of snapshotFiles(metadata, store)) await inParallel(files, check);
  return findings;
}
