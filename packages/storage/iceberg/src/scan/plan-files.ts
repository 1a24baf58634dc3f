import type { ObjectStore } from '@signaldb/object-store';
import pMap from 'p-map';
import { CatalogError } from '../catalog-error.ts';
import type { Long } from '../json.ts';
import { type DeleteFile, type DeleteIndex, deletesFor, indexDeletes } from '../manifests/delete-files.ts';
import { isDeletionVector, isLargeVector } from '../manifests/deletion-vector.ts';
import { createManifestReader, type ManifestReader, type ResolvedEntry } from '../manifests/manifest-cache.ts';
import { hasLiveFiles, type ManifestFile } from '../manifests/manifest-list.ts';
import type { DataFile } from '../metadata/data-file.ts';
import type { Snapshot } from '../metadata/snapshot.ts';
import { currentSnapshot, snapshotById, type TableMetadata } from '../metadata/table-metadata.ts';
import { bindRanges, type ColumnRange, mayDeleteFrom, mayMatchEntry, mayMatchManifest } from './pruning.ts';

export interface PlanFilesOptions {
  readonly metadata: TableMetadata;
  readonly store: ObjectStore;
  /** Keeps manifests between plans. Without a reader, each plan fetches them. */
  readonly reader?: ManifestReader | undefined;
  /** Default: the current snapshot. */
  readonly snapshotId?: Long | undefined;
  /** Conditions that all requested rows meet. Files that can't have such rows are left out. */
  readonly where?: readonly ColumnRange[] | undefined;
  /**
   * Makes the entries slim: they have the sizes, counts and bounds of only these field ids, and of the columns in `where`.
   * A slim entry takes about 1 kB, and a whole one 340 bytes more for each column.
   */
  readonly metricsOf?: readonly number[] | undefined;
  /** Further conditions on the manifests of data files, and on these files. They apply manifest by manifest. */
  readonly keepsManifest?: ((manifest: ManifestFile) => boolean) | undefined;
  readonly keepsFile?: ((planned: PlannedFile) => boolean) | undefined;
  /**
   * The kinds of delete files that the caller applies. If others are needed, the plan states that the files can't be
   * read correctly.
   */
  readonly supports?:
    | {
        readonly positionDeletes?: boolean;
        readonly equalityDeletes?: boolean;
        readonly deletionVectors?: boolean;
      }
    | undefined;
}

/** A file to read, and the delete files that have to be applied to it. */
export interface PlannedFile {
  readonly file: DataFile;
  readonly sequenceNumber: number;
  /** The sequence number of the snapshot that added the file. Its rows may be older. */
  readonly fileSequenceNumber: number;
  /** The snapshot that added the file. */
  readonly snapshotId?: Long;
  readonly deletes: readonly DeleteFile[];
}

export interface FilePlan {
  /** Undefined if the table has no snapshot yet. */
  readonly snapshot: Snapshot | undefined;
  readonly files: readonly PlannedFile[];
  /** Why reading these files wouldn't return the table's rows. Empty if it does. Callers must check it. */
  readonly unsupported: readonly string[];
}

/**
 * Determines from manifests alone which files have the requested rows. Throws CatalogError if the snapshot doesn't
 * exist.
 */
export async function planFiles(options: PlanFilesOptions): Promise<FilePlan> {
  const plans = await pMap(await planManifests(options), ({ plan }) => plan(), {
    concurrency: options.metricsOf ? slimReadsAtOnce : readsAtOnce,
  });
  return {
    snapshot: snapshotOf(options),
    files: plans.flatMap(({ files }) => files),
    unsupported: [...new Set(plans.flatMap(({ unsupported }) => unsupported))],
  };
}

/** A manifest of data files that hasn't been read yet. */
export interface PlannedManifest {
  readonly manifest: ManifestFile;
  /** Whether delete files may apply to its files. */
  readonly hasDeletes: boolean;
  /** The same in all snapshots in which it has the same files with the same delete files. */
  readonly key: string;
  /** Its part of the result of `planFiles`. */
  plan(): Promise<FilePlan>;
}

