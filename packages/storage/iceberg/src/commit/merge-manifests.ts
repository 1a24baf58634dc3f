import { existingEntry } from '../manifests/copied-entries.ts';
import { type ManifestFile, packManifests } from '../manifests/manifest-list.ts';
import type { Properties } from '../metadata/table-metadata.ts';
import { type CommitFiles, writeEntries } from './new-snapshot.ts';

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
  const groups = policy.enabled ? planManifestMerge(manifests, policy) : [];
  const gone = new Set(groups.flat());
  const merged: ManifestFile[] = [];
  for (const group of groups) {
    const [{ 'partition-spec-id': specId, content }] = group as [ManifestFile];
    const entries = (await Promise.all(group.map((manifest) => reader.entries(manifest, base)))).flat();
    const live = entries.filter((entry) => entry.status !== 'deleted').map(existingEntry);
    if (live.length > 0) merged.push(await writeEntries(commit, specId, live, content));
  }
  return [...merged, ...manifests.filter((manifest) => !gone.has(manifest))];
}

/**
 * Selects the manifests to merge, as groups of at least two of the same kind and at most the target size. Every
 * append creates a manifest, so merging only when there are many keeps both the list short and commits cheap: most
 * commits write only their own manifest. Manifests are merged with others of similar size, so each file's entry is
 * rewritten only a few times, however many commits follow.
 */
function planManifestMerge(manifests: readonly ManifestFile[], policy: MergePolicy): ManifestFile[][] {
  const groups: ManifestFile[][] = [];
  for (const alike of byKind(manifests)) {
    for (const tier of bySize(alike, policy.targetBytes)) {
      if (tier.length >= policy.countMin)
        groups.push(...packManifests(tier, (manifest) => manifest['manifest-length'], policy.targetBytes));
    }
  }
  return groups.filter((group) => group.length > 1);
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
