import { ifPresent } from '@signaldb/object-store';
import type { LoadTableResult } from '../catalog/catalog.ts';
import type { Long } from '../json.ts';
import { listedFiles, pathHash } from '../manifests/listed-files.ts';
import { createManifestReader, type ManifestReader } from '../manifests/manifest-cache.ts';
import type { ManifestFile } from '../manifests/manifest-list.ts';
import { mainBranch, type Snapshot, type SnapshotRef } from '../metadata/snapshot.ts';
import { ancestors, mayDeleteFiles, schemaFor, snapshotById, type TableMetadata } from '../metadata/table-metadata.ts';
import { type CommitAttempt, commitWithRetry } from './commit-loop.ts';
import type { CommitTarget } from './new-snapshot.ts';

/** Which snapshots of a table are kept. */
export interface SnapshotLimits {
  /** Snapshots that are older than this may expire (milliseconds since 1970) … */
  readonly olderThanMs: number;
  /** … except for this many of the newest on the main branch. Default 1. */
  readonly retainLast?: number;
  /**
   * Of each branch, at most this many of the newest are kept, however young the others are and whatever the branch's own
   * settings say. Default: no limit. The latest snapshot of a branch or tag is always kept.
   */
  readonly countMax?: number;
  /**
   * Staged snapshots expire at this time (milliseconds since 1970) instead of `olderThanMs`. They belong to no branch
   * until the engine that wrote them publishes them. Default: `olderThanMs`.
   */
  readonly stagedOlderThanMs?: number;
  /** Milliseconds since 1970, for branches that have an age of their own. Default: the system's clock. */
  readonly nowMs?: number;
}

export interface ExpireSnapshotsOptions extends CommitTarget, SnapshotLimits {
  /** Limits that depend on the table. They replace the others, and are asked for again after a conflict. */
  readonly limitsOf?: (metadata: TableMetadata) => Partial<SnapshotLimits>;
}

export interface ExpireSnapshotsResult extends LoadTableResult {
  readonly expired: readonly Long[];
  /**
   * URIs that no snapshot refers to any more. Delete them when no reader can still be using an expired snapshot. Empty if
   * the table's files may not be deleted, see `mayDeleteFiles`.
   */
  readonly filesToDelete: readonly string[];
  /**
   * Manifests and manifest lists of the remaining snapshots that aren't in the store. Nobody knows which data files they
   * list, so `filesToDelete` has none then.
   */
  readonly missing: readonly string[];
}

/**
 * Removes old snapshots, and schemas and partition specs that no snapshot uses, from a table's metadata, so that the metadata
 * doesn't grow without limit. Snapshots of branches and tags are kept, together with the history that their settings require,
 * unless the branch or tag itself has reached its greatest age.
 */
export async function expireSnapshots(options: ExpireSnapshotsOptions): Promise<ExpireSnapshotsResult> {
  const { store, ns, table } = options;
  const reader = options.reader ?? createManifestReader({ store, cacheBytesMax: 0 });
  let before: TableMetadata | undefined;
  let expired: readonly Snapshot[] = [];
  const prepare = async (base: TableMetadata): Promise<CommitAttempt | undefined> => {
    before = base;
    expired = expiringSnapshots(base, { ...options, ...options.limitsOf?.(base) });
    const gone = new Set(expired);
    const left = base.snapshots.filter((snapshot) => !gone.has(snapshot));
    const schemaIds = unusedSchemas(base, left);
    const specIds = await unusedSpecs(base, left, reader);
    const oldRefs = Object.keys(base.refs).filter((name) => !(name in currentRefs(base, options.nowMs)));
    if ([expired, schemaIds, specIds, oldRefs].every((some) => some.length === 0)) return undefined;
    const ids = expired.map((snapshot) => snapshot['snapshot-id']);
    return {
      request: {
        requirements: [
          { type: 'assert-table-uuid', uuid: base['table-uuid'] },
          { type: 'assert-current-schema-id', 'current-schema-id': base['current-schema-id'] },
          { type: 'assert-default-spec-id', 'default-spec-id': base['default-spec-id'] },
          // A reference that moves in the meantime could need a removed snapshot.
          ...Object.entries(base.refs).map(([ref, { 'snapshot-id': id }]) => ({
            type: 'assert-ref-snapshot-id' as const,
            ref,
            'snapshot-id': id,
          })),
        ],
        updates: [
          ...oldRefs.map((name) => ({ action: 'remove-snapshot-ref' as const, 'ref-name': name })),
          ...(ids.length > 0 ? [{ action: 'remove-snapshots' as const, 'snapshot-ids': ids }] : []),
          ...(schemaIds.length > 0 ? [{ action: 'remove-schemas' as const, 'schema-ids': schemaIds }] : []),
          ...(specIds.length > 0 ? [{ action: 'remove-partition-specs' as const, 'spec-ids': specIds }] : []),
        ],
      },
      isCommitted: (metadata) => ids.length > 0 && ids.every((id) => !snapshotById(metadata, id)),
    };
  };
  const { committed: _, ...result } = await commitWithRetry({ ...options, namespace: ns, table, prepare });
  const files = await unreachableFiles(before!, result.metadata, expired, reader);
  return { ...result, expired: expired.map((snapshot) => snapshot['snapshot-id']), ...files };
}

