// Keeps the ids in a table's day index up to date. packages/storage/side-files/docs/trace-index.md has the reasons.

import { currentSnapshot } from '@signaldb/iceberg';
import { rootNameOf } from '@signaldb/side-files/trace-index';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { dayOf, mergedAtOnceMax } from './choose-segments.ts';
import { commitRoot, IndexState, mayHaveIndex, openIndex, tableFilesMin, updateMsMax } from './index-state.ts';
import { SegmentSet } from './segment-set.ts';
import type { SpanFile } from './span-files.ts';
import { StoredIndex } from './stored-index.ts';

/** An update waits for this many new files and manifests together, or rows, or files in new manifests. */
const [objectsMin, rowsMin, relistedMin] = [16, 500_000, 256];

const hasSpans = ({ state }: MaintainedTable): boolean => state.signal?.name === 'traces';

function isIndexed(table: MaintainedTable): boolean {
  const { metadata } = table.state;
  if (!hasSpans(table) || !mayHaveIndex(table)) return false;
  const files = Number(currentSnapshot(metadata)?.summary['total-data-files'] ?? 0);
  return files >= tableFilesMin || rootNameOf(metadata.properties) !== undefined;
}

/**
 * Indexes new files, and merges segments. Returns whether there is more to do. Throws ObjectStoreError, CatalogError.
 * @param isManual whether an operator has asked for it. It then waits for nothing
 */
export async function updateTraceIndex(
  context: MaintenanceContext,
  table: MaintainedTable,
  notes: IndexState,
  isManual: boolean,
): Promise<boolean> {
  if (!isIndexed(table)) return false;
  const set = await openSegments(context, table, notes, isManual);
  const pending = set.unindexed().filter(({ id }) => !notes.unreadable.has(id));
  const nowMs = isManual ? Number.POSITIVE_INFINITY : context.now();
  if (!isDue(set, pending, notes, isManual) && set.merges(nowMs).length === 0) return false;
  const onUnreadable = ({ id, uri }: SpanFile, err: unknown): void => {
    notes.unreadable.add(id);
    context.logger.warn({ err, file: uri }, 'a file cannot be added to the trace index, so each look-up reads it');
  };
  let hasMore = true;
  await publish(context, table, set, notes, async () => {
    for (const untilMs = performance.now() + updateMsMax; hasMore && performance.now() < untilMs;) {
      // While a day is being indexed, its segments are merged only when there are many.
      const openDay = pending[0] && dayOf(pending[0]);
      const merge = set.merges(nowMs).find((some) => dayOf(some[0]!) !== openDay || some.length === mergedAtOnceMax);
      if (merge) {
        if (!(await set.merge(merge))) return;
      } else if (pending.length > 0) await set.addSome(pending, onUnreadable);
      else hasMore = false;
    }
  });
  return hasMore;
}

/** Returns the number of files that the index lacks. */
export async function countUnindexed(context: MaintenanceContext, table: MaintainedTable): Promise<number> {
  if (!isIndexed(table)) return 0;
  return (await openSegments(context, table, new IndexState(), true)).unindexed().length;
}

/** Commits a root without the hashes of files that have left the table. */
export async function purgeIds(context: MaintenanceContext, table: MaintainedTable, notes: IndexState): Promise<void> {
  const set = await openSegments(context, table, notes, true);
  await publish(context, table, set, notes, async () => {
    for (const segment of set.outdated()) await set.merge([segment]);
  });
}

async function openSegments(
  context: MaintenanceContext,
  table: MaintainedTable,
  notes: IndexState,
  readsAgain: boolean,
): Promise<SegmentSet> {
  const stored = await openIndex(context, table, notes, readsAgain);
  return new SegmentSet(context, stored, notes.segments, notes.manifests);
}

/** Whether a new root saves queries enough, or the present one names segments that have to go. */
function isDue(set: SegmentSet, pending: readonly SpanFile[], notes: IndexState, isManual: boolean): boolean {
  if (notes.rootName !== undefined && notes.root?.segments.length !== set.segments.size) return true;
  const relisted = Object.keys(set.root().manifests).filter((id) => notes.root?.manifests[id] === undefined);
  return (
    pending.length + relisted.length >= (isManual ? 1 : objectsMin) ||
    pending.reduce((sum, { rows }) => sum + rows, 0) >= rowsMin ||
    relisted.reduce((sum, id) => sum + notes.manifests.get(id)!.length, 0) >= relistedMin
  );
}

/** Changes the segments, commits their root, and deletes what it replaces. */
async function publish(
  context: MaintenanceContext,
  table: MaintainedTable,
  set: SegmentSet,
  notes: IndexState,
  change: () => Promise<void>,
): Promise<void> {
  const stored = new StoredIndex(context, table.state.metadata);
  try {
    await change();
  } catch (error) {
    // If this fails too, the search for orphans finds them.
    await stored.discard(set.written).catch(() => {});
    throw error;
  }
  await commitRoot(context, table, notes, set.root());
  notes.segments = set.segments;
  await stored.discard(set.written.filter((segment) => !set.segments.has(segment)));
}
