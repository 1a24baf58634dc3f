import { addToMain, writeEntries, writeSnapshot } from '../commit/new-snapshot.ts';
import { createSnapshotWriter } from '../commit/snapshot-writer.ts';
import { createManifestReader } from '../manifests/manifest-cache.ts';
import type { ManifestEntry, NewDataFile } from '../metadata/data-file.ts';
import type { TestCatalog } from './fixtures.ts';

/** Gives the empty table `traces` one manifest with all files, as another engine may. */
export async function commitOneManifest({ catalog, store }: TestCatalog, files: readonly NewDataFile[]) {
  const { metadata: base } = await catalog.loadTable('default', 'traces');
  const commit = { base, reader: createManifestReader({ store }), writer: createSnapshotWriter(store), written: [] };
  const entries = files.map(
    (file): ManifestEntry => ({
      status: 'added',
      'snapshot-id': null,
      'sequence-number': null,
      'file-sequence-number': null,
      file: { ...file, content: 'data', 'file-format': 'PARQUET', 'spec-id': 0 },
    }),
  );
  const manifests = [await writeEntries(commit, 0, entries, 'data')];
  const snapshot = await writeSnapshot(commit, { manifests, summary: { operation: 'append' } });
  return catalog.commitTable('default', 'traces', { requirements: [], updates: addToMain(snapshot) });
}
