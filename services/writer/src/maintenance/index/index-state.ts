// Reads and replaces the root of a table's day index, which the ids and the roll-ups share.
//
// Two processes may do so at once, and the later commit wins. Its root may then name segments that the other one deletes.
// Queries do without these, and a later update builds them again.

import { commitWithRetry, mayDeleteFiles, type TableMetadata, takesRows } from '@signaldb/iceberg';
import { type HourRange, hourRangeOf, type RollUpSegment, sumByHours } from '@signaldb/side-files/day-index';
import { fileIdsOf, type IndexRoot, rootNameOf, traceIndexProperty } from '@signaldb/side-files/trace-index';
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
  /** When they were read from the store, by `performance.now()`. */
  readMs = 0;
  /** The ids of the data files that can't be indexed. */
  readonly unreadable = new Set<string>();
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
  if (readsAgain || rootName !== notes.rootName || performance.now() - notes.readMs >= checkMs) {
    const root = rootName === undefined ? undefined : await stored.readRoot(rootName);
    const keys = root && (await stored.storedKeys());
    const isStored = ({ name }: { readonly name: string }) => keys!.has(stored.keyOf(name));
    const listed = root?.segments.filter(isStored) ?? [];
    const files = await pMap(listed, (segment) => stored.filesOf(segment), { concurrency: readsAtOnce });
    const segments = new Map(listed.flatMap((segment, i) => (files[i] ? [[segment, files[i]] as const] : [])));
    const rollUps = root?.rollUps?.filter(isStored) ?? [];
    Object.assign(notes, { rootName, root, segments, rollUps, readMs: performance.now() });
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
  const { segments = [], manifests = {}, rollUps } = { ...notes.root, rollUps: notes.rollUps, ...changed };
  const hours = () => Array.from(notes.manifests, ([id, files]) => [id, sumByHours(files.map(rangeOf))] as const);
  const { location } = notes;
  const root = {
    location,
    segments,
    manifests,
    ...(rollUps.length > 0 && { rollUps, hours: Object.fromEntries(hours()) }),
  };
  const rootName = segments.length + rollUps.length > 0 ? await stored.writeRoot(root) : undefined;
  await commitProperty(context, table, traceIndexProperty, rootName);
  const used = new Set(stored.keysOf(rootName, root));
  const replaced = stored.keysOf(notes.rootName, notes.root).filter((key) => !used.has(key));
  context.deletions.add(replaced.map((key) => context.store.uri(key)));
  Object.assign(notes, { rootName, root, rollUps });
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
