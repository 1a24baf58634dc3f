// Keeps the trace index of a table of spans up to date. docs/design/trace-index.md has the reasons.
//
// Two processes may do so at once, and the later commit wins. Its root may then name segments that the other one deletes.
// Queries do without these, and the next update builds them again.

import { commitWithRetry, currentSnapshot, mayDeleteFiles, type TableMetadata, takesRows } from '@signaldb/iceberg';
import { type IndexRoot, rootNameOf, traceIndexProperty } from '@signaldb/side-files/trace-index';
import pMap from 'p-map';
import { commitTo, type MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { dayOf, mergedAtOnceMax } from './choose-segments.ts';
import { SegmentSet, type Segments } from './segment-set.ts';
import { listSpanFiles, type SpanFile, type SpanFiles } from './span-files.ts';
import { StoredIndex } from './stored-index.ts';

/** What is remembered about a table's trace index between two updates. */
export class TraceIndexNotes {
  manifests: SpanFiles = new Map();
  rootName: string | undefined;
  /** Undefined if it can't be read. */
  root: IndexRoot | undefined;
  /** Those that can be read. */
  segments: Segments = new Map();
  /** When they were read from the store, by `performance.now()`. */
  readMs = 0;
  /** The ids of the data files that can't be indexed. */
  readonly unreadable = new Set<string>();
}

/** A table with fewer files gets no index, because a look-up reads their filters just as fast. */
const tableFilesMin = 32;
/** An update waits for this many new files and manifests together, or rows, or files in new manifests. */
const [objectsMin, rowsMin, relistedMin] = [16, 500_000, 256];
/** After this time, an update begins no further segment, so that other work gets its turn. */
const updateMsMax = 15_000;
/** How often the index is checked for missing segments. */
const checkMs = 3_600_000;
const readsAtOnce = 16;

const hasSpans = ({ state }: MaintainedTable): boolean => state.signal?.name === 'traces';

function isIndexed(table: MaintainedTable): boolean {
  const { metadata } = table.state;
  // An index that nobody deletes would outlive its data.
  if (!hasSpans(table) || !mayDeleteFiles(metadata) || !takesRows(metadata)) return false;
  const files = Number(currentSnapshot(metadata)?.summary['total-data-files'] ?? 0);
  return files >= tableFilesMin || rootNameOf(metadata.properties) !== undefined;
}

/**
 * Indexes new files, and merges segments. Returns whether there is more to do. Throws ObjectStoreError, CatalogError.
 * @param isByHand whether an operator has asked for it. It then waits for nothing
 */
export async function updateTraceIndex(
  context: MaintenanceContext,
  table: MaintainedTable,
  notes: TraceIndexNotes,
  isByHand: boolean,
): Promise<boolean> {
  const { metadata } = table.state;
  if (!isIndexed(table)) return false;
  const set = await openSegments(context, metadata, notes, isByHand);
  const pending = set.unindexed().filter(({ id }) => !notes.unreadable.has(id));
  const nowMs = isByHand ? Number.POSITIVE_INFINITY : context.now();
  if (!isDue(set, pending, notes, isByHand) && set.merges(nowMs).length === 0) return false;
  const onUnreadable = ({ id, uri }: SpanFile, err: unknown): void => {
    notes.unreadable.add(id);
    context.logger.warn({ err, file: uri }, 'a file cannot be added to the trace index, so each look-up reads it');
  };
  let hasMore = true;
  await publish(context, table, set, notes, async () => {
    for (const untilMs = performance.now() + updateMsMax; hasMore && performance.now() < untilMs; ) {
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
  return (await openSegments(context, table.state.metadata, new TraceIndexNotes(), true)).unindexed().length;
}

/** Removes all hashes of files that have left the table from the object store, at once. */
export async function purgeTraceIndex(context: MaintenanceContext, table: MaintainedTable): Promise<void> {
  if (!hasSpans(table)) return;
  await table.catalogTurn.run(() => table.state.refresh());
  if (rootNameOf(table.state.metadata.properties) !== undefined) {
    const notes = new TraceIndexNotes();
    const set = await openSegments(context, table.state.metadata, notes, true);
    await publish(context, table, set, notes, async () => {
      for (const segment of set.outdated()) await set.merge([segment]);
    });
  }
  const stored = new StoredIndex(context, table.state.metadata);
  const unused = await stored.storedKeys();
  for (const key of await stored.usedKeys()) unused.delete(key);
  await context.store.delete([...unused], { signal: context.stopping });
}

async function openSegments(
  context: MaintenanceContext,
  metadata: TableMetadata,
  notes: TraceIndexNotes,
  readsAgain: boolean,
): Promise<SegmentSet> {
  const stored = new StoredIndex(context, metadata);
  const rootName = rootNameOf(metadata.properties);
  if (readsAgain || rootName !== notes.rootName || performance.now() - notes.readMs >= checkMs) {
    const root = rootName === undefined ? undefined : await stored.readRoot(rootName);
    const keys = await stored.storedKeys();
    const listed = root?.segments.filter(({ name }) => keys.has(stored.keyOf(name))) ?? [];
    const files = await pMap(listed, (segment) => stored.filesOf(segment), { concurrency: readsAtOnce });
    const segments = new Map(listed.flatMap((segment, i) => (files[i] ? [[segment, files[i]] as const] : [])));
    Object.assign(notes, { rootName, root, segments, readMs: performance.now() });
  }
  notes.manifests = await listSpanFiles(context.reader, metadata, notes.manifests);
  return new SegmentSet(context, stored, notes.segments, notes.manifests);
}

/** Whether a new root saves queries enough, or the present one names segments that have to go. */
function isDue(set: SegmentSet, pending: readonly SpanFile[], notes: TraceIndexNotes, isByHand: boolean): boolean {
  if (notes.rootName !== undefined && notes.root?.segments.length !== set.segments.size) return true;
  const relisted = Object.keys(set.root().manifests).filter((id) => notes.root?.manifests[id] === undefined);
  return (
    pending.length + relisted.length >= (isByHand ? 1 : objectsMin) ||
    pending.reduce((sum, { rows }) => sum + rows, 0) >= rowsMin ||
    relisted.reduce((sum, id) => sum + notes.manifests.get(id)!.length, 0) >= relistedMin
  );
}

/** Changes the segments, commits their root, and deletes what it replaces. */
async function publish(
  context: MaintenanceContext,
  table: MaintainedTable,
  set: SegmentSet,
  notes: TraceIndexNotes,
  change: () => Promise<void>,
): Promise<void> {
  const { store, deletions, stopping: signal } = context;
  const stored = new StoredIndex(context, table.state.metadata);
  const keysOf = (objects: readonly { readonly name: string }[]) => objects.map(({ name }) => stored.keyOf(name));
  try {
    await change();
  } catch (error) {
    // If this fails too, the search for orphans finds them.
    await store.delete(keysOf(set.written), { signal }).catch(() => {});
    throw error;
  }
  const root = set.root();
  const rootName = root.segments.length > 0 ? await stored.writeRoot(root) : undefined;
  await commitProperty(context, table, traceIndexProperty, rootName);
  const replaced = keysOf(notes.root?.segments.filter((segment) => !set.segments.has(segment)) ?? []);
  if (notes.rootName !== undefined) replaced.push(stored.keyOf(notes.rootName));
  deletions.add(replaced.map((key) => store.uri(key)));
  Object.assign(notes, { rootName, root, segments: set.segments });
  await store.delete(keysOf(set.written.filter((segment) => !set.segments.has(segment))), { signal });
}

/** Sets or removes a property of a table. */
export async function commitProperty(
  context: MaintenanceContext,
  table: MaintainedTable,
  property: string,
  value: string | undefined,
): Promise<void> {
  const update =
    value === undefined
      ? { action: 'remove-properties' as const, removals: [property] }
      : { action: 'set-properties' as const, updates: { [property]: value } };
  const requirements = [{ type: 'assert-table-uuid' as const, uuid: table.state.metadata['table-uuid'] }];
  const isCommitted = ({ properties }: TableMetadata): boolean => properties[property] === value;
  const prepare = async (base: TableMetadata) =>
    isCommitted(base) ? undefined : { request: { requirements, updates: [update] }, isCommitted };
  await commitTo(context, table, (target) => commitWithRetry({ ...target, namespace: table.tenant, prepare }));
}
