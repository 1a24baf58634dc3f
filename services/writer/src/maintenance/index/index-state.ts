// Reads and replaces the root of a table's day index, which the ids and the roll-ups share.
//
// Writers that divide a table apply their changes to the latest root. If two processes still commit at once, the later
// commit wins. Its root may then lack segments, or name deleted ones. Queries do without these, and they are built again.

import { commitWithRetry, mayDeleteFiles, type TableMetadata, takesRows } from '@signaldb/iceberg';
import { type HourRange, hourRangeOf, type RollUpSegment, sumByHours } from '@signaldb/side-files/day-index';
import {
  encodeRoot,
  fileIdsOf,
  type IndexRoot,
  rootNameOf,
  type Segment,
  traceIndexProperty,
} from '@signaldb/side-files/trace-index';
import pMap from 'p-map';
import { commitTo, type MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import type { Segments } from './segment-set.ts';
import { listDataFiles, type SpanFile, type SpanFiles } from './span-files.ts';
import { StoredIndex } from './stored-index.ts';

/** What is remembered about a table's index between two updates. */
export class IndexState {
  manifests: SpanFiles = new Map();
  /** The table's location from which the ids of the files in `manifests` were derived. */
  location = '';
  rootName: string | undefined;
  /** Undefined if it can't be read. */
  root: IndexRoot | undefined;
  /** The segments of ids that can be read. */
  segments: Segments = new Map();
  /** The segments of roll-ups that are in the store. */
  rollUps: readonly RollUpSegment[] = [];
  /** When all were last read from the store, by `performance.now()`. */
  readMs = Number.NEGATIVE_INFINITY;
  /** The ids of the data files that can't be indexed. */
  readonly unreadable = new Set<string>();
  /** The late files of each period of a day, by the names of the day's segments and manifests. */
  lateFiles = new Map<string, readonly (readonly SpanFile[])[]>();
  /** Whether other writers build roll-ups of the table too. */
  isShared = false;
}

/** A table with fewer files gets no index, because a query reads their side files just as fast. */
export const tableFilesMin = 32;
/** After this time, an update begins no further segment, so that other work gets its turn. */
export const updateMsMax = 15_000;
/** How often the index is checked for missing segments. */
const checkMs = 3_600_000;
const readsAtOnce = 16;

/** An index that nobody deletes would outlive its data. */
export const mayHaveIndex = ({ state: { signal, metadata } }: MaintainedTable): boolean =>
  signal !== undefined && mayDeleteFiles(metadata) && takesRows(metadata);

/** The hours and the hash of a file. */
export const rangeOf = ({ id, minMs, maxMs, isOwn }: SpanFile): HourRange =>
  hourRangeOf({ id, minMs, maxMs: maxMs - 1, isOwn });

/** Brings the notes up to date with the table. */
export async function openIndex(
  context: MaintenanceContext,
  { state: { metadata, signal } }: MaintainedTable,
  notes: IndexState,
  readsAgain: boolean,
): Promise<StoredIndex> {
  const stored = new StoredIndex(context, metadata);
  const rootName = rootNameOf(metadata.properties);
  const isChecking = readsAgain || performance.now() - notes.readMs >= checkMs;
  if (isChecking || rootName !== notes.rootName) {
    const root = rootName === undefined ? undefined : await stored.readRoot(rootName);
    const keys = root && (await stored.storedKeys());
    const isStored = ({ name }: { readonly name: string }) => keys!.has(stored.keyOf(name));
    const listed = root?.segments.filter(isStored) ?? [];
    const known = new Map(Array.from(isChecking ? [] : notes.segments, ([{ name }, files]) => [name, files]));
    const filesOf = (segment: Segment) => known.get(segment.name) ?? stored.filesOf(segment);
    const files = await pMap(listed, filesOf, { concurrency: readsAtOnce });
    const segments = new Map(listed.flatMap((segment, i) => (files[i] ? [[segment, files[i]] as const] : [])));
    const rollUps = root?.rollUps?.filter(isStored) ?? [];
    Object.assign(notes, { rootName, root, segments, rollUps }, isChecking && { readMs: performance.now() });
  }
  const location = notes.root?.location ?? metadata.location;
  const known: SpanFiles = location === notes.location ? notes.manifests : new Map();
  const idOf = fileIdsOf({ location }, metadata.location);
  notes.manifests = await listDataFiles(context.reader, metadata, known, signal!.timeColumn, idOf);
  notes.location = location;
  return stored;
}

/** Commits a root with other ids or roll-ups. What it replaces is deleted when no query can still be reading it. */
export async function commitRoot(
  context: MaintenanceContext,
  table: MaintainedTable,
  notes: IndexState,
  changed: Partial<IndexRoot>,
): Promise<void> {
  const stored = new StoredIndex(context, table.state.metadata);
  const latest = await latestRoot(stored, table, notes);
  const { segments = [], manifests = {} } = { ...latest.root, ...changed };
  const own = changed.rollUps ?? notes.rollUps;
  const rollUps = latest === notes ? own : rebased(notes.root?.rollUps ?? [], own, latest.root?.rollUps ?? []);
  const hours = () => Array.from(notes.manifests, ([id, files]) => [id, sumByHours(files.map(rangeOf))] as const);
  const { location } = notes;
  const root = {
    location,
    segments,
    manifests,
    ...(rollUps.length > 0 && { rollUps, hours: Object.fromEntries(hours()) }),
  };
  const rootName = segments.length + rollUps.length > 0 ? await stored.put(encodeRoot(root)) : undefined;
  await commitProperty(context, table, traceIndexProperty, rootName);
  const used = new Set(stored.keysOf(rootName, root));
  const replaced = stored.keysOf(latest.rootName, latest.root).filter((key) => !used.has(key));
  context.deletions.add(replaced.map((key) => context.store.uri(key)));
  // After others' changes, the next update reads the root again.
  if (latest === notes) Object.assign(notes, { rootName, root, rollUps });
}

/** The table's present root, if another writer has replaced that of the notes. Otherwise the notes. */
async function latestRoot(
  stored: StoredIndex,
  table: MaintainedTable,
  notes: IndexState,
): Promise<Pick<IndexState, 'rootName' | 'root'>> {
  if (!notes.isShared) return notes;
  await table.catalogLock.run(() => table.state.catchUp());
  const rootName = rootNameOf(table.state.metadata.properties);
  if (rootName === notes.rootName) return notes;
  return { rootName, root: rootName === undefined ? undefined : await stored.readRoot(rootName) };
}

/** Applies the changes from `before` to `after` to a list that others have changed. */
function rebased<T extends { readonly name: string }>(
  before: readonly T[],
  after: readonly T[],
  latest: readonly T[],
): T[] {
  const [had, has] = [new Set(before.map(({ name }) => name)), new Set(after.map(({ name }) => name))];
  return [
    ...latest.filter(({ name }) => has.has(name) || !had.has(name)),
    ...after.filter(({ name }) => !had.has(name)),
  ];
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
