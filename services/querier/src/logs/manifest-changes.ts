import { overlaps } from '@signaldb/query-kit/time';
import pMap from 'p-map';
import type { TableFile } from '../files/table-file.ts';
import type { TableManifest } from '../tables/lazy-files.ts';

/** The files of the manifests that only one of two snapshots has. All other files are in both. */
export interface ManifestChanges {
  readonly before: readonly TableFile[];
  readonly after: readonly TableFile[];
  /** The later snapshot's manifests, for the next comparison. Those that were read keep their files. */
  readonly manifests: readonly TableManifest[];
}

const atOnce = { concurrency: 16 };

/**
 * Compares two snapshots without reading the manifests that they share.
 * @param isErased whether an error means that `erase` has deleted a former manifest. The files that may have replaced its
 * files then count as unchanged
 */
export async function manifestChanges(
  former: readonly TableManifest[],
  present: readonly TableManifest[],
  isErased: (error: unknown) => boolean,
): Promise<ManifestChanges> {
  const known = new Map(former.map((manifest) => [manifest.path, manifest]));
  const paths = new Set(present.map(({ path }) => path));
  const added = present.filter(({ path }) => !known.has(path));
  const after = (await pMap(added, (manifest) => manifest.files(), atOnce)).flat();
  const filesOf = (gone: TableManifest) =>
    gone.files().catch((error: unknown) => {
      if (!isErased(error)) throw error;
      return after.filter(
        (file) => file.sequenceNumber! <= gone.sequenceNumber || (!file.isAppended && overlaps(file.times, gone.times)),
      );
    });
  const before = (
    await pMap(
      former.filter(({ path }) => !paths.has(path)),
      filesOf,
      atOnce,
    )
  ).flat();
  return { before, after, manifests: present.map((manifest) => known.get(manifest.path) ?? manifest) };
}
