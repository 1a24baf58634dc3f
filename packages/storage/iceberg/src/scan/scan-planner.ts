// Scan planning for clients that don't read manifests themselves. Nothing is remembered between two requests.

import { randomUUID } from 'node:crypto';
import { setImmediate as nextIteration } from 'node:timers/promises';
import type { ObjectStore } from '@signaldb/object-store';
import { badRequest, CatalogError } from '../catalog-error.ts';
import { type Long, parseJson, stringifyJson } from '../json.ts';
import { type DeleteFile, deletesFor, indexDeletes } from '../manifests/delete-files.ts';
import { createManifestReader, type ManifestReader, type ResolvedEntry } from '../manifests/manifest-cache.ts';
import { hasLiveFiles, type ManifestFile, packManifests } from '../manifests/manifest-list.ts';
import type { DataFile } from '../metadata/data-file.ts';
import type { Snapshot } from '../metadata/snapshot.ts';
import {
  ancestors,
  currentSchema,
  currentSnapshot,
  partitionColumnsOf,
  schemaById,
  snapshotById,
  specById,
  type TableMetadata,
} from '../metadata/table-metadata.ts';
import type { IcebergSchema } from '../schema/schema.ts';
import { valueToJson } from '../schema/single-value-json.ts';
import { createTurns } from '../turns.ts';
import { bindRanges, mayMatchManifest } from './pruning.ts';
import { mayMatchFilter, parseFilter, rangesOfFilter, type ScanFilter } from './scan-filter.ts';

/** https://iceberg.apache.org/rest-catalog-spec (PlanTableScanRequest) */
export interface ScanRequest {
  readonly 'snapshot-id'?: Long;
  readonly filter?: unknown;
  readonly 'case-sensitive'?: boolean;
  readonly 'use-snapshot-schema'?: boolean;
  /** For an incremental scan, which has only what was appended after this snapshot … */
  readonly 'start-snapshot-id'?: Long;
  /** … up to this one. */
  readonly 'end-snapshot-id'?: Long;
}

/** https://iceberg.apache.org/rest-catalog-spec (ScanTasks) */
export interface ScanTasks {
  readonly 'file-scan-tasks'?: readonly object[];
  readonly 'delete-files'?: readonly object[];
  /** More tasks, to be asked for one after another. */
  readonly 'plan-tasks'?: readonly string[];
}

export interface ScanPlanner {
  /** Throws CatalogError. */
  plan(metadata: TableMetadata, request: ScanRequest): Promise<ScanTasks & { status: 'completed'; 'plan-id': string }>;
  /** The files of a plan task. Throws CatalogError. */
  tasks(metadata: TableMetadata, planTask: string): Promise<ScanTasks>;
}

/** The greatest number of files in the manifests for one answer, unless a single manifest has more. */
const filesAtOnce = 2000;
/** The filter is part of each answer and of each plan task. */
const filterBytesMax = 16_384;
/** How long files are compared with a filter before others get their turn: the control plane has to answer heartbeats. */
const workMsMax = 5;
/** Only a few scans are planned at a time, so that the catalog can serve other requests. */
const turns = { atOnce: 2, waitingMax: 32 };
const cacheBytesMax = 16 << 20;
/** Writers start a new manifest at about 8 MiB. */
const limits = { fileBytesMax: 16 << 20, plainBytesMax: 128 << 20 };
/** Entries of manifests that are in memory for one answer. */
const entriesMax = 200_000;
/** Snapshots of an incremental scan. The manifests of each are looked through, and each has plan tasks of its own. */
const snapshotsMax = 1000;

/** A part of a snapshot's manifests. */
interface PlanTask {
  readonly snapshot: Long;
  readonly manifests: readonly string[];
  readonly request: ScanRequest;
  /** Only files that the snapshot has added. */
  readonly isIncremental?: boolean;
}

export function createScanPlanner(store: ObjectStore): ScanPlanner {
  const reader = createManifestReader({ store, cacheBytesMax, limits });
  const inTurn = createTurns('scans are planned', turns);
  return {
    plan: (metadata, request) =>
      inTurn(async () => {
        const done = { status: 'completed' as const, 'plan-id': randomUUID() };
        checkRequest(request);
        const { snapshots, isIncremental } = scannedSnapshots(metadata, request);
        const filter = filterOf(metadata, snapshots.at(-1), request);
        const ranges = bindRanges(metadata, rangesOfFilter(filter));
        const parts: ScanPart[] = [];
        for (const snapshot of snapshots) {
          const manifests = (await reader.list(snapshot, metadata)).filter(
            (manifest) =>
              manifest.content === 'data' &&
              hasLiveFiles(manifest) &&
              (!isIncremental || manifest['added-snapshot-id'] === snapshot['snapshot-id']) &&
              mayMatchManifest(manifest, metadata, ranges),
          );
          for (const group of inGroups(manifests)) parts.push({ snapshot, manifests: group, request, isIncremental });
        }
        const [only] = parts;
        if (!only) return done;
        if (parts.length === 1) return { ...done, ...(await filesOf(reader, metadata, only)) };
        if (parts.reduce((sum, { manifests }) => sum + filesIn(manifests), 0) > filesAtOnce)
          return { ...done, 'plan-tasks': parts.map(taskOf) };
        const found: object[] = [];
        for (const part of parts) found.push(...(await filesOf(reader, metadata, part))['file-scan-tasks']!);
        return { ...done, 'file-scan-tasks': found };
      }),
    tasks: (metadata, text) =>
      inTurn(async () => {
        const task = decodeTask(text);
        const snapshot = snapshotById(metadata, task.snapshot);
        const all = snapshot ? await reader.list(snapshot, metadata) : [];
        const wanted = new Set(task.manifests);
        const manifests = all.filter((manifest) => wanted.has(manifest['manifest-path']));
        if (!snapshot || manifests.length !== task.manifests.length) throw noSuchTask('its snapshot has expired');
        if (inGroups(manifests).length > 1) throw noSuchTask('it was not made by this catalog');
        return filesOf(reader, metadata, { ...task, snapshot, manifests });
      }),
  };
}

