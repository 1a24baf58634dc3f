import type { ObjectStore } from '@signaldb/object-store';
import { Cache } from '@signaldb/runtime/cache';
import { AvroError } from '../avro/avro-error.ts';
import type { AvroLimits } from '../avro/avro-file.ts';
import { badRequest, type CatalogError } from '../catalog-error.ts';
import type { Long } from '../json.ts';
import type { DataFile, EntryStatus, ManifestEntry } from '../metadata/data-file.ts';
import type { Snapshot } from '../metadata/snapshot.ts';
import { schemaFor, specById, type TableMetadata } from '../metadata/table-metadata.ts';
import { readManifest } from './manifest.ts';
import { type ManifestFile, readManifestList } from './manifest-list.ts';
import { checkSameNamespace, isSameNamespace } from './namespace-files.ts';
import { ReadManifests } from './read-manifests.ts';
import { inheritRowIds } from './row-ids.ts';

/** A file in a manifest, including inherited values. */
export interface ResolvedEntry {
  readonly status: EntryStatus;
  readonly snapshotId: Long;
  readonly sequenceNumber: number;
  readonly fileSequenceNumber: number;
  readonly file: DataFile;
}

/**
 * Reads manifest lists and manifests. They never change, so they are cached until their snapshots expire, up to a size
 * limit. Every method throws CatalogError TableDamagedException if a file of another namespace is named.
 */
export interface ManifestReader {
  /** The manifests of a snapshot. */
  list(snapshot: Pick<Snapshot, 'manifest-list'>, metadata: TableMetadata): Promise<readonly ManifestFile[]>;
  /**
   * The files of a manifest. Entries for removed files outside the namespace are left out, since nothing uses them.
   * @param metricsOf makes the entries of data files slim: they have the sizes, counts and bounds of only these field ids.
   * Such entries must not be copied to another manifest
   */
  entries(
    manifest: ManifestFile,
    metadata: TableMetadata,
    metricsOf?: readonly number[],
  ): Promise<readonly ResolvedEntry[]>;
  /** For `listedFiles`, by the paths of the manifests. */
  readonly hashes: Cache<Float64Array>;
  /** What the caches hold, for a memory budget. */
  readonly memory: { bytes(): number; shrink(bytes: number): number };
  /** The number of files that were fetched from the store. */
  readonly fetches: number;
}

export interface ManifestReaderOptions {
  readonly store: ObjectStore;
  /** The approximate size of the cache. Default 64 MiB; 0 disables it. */
  readonly cacheBytesMax?: number;
  /** Called with the URIs of manifests and lists that were read, when their snapshots have expired. */
  readonly onExpired?: ((uris: readonly string[]) => void) | undefined;
  /** Limits for files that clients have written, so that they can't use up the memory. Larger ones are refused with BadRequestException. */
  readonly limits?: ManifestLimits;
}

export interface ManifestLimits extends Required<AvroLimits> {
  readonly fileBytesMax: number;
}

/** The memory of an entry without its metrics, and of one column's metrics in a whole and in a slim entry. */
const [entryBytes, columnBytes, slimColumnBytes] = [900, 340, 40];

/** A file takes 8 bytes. */
const hashesBytesMax = 32_000_000;

function bytesOfEntries(entries: readonly ResolvedEntry[], metricsOf: readonly number[] | undefined): number {
  if (metricsOf) return (entries.length + 1) * (entryBytes + slimColumnBytes * metricsOf.length);
  return entries.reduce(
    (sum, { file }) => sum + entryBytes + columnBytes * (file['value-counts']?.size ?? 0),
    entryBytes,
  );
}

export function createManifestReader(options: ManifestReaderOptions): ManifestReader {
  const { store, cacheBytesMax = 64 * 1024 * 1024, limits, onExpired } = options;
  const cache = new Cache({ name: cacheBytesMax > 0 ? 'manifests' : undefined, bytesMax: cacheBytesMax });
  const hashes = new Cache<Float64Array>({
    name: cacheBytesMax > 0 ? 'manifest-hashes' : undefined,
    bytesMax: hashesBytesMax,
  });
  const read = new ReadManifests();
  let fetches = 0;

  function forget(paths: readonly string[]): void {
    if (paths.length === 0) return;
    const gone = new Set(paths);
    for (const one of [cache, hashes]) one.deleteWhere((key) => gone.has(key.split('\0', 1)[0]!));
    onExpired?.(paths);
  }

  const fetch = async <T>(path: string, decode: (bytes: Uint8Array) => Promise<T>) => {
    fetches++;
    if (limits) {
      const { size } = await store.stat(store.keyOf(path));
      if (size > limits.fileBytesMax) throw unreadable(path, `it has ${size} bytes, of at most ${limits.fileBytesMax}`);
    }
    const bytes = await store.get(store.keyOf(path), { version: '' });
    return decode(bytes).catch((error) => {
      if (!(error instanceof AvroError)) throw error;
      throw limits ? unreadable(path, error.message) : new AvroError(`${path}: ${error.message}`);
    });
  };

  return {
    async list({ 'manifest-list': path }, metadata) {
      checkSameNamespace(store, metadata.location, path);
      const load = () => {
        read.add(metadata, path, path);
        return fetch(path, (bytes) => readManifestList(bytes, limits));
      };
      const manifests = await cache.load(path, load, ({ length }) => (length + 1) * entryBytes);
      forget(read.takeExpired(metadata, path, manifests));
      return manifests;
    },
    async entries(manifest, metadata, metricsOf) {
      // The bounds of a delete file say to which data files it applies.
      const mapKeys = manifest.content === 'data' ? metricsOf : undefined;
      const path = manifest['manifest-path'];
      checkSameNamespace(store, metadata.location, path);
      const decode = async (bytes: Uint8Array) => {
        const spec = specById(metadata, manifest['partition-spec-id']);
        read.add(metadata, path);
        const stored = await readManifest(bytes, spec, schemaFor(metadata, spec), { ...limits, mapKeys });
        const entries = inheritRowIds(stored, manifest);
        const isOwn = ({ file }: ManifestEntry) => isSameNamespace(store, path, file['file-path']);
        const known = entries.filter((entry) => entry.status !== 'deleted' || isOwn(entry));
        for (const { file } of known) checkSameNamespace(store, path, file['file-path']);
        return known.map((entry) => resolve(entry, manifest));
      };
      // Rows get numbers when a table is upgraded to format version 3.
      const key = `${path}\0${manifest['first-row-id']} ${mapKeys}`;
      return cache.load(
        key,
        () => fetch(path, decode),
        (entries) => bytesOfEntries(entries, mapKeys),
      );
    },
    hashes,
    memory: { bytes: () => cache.bytes + hashes.bytes, shrink: (bytes) => cache.shrink(bytes) },
    get fetches() {
      return fetches;
    },
  };
}

const unreadable = (path: string, reason: string): CatalogError =>
  badRequest(
    `The catalog can't read the manifest ${path}: ${reason}. Rewrite the table's manifests, or plan this scan in the client`,
  );

/** https://iceberg.apache.org/spec/#sequence-number-inheritance */
function resolve(entry: ManifestEntry, manifest: ManifestFile): ResolvedEntry {
  const sequenceNumber = entry['sequence-number'] ?? manifest['sequence-number'];
  return {
    status: entry.status,
    snapshotId: entry['snapshot-id'] ?? manifest['added-snapshot-id'],
    sequenceNumber,
    fileSequenceNumber: entry['file-sequence-number'] ?? manifest['sequence-number'],
    file: entry.file,
  };
}
