// Finds the files that queries read beside roll-ups. Compaction asks before each group that it combines, so the answer
// is kept by day, and a day is planned again only if its manifests or segments have changed.

import type { RollUpKind, RollUpSegment } from '@signaldb/side-files/day-index';
import { type IndexState, rangeOf } from './index-state.ts';
import { planDays } from './plan-roll-ups.ts';
import type { SpanFile } from './span-files.ts';

type Days = readonly [first: number, last: number];

function daysOfFile(file: SpanFile): Days {
  const [first, last] = rangeOf(file);
  return [Math.floor(first / 24), Math.floor(last / 24)];
}

/** By the list of a manifest's files, which never changes. */
const daysOfManifests = new WeakMap<readonly SpanFile[], Days>();

const daysOfManifest = (files: readonly SpanFile[]): Days =>
  daysOfManifests.getOrInsertComputed(files, () =>
    files.map(daysOfFile).reduce((a, b) => [Math.min(a[0], b[0]), Math.max(a[1], b[1])], [Infinity, -Infinity]),
  );

/**
 * Maps the path of each such file to a key. Files with the same key are beside the same roll-ups, so combining them keeps
 * every roll-up in use.
 */
export function lateFilesOf(
  notes: Pick<IndexState, 'manifests' | 'lateFiles'>,
  kinds: readonly RollUpKind[],
  segments: readonly RollUpSegment[],
): Map<string, string> {
  const manifests = Array.from(notes.manifests, ([id, files]) => ({ id, files, days: daysOfManifest(files) }));
  const known = notes.lateFiles;
  notes.lateFiles = new Map();
  const found = new Map<string, string>();
  for (const kind of kinds) {
    const own = segments.filter((segment) => segment.kind === kind.name);
    for (const [day, built] of Map.groupBy(own, ({ baseHour }) => Math.floor(baseHour / 24))) {
      // A roll-up may depend on the adjacent hours, and these may share a file with the rest of their day.
      const isNear = ([first, last]: Days): boolean => first <= day + 1 && last >= day - 1;
      const near = manifests.filter(({ days }) => isNear(days));
      const plan = () => {
        const files = near.flatMap((manifest) => manifest.files.filter((file) => isNear(daysOfFile(file))));
        return planDays(kind, files, built).flatMap(({ late }) => late);
      };
      const inputs = [...built.map(({ name }) => name), ...near.map(({ id }) => id)].join();
      const late = known.get(inputs) ?? plan();
      notes.lateFiles.set(inputs, late);
      for (const [i, files] of late.entries())
        for (const { uri } of files) found.set(uri, `${found.get(uri) ?? ''} ${kind.name}/${day}/${i}`);
    }
  }
  return found;
}
