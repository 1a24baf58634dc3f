// Lists the files of a table's current snapshot, and reads them with all checks.
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  AvroError,
  createManifestReader,
  currentSnapshot,
  type DataFile,
  isOwnDataFile,
  type Long,
  type TableMetadata,
} from '@signaldb/iceberg';
import { isNotFound, type ObjectStore } from '@signaldb/object-store';
import { checksumOfFile, DamagedFileError, openDiskFile, ParquetError, verifyFile } from '@signaldb/parquet';
import { indexObjectOf, parseRoot, rootNameOf } from '@signaldb/side-files/trace-index';
import { withSideFiles } from '@signaldb/tables';
import pMap from 'p-map';

const filesAtOnce = 8;

/** A data file, a delete file, a side file, an object of the day index, a manifest or a manifest list. */
export interface SnapshotFile {
  readonly key: string;
  /** Its key in a backup's directory, unless it is rewritten. No other content ever gets this key. */
  readonly sharedKey: string;
  /** Its entry in a manifest. */
  readonly entry?: DataFile;
  /** Whether it names other files, so that a copy has to be changed. */
  readonly isRewritten?: boolean;
  /** Set for a side file or an object of the day index, which may not exist. */
  readonly isOptional?: boolean;
  /** Set for a manifest or a list that can't be read. The files that it names are unknown. */
  readonly damage?: DamagedFileError;
}

/** Yields the files manifest by manifest. Throws ObjectStoreError. */
export async function* snapshotFiles(metadata: TableMetadata, store: ObjectStore): AsyncGenerator<SnapshotFile[]> {
  const snapshot = currentSnapshot(metadata);
  if (!snapshot) return;
  // No tag keeps the index, so it comes before maintenance replaces its objects.
  yield await indexFiles(metadata, store);
  const reader = createManifestReader({ store, cacheBytesMax: 0 });
  async function read<T>(uri: string, reading: Promise<readonly T[]>): Promise<[SnapshotFile, readonly T[]]> {
    const found = await reading.catch((error) => asDamage(uri, error));
    const file = { key: store.keyOf(uri), sharedKey: store.keyOf(uri), isRewritten: true };
    return found instanceof DamagedFileError ? [{ ...file, damage: found }, []] : [file, found];
  }
  const [list, manifests] = await read(snapshot['manifest-list'], reader.list(snapshot, metadata));
  for (const manifest of manifests) {
    const [own, entries] = await read(manifest['manifest-path'], reader.entries(manifest, metadata, []));
    const live = entries.filter(({ status }) => status !== 'deleted');
    yield [...live.flatMap(({ file, snapshotId }) => filesOf(store.keyOf(file['file-path']), file, snapshotId)), own];
  }
  yield [list];
}

/** The objects of the day index. A table is complete without them, but building them again may take days. */
async function indexFiles({ location, properties }: TableMetadata, store: ObjectStore): Promise<SnapshotFile[]> {
  const name = rootNameOf(properties);
  if (name === undefined) return [];
  const keyOf = (object: string): string => indexObjectOf(store.keyOf(location), object);
  const root = await store
    .get(keyOf(name))
    .then(parseRoot)
    .catch((error) => asDamage(store.uri(keyOf(name)), error));
  const segments = root instanceof DamagedFileError ? [] : [...root.segments, ...(root.rollUps ?? [])];
  return [{ name }, ...segments].map((one) => ({ key: keyOf(one.name), sharedKey: keyOf(one.name), isOptional: true }));
}

/** A file with its side files. */
function filesOf(key: string, entry: DataFile, snapshotId: Long): SnapshotFile[] {
  // Deletion vectors name no data files, because the manifest does.
  const isRewritten = entry.content === 'position-deletes' && entry['file-format'] !== 'PUFFIN';
  if (entry.content !== 'data') return [{ key, sharedKey: key, entry, isRewritten }];
  // Other engines may use a name again for other content.
  const version = `.v${snapshotId}.${entry['file-format'].toLowerCase()}`;
  const sharedKey = isOwnDataFile(entry) || key.endsWith(version) ? key : key + version;
  return withSideFiles(key).map((each) =>
    each === key
      ? { key, sharedKey, entry }
      : { key: each, sharedKey: sharedKey + each.slice(key.length), isOptional: true },
  );
}

/** Throws the error again unless the file itself is its cause. */
function asDamage(uri: string, error: unknown): DamagedFileError {
  if (isNotFound(error)) return new DamagedFileError(uri, 'it is missing');
  if (!(error instanceof ParquetError || error instanceof AvroError)) throw error;
  return new DamagedFileError(uri, error.message.replace(`${uri}: `, ''));
}

/** What is wrong with a file, as far as its size shows it. */
export function sizeProblem({ entry }: SnapshotFile, size: number | undefined): string | undefined {
  if (size === undefined) return 'it is missing';
  const listed = entry?.content === 'data' ? entry['file-size-in-bytes'] : size;
  return size === listed ? undefined : `it has ${size} bytes, and its manifest says ${listed}`;
}

/** A file in which no damage was found. */
export interface SoundFile {
  readonly size: number;
  /** The CRC-32 of all its bytes. */
  readonly checksum: number;
  /** Whether it was compared with a checksum that covers all of it. */
  readonly isProven: boolean;
}

interface CheckOptions {
  /** The checksum that a backup has recorded. */
  readonly expected: number | undefined;
  readonly signal: AbortSignal;
  /** Gets a temporary copy with the checked bytes, if they are sound. */
  readonly use?: (path: string) => Promise<void>;
}

/** Reads a whole file, and returns its damage if it has any. Throws ObjectStoreError. */
export async function checkFile(
  store: ObjectStore,
  file: SnapshotFile,
  { expected, signal, use }: CheckOptions,
): Promise<SoundFile | DamagedFileError> {
  if (file.damage) return file.damage;
  await using folder = await mkdtempDisposable(join(tmpdir(), 'signaldb-copy-'));
  const path = join(folder.path, 'file');
  async function check(): Promise<SoundFile> {
    await store.download(file.key, path, { signal });
    await using copy = await openDiskFile(path);
    const problem = sizeProblem(file, copy.size);
    if (problem) throw new ParquetError(problem);
    const checksum = await checksumOfFile(copy);
    if (checksum !== (expected ?? checksum)) throw new ParquetError('it has changed since it was backed up');
    const isProven = expected !== undefined || (file.entry?.['file-format'] === 'PARQUET' && (await verifyFile(copy)));
    return { size: copy.size, checksum, isProven };
  }
  const result = await check().catch((error) => asDamage(store.uri(file.key), error));
  if (isSound(result)) await use?.(path);
  return result;
}

/** Tells the results of `checkFile` apart. */
export const isSound = (result: SoundFile | DamagedFileError): result is SoundFile =>
  !(result instanceof DamagedFileError);

/**
 * Processes a few elements at the same time. After a failure, it starts no more of them, and rejects when the running
 * ones have ended.
 */
export async function inParallel<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const errors: unknown[] = [];
  await pMap(items, (item) => (errors.length > 0 ? undefined : work(item).catch((error) => void errors.push(error))), {
    concurrency: filesAtOnce,
  });
  if (errors.length > 0) throw errors[0];
}
