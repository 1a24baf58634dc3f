import { hash } from 'node:crypto';
import type { TableMetadata } from '../metadata/table-metadata.ts';
import type { ManifestReader } from './manifest-cache.ts';
import type { ManifestFile } from './manifest-list.ts';

/** The memory of a cached array without its elements, including its key. */
const arrayBytes = 600;

/** A hash of 48 bits. Two paths rarely have the same one. Code that chooses files to delete by their hashes has to keep both then. */
export const pathHash = (path: string): number => hash('sha1', path, 'buffer').readUIntBE(0, 6);

/**
 * The hashes of the paths of a manifest's files, without those that it removes. Manifests never change, so each is read once.
 * The reader's own cache has everything about each file, which is too much to keep for a table with many files.
 */
export async function listedFiles(
  reader: ManifestReader,
  manifest: ManifestFile,
  metadata: TableMetadata,
): Promise<Float64Array> {
  return reader.hashes.load(
    manifest['manifest-path'],
    () => readHashes(reader, manifest, metadata),
    ({ byteLength }) => arrayBytes + byteLength,
  );
}

async function readHashes(reader: ManifestReader, manifest: ManifestFile, metadata: TableMetadata) {
  const entries = await reader.entries(manifest, metadata, []);
  const live = entries.filter(({ status }) => status !== 'deleted');
  return Float64Array.from(live, ({ file }) => pathHash(file['file-path']));
}