/** What one answer is made of. */
interface ScanPart extends Pick<PlanTask, 'request' | 'isIncremental'> {
  readonly snapshot: Snapshot;
  readonly manifests: readonly ManifestFile[];
}

const taskOf = ({ snapshot, manifests, request, isIncremental }: ScanPart): string =>
  encodeTask({
    snapshot: snapshot['snapshot-id'],
    manifests: manifests.map((manifest) => manifest['manifest-path']),
    request: filterRequest(request),
    ...(isIncremental && { isIncremental }),
  });

function checkRequest(request: ScanRequest): void {
  const bytes = filterBytes(request);
  if (bytes > filterBytesMax)
    throw badRequest(`The filter has ${bytes} bytes, more than ${filterBytesMax}: plan this scan in the client`);
}

const filterBytes = ({ filter }: ScanRequest): number => Buffer.byteLength(stringifyJson(filter ?? null));

/** A single manifest may list any number of files, and the answer repeats the filter for each. */
function expectSmallAnswer(files: number, request: ScanRequest): void {
  const bytes = files * filterBytes(request);
  if (bytes > filesAtOnce * filterBytesMax)
    throw badRequest(`The filter is too long for ${files} files in one manifest: plan this scan in the client`);
}

/** What a plan task needs of a request. Each task contains it, so nothing else that a client has sent may be in it. */
const filterRequest = (request: ScanRequest): ScanRequest => ({
  ...(request.filter != null && { filter: request.filter }),
  'case-sensitive': Boolean(request['case-sensitive'] ?? true),
  'use-snapshot-schema': Boolean(request['use-snapshot-schema']),
  ...(request['end-snapshot-id'] != null && { 'end-snapshot-id': request['end-snapshot-id'] }),
});

function snapshotOf(metadata: TableMetadata, id: Long | null | undefined): Snapshot | undefined {
  if (id == null) return currentSnapshot(metadata);
  const found = snapshotById(metadata, id);
  if (!found) throw badRequest(`Cannot find snapshot with ID ${id}`);
  return found;
}

/** One snapshot with all of its files; or, the oldest first, those whose appended files an incremental scan has. */
function scannedSnapshots(
  metadata: TableMetadata,
  { 'snapshot-id': id, 'start-snapshot-id': start, 'end-snapshot-id': end }: ScanRequest,
): { readonly snapshots: readonly Snapshot[]; readonly isIncremental: boolean } {
  if (start == null && end == null) {
    const snapshot = snapshotOf(metadata, id);
    return { snapshots: snapshot ? [snapshot] : [], isIncremental: false };
  }
  if (start == null || end == null || id != null)
    throw badRequest('An incremental scan needs start-snapshot-id and end-snapshot-id, and no snapshot-id');
  const snapshots: Snapshot[] = [];
  for (const snapshot of ancestors(metadata, snapshotOf(metadata, end)!['snapshot-id'])) {
    if (snapshot['snapshot-id'] === start) return { snapshots, isIncremental: true };
    if (snapshot.summary?.operation === 'append') snapshots.unshift(snapshot);
    if (snapshots.length > snapshotsMax)
      throw badRequest(`An incremental scan may have at most ${snapshotsMax} snapshots here: plan it in the client`);
    if (snapshot['parent-snapshot-id'] === start) return { snapshots, isIncremental: true };
  }
  throw badRequest(`Starting snapshot (exclusive) ${start} is not a parent ancestor of end snapshot ${end}`);
}

function filterOf(metadata: TableMetadata, snapshot: Snapshot | undefined, request: ScanRequest): ScanFilter {
  const { filter, 'case-sensitive': isCaseSensitive, 'use-snapshot-schema': isOfSnapshot } = request;
  // The filter of an incremental scan is about the columns of its last snapshot. Earlier ones may lack some.
  const end = request['end-snapshot-id'];
  const id = isOfSnapshot ? (end == null ? snapshot : snapshotOf(metadata, end))?.['schema-id'] : undefined;
  const schema: IcebergSchema = id === undefined ? currentSchema(metadata) : schemaById(metadata, id);
  return filter == null ? undefined : parseFilter(filter, schema, isCaseSensitive ?? true);
}

