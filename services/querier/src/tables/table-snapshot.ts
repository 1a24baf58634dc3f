import { GrpcError, Status } from '@signaldb/grpc';
import {
  AvroError,
  type Catalog,
  CatalogError,
  currentSchema,
  type DataFile,
  deserializeValue,
  type FilePlan,
  FileProjection,
  fileStampOf,
  identifierFields,
  isDeletionVector,
  loadTable,
  type ManifestReader,
  markedLogs,
  markOf,
  type PlanFilesOptions,
  type PlannedFile,
  planFiles,
  type TableMetadata,
} from '@signaldb/iceberg';
import { type ObjectStore, ObjectStoreError } from '@signaldb/object-store';
import { isBehind, orderedFilesMax, type TablePart } from '@signaldb/protocol';
import { overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { hourColumn, isKeyedTable, type SignalTable, signalTableOf } from '@signaldb/tables';
import type { Tail } from '../barrier/ask-logs.ts';
import type { Gap } from '../barrier/gap.ts';
import type { HotFile, RecentBatch } from '../barrier/hot-file.ts';
import { baseColumns, columnsOf, formerColumns, type TableColumn } from '../columns/table-columns.ts';
import type { DeletedRows, TableFile } from '../files/table-file.ts';
import type { TableKeys } from './current-rows.ts';
import { listedRowsOf, TailMovedError } from './listed-rows.ts';
import type { PlannedFiles } from './planned-files.ts';
import { withGenerations } from './with-generations.ts';

/**
 * All rows of a table at one moment. They are in immutable files and batches, and each row is in exactly one of them.
 */
export interface TableSnapshot {
  readonly name: string;
  /** Only for a user's table, which can be replaced by another one of the same name. */
  readonly uuid?: string | undefined;
  /** Absent if the catalog doesn't have the table yet. */
  readonly metadata?: TableMetadata | undefined;
  readonly columns: readonly TableColumn[];
  /** Only for a primary-key table, in which later rows replace earlier ones. */
  readonly keys: TableKeys | undefined;
  /** Only files that can have rows in the requested time range. */
  readonly files: readonly TableFile[];
  /**
   * Everything that isn't committed yet, whatever its times are, because it may have columns that the schema doesn't
   * have yet.
   */
  readonly uncommitted: readonly TableFile[];
  /** Why rows may be missing temporarily. */
  readonly reasons: readonly string[];
  /** Why rows are missing until an operator repairs the table. */
  readonly setAside: readonly string[];
}

export interface SnapshotOptions {
  readonly catalog: Pick<Catalog, 'loadTable'>;
  readonly store: ObjectStore;
  readonly reader: ManifestReader;
  readonly planned?: PlannedFiles;
}

interface ReadTable {
  readonly tenant: string;
  readonly name: string;
  readonly times: TimeRange;
}

/**
 * The current state of the table. The tail must have been listed before. Rows that were committed since then are in
 * both, so they are removed from the tail.
 * @returns undefined if the table doesn't exist. The tables of signals always exist
 * @throws TailMovedError, CatalogError; GrpcError UNIMPLEMENTED if files can't be read correctly
 */
export async function takeSnapshot(
  options: SnapshotOptions,
  table: ReadTable,
  tail: Tail,
): Promise<TableSnapshot | undefined> {
  const metadata = await loadTable(options.catalog, table.tenant, table.name);
  const signal = signalTableOf(table.name);
  if (metadata === undefined && signal === undefined) return undefined;
  const hot = await listedRowsOf(tail, table, metadata, options.store);
  const uncommitted = hot.filter((file) => !metadata || !isCommitted(file, metadata));
  const cold = metadata ? await committedFiles(options, { ...table, metadata, signal }) : [];
  const wanted = uncommitted.filter((file) => overlaps(file.times, table.times));
  const isKeyed = hasKeys(metadata, signal);
  const gaps = gapsOf(tail.gaps, table, metadata);
  return {
    name: table.name,
    metadata,
    uuid: signal === undefined ? metadata?.['table-uuid'] : undefined,
    columns: metadata === undefined ? baseColumns(signal!) : columnsOf(metadata, signal),
    keys: metadata && signal === undefined ? keysOf(metadata, uncommitted) : undefined,
    files: [...wanted.map((file) => hotTableFile(file, isKeyed)), ...withGenerations(cold, table.name, tail)],
    uncommitted: uncommitted.map((file) => hotTableFile(file, isKeyed)),
    reasons: gaps.flatMap(({ reason, isSetAside }) => (isSetAside ? [] : [reason])),
    setAside: gaps.flatMap(({ reason, isSetAside }) => (isSetAside ? [reason] : [])),
  };
}

/**
 * The rows in some files of some snapshots, with the table's present columns. The same part always has the same rows.
 * @throws GrpcError FAILED_PRECONDITION if the table or one of the snapshots is gone
 */
export async function takePart(options: SnapshotOptions, table: ReadTable, part: TablePart): Promise<TableSnapshot> {
  const { tenant, name } = table;
  const metadata = await loadTable(options.catalog, tenant, name);
  if (metadata?.['table-uuid'] !== part.tableUuid)
    throw new GrpcError(Status.FAILED_PRECONDITION, `the table ${name} was dropped`);
  const planned: PlannedFile[] = [];
  for (const { id, afterSequence } of part.snapshots) {
    const snapshotId = metadata.snapshots.find((one) => String(one['snapshot-id']) === id)?.['snapshot-id'];
    if (snapshotId === undefined)
      throw new GrpcError(Status.FAILED_PRECONDITION, `the snapshot ${id} of the table ${name} has expired`);
    const all = supportedFiles(await planFiles({ ...options, metadata, snapshotId, supports: allDeletes }));
    for (const file of all) if (file.fileSequenceNumber > afterSequence) planned.push(file);
  }
  planned.sort((a, b) => a.sequenceNumber - b.sequenceNumber || (a.file['file-path'] < b.file['file-path'] ? -1 : 1));
  const signal = signalTableOf(name);
  const own = coldFiles({ ...table, metadata, signal }, planned.slice(part.firstFile, part.endFile));
  const files = own.map((file) => ({ ...file, keepsPlace: own.length <= orderedFilesMax }));
  const columns = columnsOf(metadata, signal);
  return { name, columns, keys: undefined, files, uncommitted: [], reasons: [], setAside: [] };
}

const hasKeys = (metadata: TableMetadata | undefined, signal: SignalTable | undefined): boolean =>
  metadata !== undefined && signal === undefined && isKeyedTable(metadata.properties);

function keysOf(metadata: TableMetadata, uncommitted: readonly (HotFile | RecentBatch)[]): TableKeys | undefined {
  if (!isKeyedTable(metadata.properties)) return undefined;
  const columns = identifierFields(currentSchema(metadata)).map(({ name }) => name);
  if (columns.length === 0) return undefined; // another engine has removed the key
  const logs = new Set([...markedLogs(metadata), ...uncommitted.map(({ logId }) => logId)]);
  return { uuid: metadata['table-uuid'], columns, isContested: logs.size > 1 };
}

interface LoadedTable extends ReadTable {
  readonly metadata: TableMetadata;
  readonly signal: SignalTable | undefined;
}

function committedFiles(options: SnapshotOptions, table: LoadedTable): Promise<TableFile[]> {
  const { metadata, signal, times } = table;
  const filesIn = async (range: TimeRange) =>
    coldFiles(table, supportedFiles(await readManifests(options, table, signal ? rangesOf(signal, range) : [])));
  return (signal && options.planned?.get(metadata, times, filesIn)) ?? filesIn(times);
}

function supportedFiles(planned: FilePlan): readonly PlannedFile[] {
  if (planned.unsupported.length > 0) {
    throw new GrpcError(
      Status.UNIMPLEMENTED,
      `the table has what can't be read here yet: ${planned.unsupported.join(', ')}`,
    );
  }
  return planned.files;
}

function coldFiles({ metadata, signal }: LoadedTable, files: readonly PlannedFile[]): TableFile[] {
  const idOf = (column?: string) => signal && currentSchema(metadata).fields.find(({ name }) => name === column)?.id;
  const timeField = idOf(signal?.timeColumn);
  const durationField = idOf('duration_ns');
  const hasTraceFilter = signal?.sideFiles.traceFilter !== undefined;
  const deletedRows = deletedRowsOf(metadata, columnsOf(metadata, signal));
  const appends = new Set<PlannedFile['snapshotId']>(
    metadata.snapshots.filter(({ summary }) => summary?.operation === 'append').map((one) => one['snapshot-id']),
  );
  return files.map((planned) => {
    const { file, deletes: all } = planned;
    const deletes = all.filter((deletion) => deletion['record-count'] > 0);
    const longestNs = longOf(file['upper-bounds'], durationField);
    return {
      source: { kind: 'object', uri: file['file-path'], stamp: fileStampOf(planned) },
      rows: file['record-count'],
      bytes: file['file-size-in-bytes'],
      times: { min: longOf(file['lower-bounds'], timeField), max: longOf(file['upper-bounds'], timeField) },
      hasTraceFilter,
      hasKeys: hasKeys(metadata, signal),
      projection: new FileProjection(metadata, file),
      isAppended: appends.has(planned.snapshotId),
      ...(longestNs !== undefined && { longestNs }),
      ...(deletes.length > 0 && { deletes: deletes.map(deletedRows) }),
    };
  });
}

/** Converts delete files for the reader. Each file becomes one object, even if it applies to several data files. */
function deletedRowsOf(metadata: TableMetadata, columns: readonly TableColumn[]): (file: DataFile) => DeletedRows {
  const known = new Map<string, DeletedRows>();
  return (file) => {
    const { 'file-path': uri, 'file-size-in-bytes': bytes, 'equality-ids': ids = [] } = file;
    if (isDeletionVector(file)) return deletionVectorOf(file);
    const found = known.get(uri);
    if (found) return found;
    const equalColumns = ids.flatMap((id) => {
      const isIt = ({ fieldId }: TableColumn) => fieldId === id;
      return columns.find(isIt) ?? formerColumns(metadata).find(isIt) ?? [];
    });
    if (equalColumns.length < ids.length || (file.content === 'equality-deletes' && ids.length === 0))
      throw new GrpcError(
        Status.UNIMPLEMENTED,
        `the table has an equality delete file with columns that no schema of the table has, or that are parts of others (${uri}). Compact the table with the engine that wrote the file`,
      );
    const deleted = { uri, bytes, ...(file.content === 'equality-deletes' && { equalColumns }) };
    known.set(uri, deleted);
    return deleted;
  };
}

/**
 * A deletion vector applies to one data file. A file can contain several vectors.
 * @throws CatalogError TableDamagedException
 */
function deletionVectorOf(file: DataFile): DeletedRows {
  const { 'file-path': uri, 'content-offset': offset, 'content-size-in-bytes': length } = file;
  const { 'referenced-data-file': of, 'record-count': rows } = file;
  if (offset === undefined || length === undefined || of === undefined)
    throw new CatalogError('TableDamagedException', `The manifest doesn't say where in ${uri} a deletion vector is`);
  return { uri, bytes: length, vector: { offset, length, rows, of } };
}

/** The reader supports all kinds of delete files. */
const allDeletes = { positionDeletes: true, equalityDeletes: true, deletionVectors: true };

/**
 * Lists a table's files from its manifests. A manifest that is missing or unreadable means that this table is damaged,
 * not that the store is failing, so queries of other tables continue. If the table has changed in the meantime, its old
 * manifests may have been deleted, and the query has to start again.
 */
async function readManifests(
  { catalog, store, reader }: SnapshotOptions,
  { tenant, name, metadata }: LoadedTable,
  where: PlanFilesOptions['where'],
): Promise<FilePlan> {
  try {
    return await planFiles({ metadata, store, reader, where, supports: allDeletes });
  } catch (cause) {
    const isMissing = cause instanceof ObjectStoreError && cause.code === 'NOT_FOUND';
    if (!isMissing && !(cause instanceof AvroError)) throw cause;
    const now = await loadTable(catalog, tenant, name);
    if (now?.['current-snapshot-id'] !== metadata['current-snapshot-id'])
      throw new TailMovedError(`the table ${name} has changed while it was read`);
    const reason = `Table ${tenant}.${name} is damaged. One of its manifests can't be read: ${cause.message}`;
    const advice =
      'Restore the file from a backup of the object store, or see "A single damaged table" in docs/repair/restore.md';
    throw new CatalogError('TableDamagedException', `${reason}. ${advice}`, { cause });
  }
}

function isCommitted(file: HotFile | RecentBatch, metadata: TableMetadata): boolean {
  const mark = markOf(metadata, file.logId);
  if (mark === undefined || mark.lsn < file.firstLsn) return false;
  if (mark.lsn >= file.lastLsn) return true;
  throw new TailMovedError(`${file.name} was committed in part`);
}

const nsPerUs = 1000n;
const hourUs = 3_600_000_000n;
const year2000Ns = 946_684_800_000_000_000n;
const year2100Ns = 4_102_444_800_000_000_000n;

/**
 * The conditions by which files can be skipped: the time of the rows, and also their hour, unless the requested range
 * reaches beyond the years that are partitioned by hour.
 */
function rangesOf({ timeColumn }: SignalTable, { min, max }: TimeRange) {
  if (min === undefined && max === undefined) return [];
  const byTime = { column: timeColumn, ...(min !== undefined && { min }), ...(max !== undefined && { max }) };
  if (min === undefined || max === undefined || min < year2000Ns || max >= year2100Ns) return [byTime];
  const hourOf = (ns: bigint): bigint => (ns / nsPerUs / hourUs) * hourUs;
  return [byTime, { column: hourColumn, min: hourOf(min), max: hourOf(max) }];
}

function longOf(bounds: DataFile['lower-bounds'], fieldId: number | undefined): bigint | undefined {
  const bytes = fieldId === undefined ? undefined : bounds?.get(fieldId);
  return bytes && (deserializeValue('long', bytes) as bigint);
}

function hotTableFile(file: HotFile | RecentBatch, isKeyed: boolean): TableFile {
  const { name, location, rows, bytes, times } = file;
  const [source, hasTraceFilter] =
    'path' in file
      ? [{ kind: 'hot', name, path: file.path, location } as const, file.traceIndex]
      : [{ kind: 'batch', name, location } as const, false];
  const generation = 'path' in file || !file.isGeneration ? undefined : { name, location };
  return { source, rows, bytes, times, hasTraceFilter, hasKeys: isKeyed, ...(generation && { generation }) };
}

/**
 * The gaps that affect a table. Gaps of other tables are left out, and so are those of write-ahead logs whose rows the
 * table already has.
 */
function gapsOf(
  gaps: readonly Gap[],
  { tenant, name }: { readonly tenant: string; readonly name: string },
  metadata: TableMetadata | undefined,
): Gap[] {
  const reached = (logId: string) => (metadata && markOf(metadata, logId)?.lsn) ?? 0;
  const table = { tenant, table: name, tableUuid: metadata?.['table-uuid'] };
  return gaps
    .filter(({ behind }) => behind === undefined || isBehind({ behind }, table))
    .filter(({ log }) => log === undefined || reached(log.logId) < log.lsn);
}
