import { mkdtempDisposable, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  createManifestReader,
  currentSnapshot,
  type DataFile,
  isOwnDataFile,
  type TableMetadata,
} from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { isNotFound } from '@signaldb/object-store';
import { withSideFiles } from '@signaldb/tables';
import pMap from 'p-map';
import { takeInventory } from './inventory.ts';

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
  /** Of the files that had no copy yet. */
  readonly newBytes: number;
  /** The keys of the copied files that name others. */
  readonly toChange: ReadonlySet<string>;
}

/**
 * Copies all files of a table's current snapshot, except for the metadata file. Existing files are skipped, so that an
 * interrupted copy can be continued.
 */
export async function copyTableFiles(metadata: TableMetadata, options: CopyOptions): Promise<Copied> {
  const { from, to, keyOf, signal } = options;
  const total = { files: 0, bytes: 0, newBytes: 0, toChange: new Set<string>() };
  const find = await takeInventory(from.keyOf(metadata.location), { ...options, keyOf: (key) => keyOf(key, false) });
  await using folder = await mkdtempDisposable(join(tmpdir(), 'signaldb-copy-'));
  let count = 0;
  const copy = async (file: CopiedFile): Promise<void> => {
    signal.throwIfAborted();
    const target = keyOf(file.key, file.isRewritten);
    const found = await find(file, target);
    if (!found) return;
    const { size, copySize, isCopyOlder } = found;
    // A changed copy has another size. An earlier backup may need it as it is.
    const hasCopy = file.isRewritten ? copySize !== undefined : copySize === size && !(file.isForeign && isCopyOlder);
    if (!hasCopy) {
      const path = join(folder.path, String(++count));
      try {
        await from.download(file.key, path, { signal });
        await to.put(target, { path }, { signal });
      } catch (error) {
        if (file.isOptional && isNotFound(error)) return;
        throw error;
      } finally {
        await rm(path, { force: true });
      }
      total.newBytes += size;
      if (file.isRewritten) total.toChange.add(target);
    }
    total.files++;
    total.bytes += size;
  };
  for await (const files of snapshotFiles(metadata, from)) await inParallel(files, copy);
  return total;
}

/** Yields the files of a table's current snapshot, manifest by manifest, and each after those that it names. */
export async function* snapshotFiles(
  metadata: TableMetadata,
  store: ObjectStore,
  wantsManifest = async (_key: string) => true,
): AsyncGenerator<CopiedFile[]> {
  const snapshot = currentSnapshot(metadata);
  if (!snapshot) return;
  const reader = createManifestReader({ store, cacheBytesMax: 0 });
  for (const manifest of await reader.list(snapshot, metadata)) {
    const key = store.keyOf(manifest['manifest-path']);
    if (!(await wantsManifest(key))) continue;
    const entries = (await reader.entries(manifest, metadata, [])).filter(({ status }) => status !== 'deleted');
    yield entries.flatMap(({ file }) => filesOf(store.keyOf(file['file-path']), file));
    yield [{ key, isRewritten: true, isOptional: false }];
  }
  yield [{ key: store.keyOf(snapshot['manifest-list']), isRewritten: true, isOptional: false }];
}

interface CopiedFile {
  readonly key: string;
  /** The data file that it belongs to. */
  readonly dataKey?: string;
  /** Whether the file names other files, so that its copy has to be changed. */
  readonly isRewritten: boolean;
  readonly isOptional: boolean;
  /** Other engines may use a name again for other content. */
  readonly isForeign?: boolean;
}

/** Whether a delete file names data files. Deletion vectors don't, because the manifest does. */
const namesFiles = (file: DataFile): boolean => file.content === 'position-deletes' && file['file-format'] !== 'PUFFIN';

/** A data file with its side files. */
function filesOf(key: string, file: DataFile): CopiedFile[] {
  const isRewritten = namesFiles(file);
  const isForeign = !isOwnDataFile(file);
  const files = isRewritten ? [key] : withSideFiles(key);
  return files.map((each) => ({ key: each, dataKey: key, isRewritten, isForeign, isOptional: each !== key }));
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
