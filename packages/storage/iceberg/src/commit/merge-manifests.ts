import pMap from 'p-map';
import { existingEntry } from '../manifests/copied-entries.ts';
import { partitionsOf, timeFieldOf } from '../manifests/manifest-hours.ts';
import { type ManifestFile, packManifests } from '../manifests/manifest-list.ts';
import type { ManifestEntry } from '../metadata/data-file.ts';
import { type Properties, specById } from '../metadata/table-metadata.ts';
import { clusterEntries, manifestsToCluster, timelineOf } from './cluster-manifests.ts';
import { type CommitFiles, manifestsAtOnce, writeEntries } from './new-snapshot.ts';

interface MergePolicy {
  /** If there are fewer small manifests, they aren't merged. */
  readonly countMin: number;
  /** The greatest size of a merged manifest. */
  readonly targetBytes: number;
}

/** The policy in a table's properties `commit.manifest.*`, or Iceberg's defaults. */
function mergePolicyOf(properties: Properties): MergePolicy & { readonly enabled: boolean } {
  return {
    enabled: properties['commit.manifest-merge.enabled'] !== 'false',
    countMin: positiveNumber(properties['commit.manifest.min-count-to-merge'], 100),
    targetBytes: positiveNumber(properties['commit.manifest.target-size-bytes'], 8 * 1024 * 1024),
  };
}

/** Clients can set any text. */
const positiveNumber = (text: string | undefined, otherwise: number): number =>
  Number(text) > 0 ? Number(text) : otherwise;

/** Merges small manifests if there are many. Returns all manifests that the snapshot needs. */
export async function mergeManifests(commit: CommitFiles, manifests: readonly ManifestFile[]): Promise<ManifestFile[]> {
  const { base, reader } = commit;
  const policy = mergePolicyOf(base.properties);
  const merges = policy.enabled ? byKind(manifests).flatMap((alike) => planMerges(commit, alike, policy)) : [];
  const gone = new Set(merges.flatMap(({ group }) => group));
  const merged: ManifestFile[] = [];
  for (const { group, divide } of merges) {
    const [{ 'partition-spec-id': specId, content }] = group as [ManifestFile];
    const entries = (await pMap(group, (manifest) => reader.entries(manifest, base), manifestsAtOnce)).flat();
    const live = entries.filter((entry) => entry.status !== 'deleted').map(existingEntry);
    const write = (some: ManifestEntry[]) => writeEntries(commit, specId, some, content);
    if (live.length > 0) merged.push(...(await pMap(divide(live), write, manifestsAtOnce)));
  }
  return [...merged, ...manifests.filter((manifest) => !gone.has(manifest))];
}

interface Merge {
  readonly group: readonly ManifestFile[];
  /** Divides their entries among the new manifests. */
  divide(entries: ManifestEntry[]): ManifestEntry[][];
}

function planMerges(
  { base, now = Date.now }: CommitFiles,
  alike: readonly ManifestFile[],
  policy: MergePolicy,
): Merge[] {
  const field = timeFieldOf(specById(base, alike[0]!['partition-spec-id']));
  if (!field) return groupsBySize(alike, policy).map((group) => ({ group, divide: (entries) => [entries] }));
  const ranges = alike.map((manifest) => partitionsOf(manifest, field)).filter((range) => range !== undefined);
  const timeline = timelineOf(field, ranges, now());
  const group = manifestsToCluster(alike, timeline, policy.countMin);
  return group.length > 0 ? [{ group, divide: (entries) => clusterEntries(entries, timeline) }] : [];
}

/**
 * Selects the manifests to merge in a table without partitions of time, as groups of at least two and at most the target size. Every
 * append creates a manifest, so merging only when there are many keeps both the list short and commits cheap: most
 * commits write only their own manifest. Manifests are merged with others of similar size, so each file's entry is
 * rewritten only a few times, however many commits follow.
 */
function groupsBySize(alike: readonly ManifestFile[], { countMin, targetBytes }: MergePolicy): ManifestFile[][] {
  return bySize(alike, targetBytes)
    .filter((tier) => tier.length >= countMin)
    .flatMap((tier) => packManifests(tier, (manifest) => manifest['manifest-length'], targetBytes))
    .filter((group) => group.length > 1);
}

/** Sizes within this factor count as similar. */
const tierFactor = 16;

/** Groups manifests by size. Those that are large enough are left out. */
function bySize(manifests: readonly ManifestFile[], targetBytes: number): ManifestFile[][] {
  const small = manifests.filter((manifest) => manifest['manifest-length'] < targetBytes / 2);
  const tier = (manifest: ManifestFile) =>
    Math.floor(Math.log(targetBytes / manifest['manifest-length']) / Math.log(tierFactor));
  return [...Map.groupBy(small, tier).values()];
}

/** A manifest lists either data files or delete files, of one spec. */
function byKind(manifests: readonly ManifestFile[]): ManifestFile[][] {
  return [...Map.groupBy(manifests, (manifest) => `${manifest.content} ${manifest['partition-spec-id']}`).values()];
}
