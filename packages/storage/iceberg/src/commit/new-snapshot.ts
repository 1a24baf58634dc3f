// What all commits that add a snapshot to the main branch share.

import type { ObjectStore } from '@signaldb/object-store';
import pMap from 'p-map';
import type { Catalog, CommitRequest, LoadTableResult } from '../catalog/catalog.ts';
import { specRequirements } from '../catalog/partition-spec-requirements.ts';
import type { ManifestReader } from '../manifests/manifest-cache.ts';
import { timeFieldOf } from '../manifests/manifest-hours.ts';
import type { ManifestFile } from '../manifests/manifest-list.ts';
import type { DataFile, ManifestEntry, NewDataFile } from '../metadata/data-file.ts';
import { mainBranch, type Snapshot } from '../metadata/snapshot.ts';
import { currentSnapshot, specById, type TableMetadata } from '../metadata/table-metadata.ts';
import { clusterEntries, partitionOf, timelineOf } from './cluster-manifests.ts';
import type { RetryOptions } from './commit-loop.ts';
import type { SnapshotWriter } from './snapshot-writer.ts';

/** The table that a commit changes. */
export interface CommitTarget {
  readonly catalog: Catalog;
  readonly store: ObjectStore;
  readonly ns: string;
  readonly table: string;
  /** The table as the last commit left it, which saves loading it. */
  readonly base?: LoadTableResult | undefined;
  /** Keeps manifests between commits. Without a reader, they are fetched each time. */
  readonly reader?: ManifestReader;
  readonly retry?: RetryOptions;
  readonly signal?: AbortSignal;
  readonly now?: () => number;
}

/** A commit that is being prepared. Everything that is written for it is noted in `written`. */
export interface CommitFiles {
  readonly base: TableMetadata;
  readonly reader: ManifestReader;
  readonly writer: SnapshotWriter;
  readonly written: string[];
  readonly now?: (() => number) | undefined;
}

/** Writes a manifest of a commit. */
export async function writeEntries(
  { base, writer, written }: CommitFiles,
  specId: number,
  entries: readonly ManifestEntry[],
  content: ManifestFile['content'],
): Promise<ManifestFile> {
  const manifest = await writer.manifest(base, specId, entries, content);
  written.push(manifest['manifest-path']);
  return manifest;
}

/** How many manifests a commit reads or writes at a time. */
export const manifestsAtOnce = { concurrency: 16 };

/** Writes the manifests of some new files. With the sequence number null, they inherit that of the commit. */
export async function writeAdded(
  commit: CommitFiles,
  added: readonly NewDataFile[],
  content: DataFile['content'],
  sequenceNumber: number | null = null,
): Promise<ManifestFile[]> {
  const manifests: ManifestFile[] = [];
  for (const [specId, files] of Map.groupBy(added, (file) => file['spec-id'] ?? commit.base['default-spec-id'])) {
    const entries = files.map(
      (file): ManifestEntry => ({
        status: 'added',
        'snapshot-id': commit.writer.snapshotId,
        'sequence-number': sequenceNumber,
        'file-sequence-number': null,
        file: { 'file-format': 'PARQUET', ...file, content, 'spec-id': specId },
      }),
    );
    const write = (some: readonly ManifestEntry[]) =>
      writeEntries(commit, specId, some, content === 'data' ? 'data' : 'deletes');
    manifests.push(...(await pMap(byTime(commit, specId, entries), write, manifestsAtOnce)));
  }
  return manifests;
}

function byTime({ base, now = Date.now }: CommitFiles, specId: number, entries: ManifestEntry[]): ManifestEntry[][] {
  const field = timeFieldOf(specById(base, specId));
  if (!field) return [entries];
  const ranges = entries.map((entry) => [partitionOf(entry, field), partitionOf(entry, field)] as const);
  return clusterEntries(entries, timelineOf(field, ranges, now()));
}

interface SnapshotContent {
  readonly manifests: readonly ManifestFile[];
  readonly summary: Snapshot['summary'];
  /** Entries for the header of the manifest list. */
  readonly metadata?: Readonly<Record<string, string>> | undefined;
}

/** Writes the manifest list of the snapshot that follows the current one, and returns the snapshot. */
export async function writeSnapshot(
  { base, writer, written }: CommitFiles,
  { manifests, summary, metadata }: SnapshotContent,
  now: () => number = Date.now,
): Promise<Snapshot> {
  const parentSnapshotId = currentSnapshot(base)?.['snapshot-id'];
  const sequenceNumber = base['last-sequence-number'] + 1;
  const list = await writer.list(base, { parentSnapshotId, sequenceNumber, manifests, metadata });
  written.push(list['manifest-list']);
  return {
    'snapshot-id': writer.snapshotId,
    ...(parentSnapshotId !== undefined && { 'parent-snapshot-id': parentSnapshotId }),
    'sequence-number': sequenceNumber,
    'timestamp-ms': Math.max(now(), base['last-updated-ms']),
    ...list,
    summary,
    'schema-id': base['current-schema-id'],
  };
}

/** A snapshot with these new files can be added only if the table is the same, and has no newer snapshot. */
export const snapshotRequirements = (
  base: TableMetadata,
  files: readonly NewDataFile[],
): CommitRequest['requirements'] => [
  { type: 'assert-table-uuid', uuid: base['table-uuid'] },
  { type: 'assert-ref-snapshot-id', ref: mainBranch, 'snapshot-id': currentSnapshot(base)?.['snapshot-id'] ?? null },
  ...specRequirements(base, files),
];

/** The updates that make a snapshot the current one of the main branch. */
export const addToMain = (snapshot: Snapshot): CommitRequest['updates'] => [
  { action: 'add-snapshot', snapshot },
  { action: 'set-snapshot-ref', 'ref-name': mainBranch, 'snapshot-id': snapshot['snapshot-id'], type: 'branch' },
];
