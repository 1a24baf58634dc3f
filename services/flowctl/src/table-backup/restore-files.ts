import { currentSnapshot, type TableMetadata } from '@signaldb/iceberg';
import { localFolders, type ObjectStore } from '@signaldb/object-store';
import { bytesText } from '@signaldb/operations';
import { diskSpace } from '@signaldb/runtime';
import type { Checksums } from './backup-layout.ts';
import { digestOf, takeInventory } from './inventory.ts';
import type { Progress } from './progress.ts';
import { checkFile, inParallel, isSound, type SnapshotFile, snapshotFiles } from './snapshot-files.ts';

export interface RestoreFilesOptions {
  readonly from: ObjectStore;
  readonly to: ObjectStore;
  /** The new key of a file. A file that names other files is changed there after it was copied. */
  readonly keyOf: (key: string, isChangedLater: boolean) => string;
  readonly checksums: Checksums;
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

/**
 * Verifies and copies the files of a backed-up table, and returns the size of its data and delete files. It keeps the sound
 * copies of an interrupted call, and leaves out damaged side files. Throws DamagedFileError, ObjectStoreError.
 */
export async function restoreFiles(metadata: TableMetadata, options: RestoreFilesOptions): Promise<number> {
  const { from, to, keyOf, checksums, progress, signal } = options;
  const folder = from.keyOf(metadata.location);
  await expectRoom(to, keyOf(folder, false), Number(currentSnapshot(metadata)?.summary?.['total-files-size'] ?? 0));
  const sizeOf = await takeInventory(from, folder, signal);
  const copySizeOf = await takeInventory(to, keyOf(folder, false), signal);
  let dataBytes = 0;
  async function restore(file: SnapshotFile): Promise<void> {
    if (file.isOptional && (await sizeOf(file.key)) === undefined) return;
    const key = keyOf(file.key, file.isRewritten === true);
    const check = { expected: checksums.get(digestOf(file.key)), signal };
    const copy = (await copySizeOf(key)) !== undefined && (await checkFile(to, { ...file, key }, check));
    const use = (path: string) => to.put(key, { path }, { signal });
    const result = copy && isSound(copy) && copy.isProven ? copy : await checkFile(from, file, { ...check, use });
    if (isSound(result)) progress.add(file, result.size);
    else if (!file.isOptional) throw result;
    dataBytes += file.entry?.['file-size-in-bytes'] ?? 0;
  }
  for await (const files of snapshotFiles(metadata, from)) await inParallel(files, restore);
  return dataBytes;
}

/** Throws an Error if a table would fill a local disk so far that writes are rejected. */
async function expectRoom(store: ObjectStore, folder: string, bytes: number): Promise<void> {
  const [dir] = localFolders(store);
  if (dir === undefined) return;
  const { freeBytes, reserveBytes } = await diskSpace(dir);
  let roomBytes = Math.max(0, freeBytes - 2 * reserveBytes);
  for await (const { size } of store.list(`${folder}/`)) roomBytes += size;
  if (bytes > roomBytes)
    throw new Error(
      `it needs ${bytesText(bytes)}, and the disk of ${dir} can spare ${bytesText(roomBytes)}: enlarge the disk, or restore into another installation`,
    );
}
