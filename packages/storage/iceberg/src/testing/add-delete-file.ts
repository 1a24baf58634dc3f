import type { ObjectStore } from '@signaldb/object-store';
import type { Catalog } from '../catalog/catalog.ts';
import { addToMain } from '../commit/new-snapshot.ts';
import { createSnapshotWriter } from '../commit/snapshot-writer.ts';
import { createManifestReader } from '../manifests/manifest-cache.ts';
import type { DataFile } from '../metadata/data-file.ts';
import { currentSnapshot } from '../metadata/table-metadata.ts';

/** Commits a delete file to a table that has a snapshot, as another engine does. */
export async function addDeleteFile(
  { catalog, store }: { readonly catalog: Catalog; readonly store: ObjectStore },
  [ns, table]: readonly [ns: string, table: string],
  file: Omit<DataFile, 'file-format'> & Partial<Pick<DataFile, 'file-format'>>,
): Promise<void> {
  const { metadata } = await catalog.loadTable(ns, table);
  const parent = currentSnapshot(metadata)!;
  const parentSnapshotId = parent['snapshot-id'];
  const sequenceNumber = metadata['last-sequence-number'] + 1;
  const writer = createSnapshotWriter(store);
  const added = { status: 'added', 'snapshot-id': writer.snapshotId } as const;
  const numbers = { 'sequence-number': null, 'file-sequence-number': null };
  const entry = { ...added, ...numbers, file: { 'file-format': 'PARQUET' as const, ...file } };
  const manifests = [
    ...(await createManifestReader({ store }).list(parent, metadata)),
    await writer.manifest(metadata, file['spec-id'], [entry], 'deletes'),
  ];
  const snapshot = {
    'snapshot-id': writer.snapshotId,
    'parent-snapshot-id': parentSnapshotId,
    'sequence-number': sequenceNumber,
    'timestamp-ms': metadata['last-updated-ms'],
    ...(await writer.list(metadata, { parentSnapshotId, sequenceNumber, manifests })),
    summary: { operation: 'delete' as const },
    'schema-id': metadata['current-schema-id'],
  };
  await catalog.commitTable(ns, table, { requirements: [], updates: addToMain(snapshot) });
}