/** The branches and tags without those that are older than their own settings allow. */
function currentRefs({ refs, snapshots }: TableMetadata, nowMs = Date.now()): TableMetadata['refs'] {
  const times = new Map(snapshots.map((snapshot) => [snapshot['snapshot-id'], snapshot['timestamp-ms']]));
  const isCurrent = ([name, ref]: [string, SnapshotRef]) => {
    const ageMs = nowMs - (times.get(ref['snapshot-id']) ?? nowMs);
    return name === mainBranch || ageMs <= (ref['max-ref-age-ms'] ?? Number.POSITIVE_INFINITY);
  };
  return Object.fromEntries(Object.entries(refs).filter(isCurrent));
}

/** The snapshots that would expire now. */
export function expiringSnapshots(metadata: TableMetadata, limits: SnapshotLimits): Snapshot[] {
  const { olderThanMs, retainLast = 1, countMax = Number.POSITIVE_INFINITY, nowMs = Date.now() } = limits;
  const { stagedOlderThanMs = olderThanMs } = limits;
  const kept = new Set<Long>();
  const ofBranches = new Set<Long>();
  for (const [name, ref] of Object.entries(currentRefs(metadata, nowMs))) {
    kept.add(ref['snapshot-id']);
    if (ref.type === 'tag') continue;
    const age = ref['max-snapshot-age-ms'];
    const limitMs = age === undefined ? olderThanMs : Math.min(olderThanMs, nowMs - age);
    const count = Math.max(1, ref['min-snapshots-to-keep'] ?? 0, name === mainBranch ? retainLast : 0);
    let position = 0;
    let isKept = true;
    for (const snapshot of ancestors(metadata, ref['snapshot-id'])) {
      isKept &&= position < countMax && (position < count || snapshot['timestamp-ms'] >= limitMs);
      if (isKept) kept.add(snapshot['snapshot-id']);
      ofBranches.add(snapshot['snapshot-id']);
      position++;
    }
  }
  // The others don't belong to a branch yet. While they are new, a reference may still be created.
  const others = metadata.snapshots.filter(
    (snapshot) =>
      !ofBranches.has(snapshot['snapshot-id']) &&
      snapshot['timestamp-ms'] >= (isStaged(snapshot) ? stagedOlderThanMs : olderThanMs),
  );
  for (const snapshot of others.slice(-Math.min(countMax, others.length))) kept.add(snapshot['snapshot-id']);
  return metadata.snapshots.filter((snapshot) => !kept.has(snapshot['snapshot-id']));
}

/** https://iceberg.apache.org/spec/#optional-snapshot-summary-fields */
const isStaged = ({ summary }: Snapshot): boolean => summary?.['wap.id'] !== undefined;

