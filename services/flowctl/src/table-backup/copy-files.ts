import { mkdtempDisposable, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createManifestReader, currentSnapshot, type DataFile, type TableMetadata } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { ifPresent, isNotFound } from '@signaldb/object-store';
import { withSideFiles } from '@signaldb/tables';
import pMap from 'p-map';

/** The number of files that are copied at the same time. */
const copiesAtOnce = 8;

export interface CopyOptions {
  readonly from: ObjectStore;
  readonly to: ObjectStore;
  /** The new key of a file. A file that names other files is changed there after it was copied. */
  readonly keyOf: (key: string, isChangedLater: boolean) => string;
  readonly signal: AbortSignal;
}

export interface Copied {
  readonly files: number;
  readonly bytes: number;
}

/**
 * Copies all files of a table's current snapshot, except for the metadata file. Existing files are skipped, so that an
 * interrupted copy can be continued.
 */
export async function copyTableFiles(metadata: TableMetadata, options: CopyOptions): Promise<Copied> {
  const { from, signal } = options;
  const total = { files: 0, bytes: 0 };
  const snapshot = currentSnapshot(metadata);
  if (!snapshot) return total;
  await using folder = await mkdtempDisposable(join(tmpdir(), 'signaldb-copy-'));
  let count = 0;
  const copy = async ({ key, isRewritten, isOptional }: CopiedFile): Promise<void> => {
    signal.throwIfAborted();
    const path = join(folder.path, String(++count));
    try {
      total.bytes += await copyFile(options, key, { path, isRewritten });
      total.files++;
    } catch (error) {
      if (!isOptional || !isNotFound(error)) throw error;
    } finally {
      await rm(path, { force: true });
    }
  };
  const reader = createManifestReader({ store: from, cacheBytesMax: 0 });
  const manifests = await reader.list(snapshot, metadata);
  await inParallel([snapshot['manifest-list'], ...manifests.map((manifest) => manifest['manifest-path'])], (uri) =>
    copy({ key: from.keyOf(uri), isRewritten: true, isOptional: false }),
  );
  for (const manifest of manifests) {
    const entries = (await reader.entries(manifest, metadata)).filter(({ status }) => status !== 'deleted');
    await inParallel(
      entries.flatMap(({ file }) => filesOf(from.keyOf(file['file-path']), namesFiles(file))),
      copy,
    );
  }
  return total;
}

interface CopiedFile {
  readonly key: string;
  /** Whether the file names other files, so that its copy has to be changed. */
  readonly isRewritten: boolean;
  readonly isOptional: boolean;
}

/** Whether a delete file names data files. Deletion vectors don't, because the manifest does. */
const namesFiles = (file: DataFile): boolean => file.content === 'position-deletes' && file['file-format'] !== 'PUFFIN';

/** A data file with its side files. Files of other engines have none. */
function filesOf(key: string, isRewritten: boolean): CopiedFile[] {
  const files = isRewritten ? [key] : withSideFiles(key);
  return files.map((each) => ({ key: each, isRewritten, isOptional: each !== key }));
}

/** Returns the size of the file. */
async function copyFile(
  { from, to, keyOf, signal }: CopyOptions,
  key: string,
  { path, isRewritten }: { readonly path: string; readonly isRewritten: boolean },
): Promise<number> {
  const { size } = await from.stat(key, { signal });
  const target = keyOf(key, isRewritten);
  if (!isRewritten && (await sizeOf(to, target, signal)) === size) return size;
  await from.download(key, path, { signal });
  await to.put(target, { path }, { signal });
  return size;
}

async function sizeOf(store: ObjectStore, key: string, signal: AbortSignal): Promise<number | undefined> {
  return (await ifPresent(store.stat(key, { signal })))?.size;
}

/** Deletes a table's folder as far as possible. */
export async function deleteFolder(store: ObjectStore, folder: string): Promise<void> {
  try {
    for await (const { key } of store.list(`${folder}/`, { includeForeign: true })) await store.delete([key]);
  } catch {
    // The caller reports the error because of which the folder is deleted.
  }
}

/**
 * Processes a few elements at the same time. After a failure, it starts no more of them, and rejects when the running
 * ones have ended.
 */
export async function inParallel<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const errors: unknown[] = [];
  await pMap(items, (item) => (errors.length > 0 ? undefined : work(item).catch((error) => void errors.push(error))), {
    concurrency: copiesAtOnce,
  });
  if (errors.length > 0) throw errors[0];
}
