// Copies the files of one table into a backup. Backups share data files and side files, and a copy is replaced only if it
// is damaged. Files that name others have to be rewritten, so each backup has its own.
import type { TableMetadata } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { DamagedFileError } from '@signaldb/parquet';
import { type Checksums, markedKey, originalKeyOf } from './backup-layout.ts';
import { digestOf, type SizeOf, takeInventory } from './inventory.ts';
import type { Progress } from './progress.ts';
import {
  checkFile,
  inParallel,
  isSound,
  type SnapshotFile,
  type SoundFile,
  sizeProblem,
  snapshotFiles,
} from './snapshot-files.ts';

export interface CopyOptions {
  readonly store: ObjectStore;
  readonly backup: ObjectStore;
  /** Where the table's metadata file will be. */
  readonly metadataKey: string;
  /** The checksums of the table's last backup. */
  readonly earlier: Checksums;
  /** Whether copies that an earlier backup has verified are accepted by their size. */
  readonly quick?: boolean | undefined;
  readonly progress: Progress;
  readonly signal: AbortSignal;
  readonly print: (line: string) => void;
}

export interface Copied {
  /** The size of the shared files that had no intact copy yet. */
  newBytes: number;
  readonly checksums: Checksums;
  /** The keys of the copies that have other keys than their originals. */
  readonly renamed: Map<string, string>;
  /** The table's damaged files. */
  readonly damaged: DamagedFileError[];
  /** The damaged files that have no intact copy. */
  readonly lost: DamagedFileError[];
}

type Copying = CopyOptions & { readonly copied: Copied; readonly sizeOf: SizeOf; readonly copySizeOf: SizeOf };

/** Copies all files of a table's current snapshot, except for the metadata file. Throws ObjectStoreError. */
export async function copyTableFiles(metadata: TableMetadata, options: CopyOptions): Promise<Copied> {
  const { store, backup, progress, signal } = options;
  const copied: Copied = { newBytes: 0, checksums: new Map(), renamed: new Map(), damaged: [], lost: [] };
  const folder = store.keyOf(metadata.location);
  const sizeOf = await takeInventory(store, folder, signal);
  const copying = { ...options, copied, sizeOf, copySizeOf: await takeInventory(backup, folder, signal) };
  async function copy(file: SnapshotFile): Promise<void> {
    if (file.isOptional && (await sizeOf(file.key)) === undefined) return;
    const result = await (file.isRewritten ? copyForRewrite : copyShared)(copying, file);
    if (isSound(result)) progress.add(file, result.size);
    else if (!file.isOptional) copied.lost.push(result);
  }
  for await (const files of snapshotFiles(metadata, store)) await inParallel(files, copy);
  return { ...copied, damaged: [...copied.lost, ...copied.damaged] };
}

async function copyForRewrite({ store, backup, metadataKey, copied, signal }: Copying, file: SnapshotFile) {
  const target = markedKey(file.key, digestOf(metadataKey).slice(0, 8));
  const original = originalKeyOf(metadataKey, store.uri(file.key));
  async function use(path: string): Promise<void> {
    for (const key of [target, original]) await backup.put(key, { path }, { signal });
  }
  const result = await checkFile(store, file, { expected: undefined, signal, use });
  if (!isSound(result)) return result;
  copied.renamed.set(file.key, target);
  copied.checksums.set(digestOf(original), result.checksum);
  return result;
}

async function copyShared(copying: Copying, file: SnapshotFile) {
  const { store, backup, earlier, copied, signal, print } = copying;
  const expected = earlier.get(digestOf(file.sharedKey));
  let result = await checkCopy(copying, file, expected);
  if (result && isSound(result)) {
    if (!file.isOptional) await compareWithOriginal(copying, file, result);
  } else {
    const damage = result;
    const use = (path: string) => backup.put(file.sharedKey, { path }, { signal });
    result = await checkFile(store, file, { expected, signal, use });
    if (!isSound(result)) return result;
    if (damage) print(`Copied again: ${damage.message}`);
    copied.newBytes += result.size;
  }
  copied.checksums.set(digestOf(file.sharedKey), result.checksum);
  if (file.entry && file.sharedKey !== file.key) copied.renamed.set(file.key, file.sharedKey);
  return result;
}

/** Undefined if the file has no copy. */
async function checkCopy(
  { backup, copySizeOf, quick, signal }: Copying,
  file: SnapshotFile,
  expected: number | undefined,
) {
  const size = await copySizeOf(file.sharedKey);
  if (size === undefined) return undefined;
  if (quick && expected !== undefined && !sizeProblem(file, size)) return { size, checksum: expected, isProven: true };
  return checkFile(backup, { ...file, key: file.sharedKey }, { expected, signal });
}

/** The original is read only if no checksum vouches for the copy. Throws an Error if either may be the damaged one. */
async function compareWithOriginal(
  { store, backup, sizeOf, copied, signal }: Copying,
  file: SnapshotFile,
  copy: SoundFile,
): Promise<void> {
  const uri = store.uri(file.key);
  const problem = sizeProblem(file, await sizeOf(file.key));
  if (problem) copied.damaged.push(new DamagedFileError(uri, problem));
  if (problem || copy.isProven) return;
  const original = await checkFile(store, file, { expected: undefined, signal });
  if (!isSound(original)) copied.damaged.push(original);
  else if (original.checksum !== copy.checksum)
    throw new Error(
      `${uri} differs from its copy ${backup.uri(file.sharedKey)}, which has no checksum: compare their rows, and delete the damaged one`,
    );
}