/** Partition specs by which no file is divided any more. */
async function unusedSpecs(
  metadata: TableMetadata,
  left: readonly Snapshot[],
  reader: ManifestReader,
): Promise<number[]> {
  const unused = new Set(metadata['partition-specs'].map((spec) => spec['spec-id']));
  unused.delete(metadata['default-spec-id']);
  for (const snapshot of left) {
    if (unused.size === 0) break;
    const manifests = await ifPresent(reader.list(snapshot, metadata));
    if (!manifests) return [];
    for (const manifest of manifests) unused.delete(manifest['partition-spec-id']);
  }
  return [...unused];
}

function unusedSchemas(metadata: TableMetadata, left: readonly Snapshot[]): number[] {
  // Only older schemas have the types of dropped columns, which partitions and equality deletes may still use.
  if (left.some(({ summary }) => Number(summary?.['total-equality-deletes']) > 0)) return [];
  const ofSpecs = metadata['partition-specs'].map((spec) => schemaFor(metadata, spec)['schema-id']);
  const used = new Set([metadata['current-schema-id'], ...ofSpecs]);
  for (const snapshot of left) {
    // If a snapshot doesn't name its schema, it may need any of them.
    if (snapshot['schema-id'] === undefined) return [];
    used.add(snapshot['schema-id']);
  }
  return metadata.schemas.map((schema) => schema['schema-id']).filter((id) => !used.has(id));
}

type UnreachableFiles = Pick<ExpireSnapshotsResult, 'filesToDelete' | 'missing'>;

/** The files of the expired snapshots to which the remaining ones don't refer. */
async function unreachableFiles(
  before: TableMetadata,
  after: TableMetadata,
  expired: readonly Snapshot[],
  reader: ManifestReader,
): Promise<UnreachableFiles> {
  if (expired.length === 0 || !mayDeleteFiles(after)) return { filesToDelete: [], missing: [] };
  const lists = expired.map((snapshot) => snapshot['manifest-list']);
  const kept = new Map<string, ManifestFile>();
  const missing: string[] = [];
  for (const snapshot of after.snapshots) {
    // With `after`, the reader would forget the expired lists before they are used below.
    const manifests = await ifPresent(reader.list(snapshot, before));
    if (!manifests) missing.push(snapshot['manifest-list']);
    for (const manifest of manifests ?? []) kept.set(manifest['manifest-path'], manifest);
  }
  if (missing.length > 0) return { filesToDelete: lists, missing };
  const lost = new Map<string, ManifestFile>();
  for (const snapshot of expired) {
    for (const manifest of await reader.list(snapshot, before))
      if (!kept.has(manifest['manifest-path'])) lost.set(manifest['manifest-path'], manifest);
  }
  const data = await unreachableDataFiles(before, [...lost.values()], [...kept.values()], reader);
  return { filesToDelete: [...lists, ...lost.keys(), ...data.filesToDelete], missing: data.missing };
}

/**
 * Data files can only have become unreachable if something was removed, or if a snapshot left the history of the main
 * branch.
 */
async function unreachableDataFiles(
  before: TableMetadata,
  lost: readonly ManifestFile[],
  kept: readonly ManifestFile[],
  reader: ManifestReader,
): Promise<UnreachableFiles> {
  const history = new Set(
    Array.from(ancestors(before, before['current-snapshot-id']), (snapshot) => snapshot['snapshot-id']),
  );
  const onlyAppends = before.snapshots.every(
    (snapshot) => snapshot.summary?.operation === 'append' && history.has(snapshot['snapshot-id']),
  );
  if (onlyAppends) return { filesToDelete: [], missing: [] };
  const candidates = new Map<number, string>();
  for (const manifest of lost) {
    for (const { file } of await reader.entries(manifest, before, []))
      candidates.set(pathHash(file['file-path']), file['file-path']);
  }
  const missing: string[] = [];
  for (const manifest of kept) {
    if (candidates.size === 0) break;
    const files = await ifPresent(listedFiles(reader, manifest, before));
    if (!files) missing.push(manifest['manifest-path']);
    for (const file of files ?? []) candidates.delete(file);
  }
  return { filesToDelete: missing.length > 0 ? [] : [...candidates.values()], missing };
}
