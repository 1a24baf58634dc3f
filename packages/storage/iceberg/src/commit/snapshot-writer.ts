import { randomUUID } from 'node:crypto';
import type { ObjectStore } from '@signaldb/object-store';
import type { Long } from '../json.ts';
import { writeManifest } from '../manifests/manifest.ts';
import { describeManifest, type ManifestFile, writeManifestList } from '../manifests/manifest-list.ts';
import { numberManifests } from '../manifests/row-ids.ts';
import type { ManifestEntry } from '../metadata/data-file.ts';
import { partitionColumns } from '../metadata/partition-spec.ts';
import type { Snapshot } from '../metadata/snapshot.ts';
import { schemaFor, specById, type TableMetadata } from '../metadata/table-metadata.ts';

/** Writes the manifests and manifest lists of one snapshot, and remembers them so that they can be deleted. */
export interface SnapshotWriter {
  readonly snapshotId: number;
  /** @param content default: `data` */
  manifest(
    metadata: TableMetadata,
    specId: number,
    entries: readonly ManifestEntry[],
    content?: 'data' | 'deletes',
  ): Promise<ManifestFile>;
  /** Writes a manifest list. @returns what the snapshot says about it */
  list(metadata: TableMetadata, options: ListOptions): Promise<ListedManifests>;
  /** Deletes files as far as possible. Failures are ignored. */
  discard(paths: readonly string[]): Promise<void>;
}

type ListedManifests = Pick<Snapshot, 'manifest-list' | 'first-row-id' | 'added-rows'>;

interface ListOptions {
  readonly parentSnapshotId: Long | undefined;
  readonly sequenceNumber: number;
  readonly manifests: readonly ManifestFile[];
  /** Additional entries for the file's header. */
  readonly metadata?: Readonly<Record<string, string>> | undefined;
}

export function createSnapshotWriter(store: ObjectStore, snapshotId = randomSnapshotId()): SnapshotWriter {
  const commitId = randomUUID();
  let manifests = 0;
  let lists = 0;
  const put = async (path: string, bytes: Uint8Array) => {
    await store.put(store.keyOf(path), bytes);
    return path;
  };
  return {
    snapshotId,
    async manifest(metadata, specId, entries, content = 'data') {
      const spec = specById(metadata, specId);
      const schema = schemaFor(metadata, spec);
      const bytes = await writeManifest({ schema, spec, content, entries, version: metadata['format-version'] });
      const path = await put(`${metadata.location}/metadata/${commitId}-m${manifests++}.avro`, bytes);
      const partition = partitionColumns(spec, schema);
      return describeManifest({ path, length: bytes.length, specId, content, snapshotId, partition, entries });
    },
    async list(metadata, options) {
      const { 'format-version': version, 'next-row-id': next = 0 } = metadata;
      const numbered = version === 3 ? numberManifests(options.manifests, next) : undefined;
      const bytes = await writeManifestList({ snapshotId, version, ...options, ...numbered });
      const path = `${metadata.location}/metadata/snap-${snapshotId}-${++lists}-${commitId}.avro`;
      return {
        'manifest-list': await put(path, bytes),
        ...(numbered && { 'first-row-id': next, 'added-rows': numbered.rows }),
      };
    },
    async discard(paths) {
      if (paths.length === 0) return;
      await store.delete(paths.map((path) => store.keyOf(path))).catch(() => undefined);
    },
  };
}

/** A positive id that is exact as a JavaScript number. */
function randomSnapshotId(): number {
  const [high, low] = crypto.getRandomValues(new Uint32Array(2));
  return 1 + (high! >>> 11) * 2 ** 32 + low!;
}