const filesIn = (manifests: readonly ManifestFile[]): number =>
  manifests.reduce((sum, manifest) => sum + manifest['added-files-count'] + manifest['existing-files-count'], 0);

/** Manifests that are read for one answer. */
const inGroups = (manifests: readonly ManifestFile[]): ManifestFile[][] =>
  packManifests(manifests, (manifest) => filesIn([manifest]), filesAtOnce);

async function filesOf(
  reader: ManifestReader,
  metadata: TableMetadata,
  { snapshot, manifests, request, isIncremental = false }: ScanPart,
): Promise<ScanTasks> {
  const filter = filterOf(metadata, snapshot, request);
  const liveIn = async (some: readonly ManifestFile[]): Promise<ResolvedEntry[]> => {
    const found: ResolvedEntry[] = [];
    for (const manifest of some) {
      for (const entry of await reader.entries(manifest, metadata)) if (entry.status !== 'deleted') found.push(entry);
      if (found.length > entriesMax)
        throw badRequest(
          `The manifests for this scan list more than ${entriesMax} files: plan it in the client, or compact the table`,
        );
    }
    return found;
  };
  const ofDeletes = (await reader.list(snapshot, metadata)).filter(
    ({ content }) => content === 'deletes' && !isIncremental,
  );
  const isWanted = ({ status, snapshotId }: ResolvedEntry): boolean =>
    !isIncremental || (status === 'added' && snapshotId === snapshot['snapshot-id']);
  const index = indexDeletes(await liveIn(ofDeletes));
  const deletes = new Map<DeleteFile, number>();
  const numberOf = (file: DeleteFile): number => {
    if (!deletes.has(file)) deletes.set(file, deletes.size);
    return deletes.get(file)!;
  };
  const matching: ResolvedEntry[] = [];
  let pausedAt = performance.now();
  for (const entry of await liveIn(manifests)) {
    const spec = specById(metadata, entry.file['spec-id']);
    if (isWanted(entry) && mayMatchFilter(filter, entry.file, spec)) matching.push(entry);
    if (performance.now() - pausedAt < workMsMax) continue;
    await nextIteration();
    pausedAt = performance.now();
  }
  expectSmallAnswer(matching.length, request);
  const tasks = matching.map((entry) => ({
    'data-file': fileJson(entry.file, metadata),
    'delete-file-references': deletesFor(entry, index).map(numberOf),
    ...(request.filter != null && { 'residual-filter': request.filter }),
  }));
  return {
    'file-scan-tasks': tasks,
    ...(deletes.size > 0 && { 'delete-files': [...deletes.keys()].map((file) => fileJson(file, metadata)) }),
  };
}

/** Without statistics of columns: the Java library and the specification write bounds in different ways. */
function fileJson(file: DataFile, metadata: TableMetadata): object {
  const types = partitionColumnsOf(metadata, file['spec-id']);
  return {
    'spec-id': file['spec-id'],
    content: file.content,
    'file-path': file['file-path'],
    'file-format': file['file-format'].toLowerCase(),
    partition: types.map(({ type }, i) => valueToJson(type, file.partition[i] ?? null)),
    'file-size-in-bytes': file['file-size-in-bytes'],
    'record-count': file['record-count'],
    ...(file['key-metadata'] && { 'key-metadata': valueToJson('binary', file['key-metadata']) }),
    ...(file['split-offsets'] && { 'split-offsets': file['split-offsets'] }),
    ...(file['sort-order-id'] !== undefined && { 'sort-order-id': file['sort-order-id'] }),
    ...(file['equality-ids'] && { 'equality-ids': file['equality-ids'] }),
    ...(file['referenced-data-file'] && { 'referenced-data-file': file['referenced-data-file'] }),
    ...(file['first-row-id'] !== undefined && { 'first-row-id': file['first-row-id'] }),
    ...(file['content-offset'] !== undefined && { 'content-offset': file['content-offset'] }),
    ...(file['content-size-in-bytes'] !== undefined && { 'content-size-in-bytes': file['content-size-in-bytes'] }),
  };
}

const encodeTask = (task: PlanTask): string => Buffer.from(stringifyJson(task)).toString('base64url');

function decodeTask(text: string): PlanTask {
  let task: Partial<PlanTask> | null;
  try {
    task = parseJson(Buffer.from(text, 'base64url').toString()) as Partial<PlanTask> | null;
  } catch {
    throw noSuchTask('it was not made by this catalog');
  }
  if (!task?.snapshot || !Array.isArray(task.manifests) || typeof task.request !== 'object' || task.request === null)
    throw noSuchTask('it was not made by this catalog');
  checkRequest(task.request);
  return task as PlanTask;
}

const noSuchTask = (why: string) => new CatalogError('NoSuchPlanTaskException', `Plan task does not exist: ${why}`);