/** Like `planFiles`, but reads only the manifest list. */
export async function planManifests(options: PlanFilesOptions): Promise<PlannedManifest[]> {
  const { metadata, supports = {}, keepsManifest = () => true, keepsFile = () => true } = options;
  const snapshot = snapshotOf(options);
  const reader = options.reader ?? createManifestReader({ store: options.store, cacheBytesMax: 0 });
  const ranges = bindRanges(metadata, options.where ?? []);
  const manifests = snapshot ? await reader.list(snapshot, metadata) : [];
  const wanted = manifests.filter((manifest) => hasLiveFiles(manifest) && mayMatchManifest(manifest, metadata, ranges));
  const { data = [], deletes = [] } = Object.groupBy(wanted, ({ content }) => content);
  const metricsOf = options.metricsOf && [...new Set([...options.metricsOf, ...ranges.map(({ id }) => id)])];
  let indexing: Promise<DeleteIndex> | undefined;

  async function plan(manifest: ManifestFile): Promise<FilePlan> {
    indexing ??= readLive(reader, deletes, metadata).then((live) => indexDeletes(live.deletes));
    const [entries, index] = await Promise.all([reader.entries(manifest, metadata, metricsOf), indexing]);
    const files = entries
      .filter(
        ({ status, file }) => status !== 'deleted' && file.content === 'data' && mayMatchEntry(file, metadata, ranges),
      )
      .map((entry) => ({
        file: entry.file,
        sequenceNumber: entry.sequenceNumber,
        fileSequenceNumber: entry.fileSequenceNumber,
        snapshotId: entry.snapshotId,
        deletes: deletesFor(entry, index),
      }))
      .filter(keepsFile);
    return {
      snapshot,
      files,
      unsupported: [...new Set(files.flatMap((planned) => reasonsAgainst(planned, supports)))],
    };
  }

  return data.filter(keepsManifest).map((manifest) => {
    const own = deletes.filter((one) => mayDeleteFrom(one, manifest, metadata));
    const key = [manifest, ...own].map((one) => one['manifest-path']).join('\n');
    return { manifest, hasDeletes: own.length > 0, key, plan: () => plan(manifest) };
  });
}

/** All files of the current snapshot. */
export interface LiveFiles {
  readonly data: readonly ResolvedEntry[];
  readonly deletes: readonly ResolvedEntry[];
}

/** Lists all files of the current snapshot, without saying which delete files apply to which data files. */
export async function listFiles(
  metadata: TableMetadata,
  reader: ManifestReader,
  metricsOf?: PlanFilesOptions['metricsOf'],
): Promise<LiveFiles> {
  const snapshot = currentSnapshot(metadata);
  const manifests = snapshot ? await reader.list(snapshot, metadata) : [];
  return readLive(reader, manifests.filter(hasLiveFiles), metadata, metricsOf);
}

/** The same for callers who ask about delete files alone: data files that none can apply to may be left out. */
export async function listFilesWithDeletes(metadata: TableMetadata, reader: ManifestReader): Promise<LiveFiles> {
  const snapshot = currentSnapshot(metadata);
  const manifests = snapshot ? await reader.list(snapshot, metadata) : [];
  const { data = [], deletes = [] } = Object.groupBy(manifests.filter(hasLiveFiles), ({ content }) => content);
  const affected = data.filter((manifest) => deletes.some((one) => mayDeleteFrom(one, manifest, metadata)));
  return readLive(reader, [...affected, ...deletes], metadata, []);
}

function snapshotOf({ metadata, snapshotId }: PlanFilesOptions): Snapshot | undefined {
  if (snapshotId === undefined) return currentSnapshot(metadata);
  const found = snapshotById(metadata, snapshotId);
  if (!found) throw new CatalogError('ValidationException', `Cannot find snapshot with ID ${snapshotId}`);
  return found;
}

const [readsAtOnce, slimReadsAtOnce] = [8, 48];

async function readLive(
  reader: ManifestReader,
  manifests: readonly ManifestFile[],
  metadata: TableMetadata,
  metricsOf?: readonly number[],
): Promise<LiveFiles> {
  const entries = await pMap(manifests, (manifest) => reader.entries(manifest, metadata, metricsOf), {
    concurrency: slimReadsAtOnce,
  });
  const live = entries.flat().filter((entry) => entry.status !== 'deleted');
  return {
    data: live.filter(({ file }) => file.content === 'data'),
    deletes: live.filter(({ file }) => file.content !== 'data'),
  };
}

function reasonsAgainst(planned: PlannedFile, supports: NonNullable<PlanFilesOptions['supports']>): string[] {
  const { file, deletes } = planned;
  const reasons: string[] = [];
  if (file['file-format'] !== 'PARQUET') reasons.push(`data file of format ${file['file-format']}`);
  if (file['key-metadata']) reasons.push('encrypted data file');
  for (const deletion of deletes) {
    if (isDeletionVector(deletion)) {
      if (!supports.deletionVectors) reasons.push('deletion vectors');
      else if (isLargeVector(deletion)) reasons.push(`a deletion vector of ${deletion['record-count']} rows`);
      continue;
    }
    const known = deletion.content === 'position-deletes' ? supports.positionDeletes : supports.equalityDeletes;
    if (!known)
      reasons.push(deletion.content === 'position-deletes' ? 'position delete files' : 'equality delete files');
    else if (deletion['file-format'] !== 'PARQUET') reasons.push(`delete file of format ${deletion['file-format']}`);
  }
  return reasons;
}
