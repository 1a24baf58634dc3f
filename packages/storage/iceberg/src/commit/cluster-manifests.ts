// Keeps the manifests of a table that is partitioned by time clustered by time, so that a query reads the entries of its
// own range and few others. Partitions fall into periods, which never share a manifest: each of the two newest ones, the
// past, the future, and 1970, where rows without a valid time are. So one late row or one wrong clock doesn't make
// queries of the last minutes read the entries of a month.
import { partitionsOf, type TimeField } from '../manifests/manifest-hours.ts';
import { type ManifestFile, packManifests } from '../manifests/manifest-list.ts';
import type { ManifestEntry } from '../metadata/data-file.ts';

/** The most files in a manifest. One with half as many isn't merged again. */
const filesMax = 512;
/** The small manifests of a period are merged when there are this many. Each costs a query one request. */
const smallMax = 16;
/** What one commit rewrites at most, unless a single manifest has more. Later commits continue. */
const rewrittenFilesMax = 2048;

type Period = number | 'past' | 'future' | 'unknown';

/** A table's partitions as of one commit. */
export interface Timeline {
  readonly field: TimeField;
  periodOf(partition: number): Period;
}

/** @param ranges the first and last partitions of what the table has */
export function timelineOf(field: TimeField, ranges: readonly (readonly [number, number])[], nowMs: number): Timeline {
  const present = Math.floor(nowMs / 3_600_000 / field.hours);
  const begun = ranges.filter(([first]) => first <= present);
  const newest = begun.reduce((greatest, [, last]) => Math.max(greatest, Math.min(last, present)), 0);
  return {
    field,
    periodOf(partition) {
      if (partition <= 0) return 'unknown';
      if (partition > present) return 'future';
      return partition < newest - 1 ? 'past' : partition;
    },
  };
}

/** Null counts as 1970. */
export const partitionOf = ({ file }: ManifestEntry, { index }: TimeField): number =>
  Number(file.partition[index] ?? 0);

/** Divides entries among manifests, in the order of time. */
export function clusterEntries(entries: readonly ManifestEntry[], { field, periodOf }: Timeline): ManifestEntry[][] {
  const sorted = entries.toSorted((a, b) => partitionOf(a, field) - partitionOf(b, field));
  return [...Map.groupBy(sorted, (entry) => periodOf(partitionOf(entry, field))).values()].flatMap((all) => {
    const count = Math.ceil(all.length / filesMax);
    return [...Map.groupBy(all, (_, i) => Math.floor((i * count) / all.length)).values()];
  });
}

const filesIn = (manifest: ManifestFile): number => manifest['added-files-count'] + manifest['existing-files-count'];

/** Selects the manifests whose entries are clustered again: those of several periods, and small ones if there are many. */
export function manifestsToCluster(
  manifests: readonly ManifestFile[],
  { field, periodOf }: Timeline,
  countMin: number,
): ManifestFile[] {
  const dated = manifests
    .map((manifest) => ({ manifest, range: partitionsOf(manifest, field) ?? ([0, 0] as const) }))
    .sort((a, b) => a.range[0] - b.range[0]);
  const byPeriod = Map.groupBy(dated, ({ range: [first, last] }) =>
    periodOf(first) === periodOf(last) ? periodOf(first) : 'several',
  );
  const chosen = [...byPeriod].flatMap(([period, some]) => {
    const all = some.map(({ manifest }) => manifest);
    if (period === 'several') return all;
    const small = all.filter((manifest) => filesIn(manifest) < filesMax / 2);
    return small.length >= Math.max(2, Math.min(countMin, smallMax)) ? small : [];
  });
  return packManifests(chosen, filesIn, rewrittenFilesMax)[0] ?? [];
}
