// Adds the side files that data files lack: summaries of spans, the series indexes of new runs, and any for files of
// earlier versions and of other engines. The data files stay as they are, so no commit is needed.

import {
  currentSchema,
  currentSnapshot,
  type DataFile,
  deserializeValue,
  fileStampOf,
  mayDeleteFiles,
  type TableMetadata,
} from '@signaldb/iceberg';
import { ifPresent } from '@signaldb/object-store';
import { verifyCopy } from '@signaldb/parquet';
import {
  formerSideFilesOf,
  isSortedFile,
  sideFileOf,
  stampFileOf,
  stampText,
  wantedSinceMs,
  withSideFiles,
} from '@signaldb/tables';
import pMap from 'p-map';
import { isOfMergedHours } from '../../columns/partitioning.ts';
import type { StoreOptions } from '../../commit/cold-files.ts';
import { type FileToRead, openDataFile } from '../../files/foreign-files.ts';
import { ScratchFiles } from '../../files/scratch-files.ts';
import { isTransient } from '../../pacing/retry-budget.ts';
import { isBuiltFromFile, kinds } from '../../side-files/kinds.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { withTableNames } from '../named-file.ts';
import { noteDamage } from '../note-damage.ts';

/** The data files whose side files were checked, by the manifests that list them. */
export interface CheckedFiles {
  readonly manifests: Map<string, readonly string[]>;
  /** All of these files, and those of a manifest that was checked in part. */
  readonly files: Set<string>;
  /** By kind: files that end before this time were left out, because no query has asked for them. */
  sinceMs: ReadonlyMap<string, number>;
}

export interface SideFileOptions {
  /** Files that get none for now. */
  readonly postponed: readonly DataFile[];
  /** False for the files that are left to other writers. */
  readonly isOwn: (file: DataFile) => boolean;
  /** Whether an operator has asked for the maintenance. It then builds all kinds. */
  readonly isManual: boolean;
  readonly wasImported: boolean;
}

/** In a table with so many rows, even a first query of the last hours would scan for too long. */
const largeRowsMin = 20_000_000;
const lastHoursMs = 6 * 3_600_000;

/** The time from which a table's files get a kind of side file. It may be infinite. */
function builtSinceMs(
  name: string,
  metadata: TableMetadata,
  demand: Pick<SideFileOptions, 'isManual' | 'wasImported'>,
  nowMs: number,
): number {
  const { waitsFor } = kinds[name]!;
  if (waitsFor === undefined || demand.isManual || (waitsFor === 'query or import' && demand.wasImported))
    return Number.NEGATIVE_INFINITY;
  const askedMs = wantedSinceMs(metadata.properties, name);
  const isLarge = Number(currentSnapshot(metadata)?.summary['total-records']) >= largeRowsMin;
  return isLarge ? Math.min(askedMs, (Math.floor(nowMs / lastHoursMs) - 1) * lastHoursMs) : askedMs;
}

/** The time of a file's last row. A file that doesn't state it counts as new. */
function timeMsOf(bounds: DataFile['upper-bounds'], timeField: number | undefined): number {
  const bound = timeField === undefined ? undefined : bounds?.get(timeField);
  return bound ? Number((deserializeValue('long', bound) as bigint) / 1_000_000n) : Number.MAX_VALUE;
}

/** How much is done at a time, so that other work gets its turn. */
const checksMax = 2000;
const buildsMax = 8;
/** After a start, all files are checked. */
const checksAtOnce = 32;

/**
 * Adds some side files. Returns whether it has added any, or there are further files to check. Throws ObjectStoreError.
 * Merged hours and files of other engines get all kinds, because the first query over days would otherwise scan them.
 */
export async function addSideFiles(
  context: MaintenanceContext,
  table: MaintainedTable,
  checked: CheckedFiles,
  { postponed, isOwn, ...demand }: SideFileOptions,
): Promise<boolean> {
  const { reader } = context;
  const { metadata, signal } = table.state;
  const names = Object.keys(signal?.sideFiles ?? {}).filter((name) => isBuiltFromFile(name));
  const snapshot = currentSnapshot(metadata);
  // Side files that nobody deletes would outlive their data.
  if (names.length === 0 || !snapshot || !mayDeleteFiles(metadata)) return false;
  const sinceMs = new Map(names.map((name) => [name, builtSinceMs(name, metadata, demand, context.now())]));
  if ([...checked.sinceMs].some(([name, beforeMs]) => sinceMs.get(name)! < beforeMs)) keepOnly(checked, new Set());
  checked.sinceMs = sinceMs;
  const timeField = currentSchema(metadata).fields.find(({ name }) => name === signal!.timeColumn)?.id;
  const wantedOf = (file: DataFile, stamp: string | undefined): string[] => {
    const getsAll = stamp !== undefined || isOfMergedHours(file, metadata);
    const possible = names.filter((name) => isBuiltFromFile(name, file['record-count']));
    return possible.filter((name) => getsAll || timeMsOf(file['upper-bounds'], timeField) >= sinceMs.get(name)!);
  };
  const needsThem = ({ 'file-path': uri, 'file-format': format, 'key-metadata': key }: DataFile) =>
    uri.startsWith(`${metadata.location}/data/`) &&
    format === 'PARQUET' &&
    !key &&
    ('seriesBy' in signal!.order ? isSortedFile(uri) : uri.endsWith('.parquet'));
  const manifests = (await reader.list(snapshot, metadata)).filter(({ content }) => content !== 'deletes');
  const postponedPaths = new Set(postponed.map((file) => file['file-path']));
  let checks = 0;
  let builds = 0;
  /** The checked files of manifests that also have postponed ones. */
  const partly: string[] = [];
  for (const manifest of manifests) {
    if (checked.manifests.has(manifest['manifest-path'])) continue;
    const entries = await reader.entries(manifest, metadata);
    const files = entries
      .filter(({ status, file }) => status !== 'deleted' && needsThem(file) && isOwn(file))
      .map((entry) => ({ file: entry.file, stamp: fileStampOf(entry) }))
      .map(({ file, stamp }) => ({ file, stamp, id: file['file-path'] + (stamp ?? '') }));
    const unchecked = files.filter(({ file, id }) => !checked.files.has(id) && !postponedPaths.has(file['file-path']));
    while (unchecked.length > 0) {
      if (checks >= checksMax) return true;
      const some = unchecked.splice(0, checksAtOnce);
      checks += some.length;
      const missing = await pMap(some, ({ file, stamp }) => findMissing(context, file, stamp, wantedOf(file, stamp)));
      for (const [i, { file, id }] of some.entries()) {
        if (builds >= buildsMax) return true;
        for (const name of missing[i]!) if (await addSideFile(context, table, file, name)) builds++;
        checked.files.add(id);
      }
    }
    const ids = files.map(({ id }) => id);
    if (ids.every((id) => checked.files.has(id))) checked.manifests.set(manifest['manifest-path'], ids);
    else partly.push(...ids.filter((id) => checked.files.has(id)));
  }
  keepOnly(checked, new Set(manifests.map((manifest) => manifest['manifest-path'])));
  for (const id of partly) checked.files.add(id);
  return builds > 0;
}

function keepOnly({ manifests, files }: CheckedFiles, listed: ReadonlySet<string>): void {
  if (listed.size > 0 && manifests.size === listed.size && [...manifests.keys()].every((path) => listed.has(path)))
    return;
  for (const path of manifests.keys()) if (!listed.has(path)) manifests.delete(path);
  files.clear();
  for (const ids of manifests.values()) for (const id of ids) files.add(id);
}

/** Deletes the side files of another engine's file, unless they were built from its present content. */
async function renewStamp({ store, stopping: signal }: MaintenanceContext, file: DataFile, stamp: string) {
  const key = store.keyOf(file['file-path']);
  const stored = await ifPresent(store.get(stampFileOf(key), { signal }));
  if (stored && Buffer.from(stored).toString() === stampText(stamp)) return;
  const sideKeys = withSideFiles(key).filter((other) => other !== key);
  await store.delete(sideKeys, { signal });
  await store.put(stampFileOf(key), Buffer.from(stampText(stamp)), { signal });
}

/** Finds which of the given kinds of side files a data file lacks. */
async function findMissing(
  context: MaintenanceContext,
  file: DataFile,
  stamp: string | undefined,
  names: readonly string[],
): Promise<string[]> {
  const { store, stopping: signal } = context;
  if (stamp !== undefined && names.length > 0) await renewStamp(context, file, stamp);
  const key = store.keyOf(file['file-path']);
  const found = await Promise.all(names.map((name) => isFound(store.stat(sideFileOf(key, name), { signal }))));
  return names.filter((_, i) => !found[i]);
}

/** Returns whether it has added the side file. */
async function addSideFile(
  context: MaintenanceContext,
  table: MaintainedTable,
  file: DataFile,
  name: string,
): Promise<boolean> {
  const { store, stopping: signal } = context;
  const key = store.keyOf(file['file-path']);
  const sideKey = sideFileOf(key, name);
  await using scratch = new ScratchFiles(context);
  const path = scratch.newPath();
  if (!(await isFound(store.download(key, path, { signal })))) return false;
  const opened = await verifyCopy(path, file['file-path'])
    .then(() => openDataFile(path, table.state.metadata, file))
    .catch(async (error) => {
      if (file['file-format'] === 'PARQUET') await noteDamage(context, table, error);
      return giveUp(context, table, error);
    });
  const bytes = opened && (await buildSideFile(context, table, { name, ...opened }));
  if (!bytes) return false;
  const former = formerSideFilesOf(key, name);
  if (former.length > 0) await store.delete(former, { signal });
  await store.put(sideKey, bytes, { signal });
  // The data file may have been erased meanwhile.
  if (!(await isFound(store.stat(key, { signal })))) await store.delete([sideKey], { signal });
  return true;
}

const isFound = async (request: Promise<unknown>) => (await ifPresent(request.then(() => true))) ?? false;

/** Builds and uploads side files for each new data file. */
export function builtSideFiles(
  context: MaintenanceContext,
  table: MaintainedTable,
  names: readonly string[],
): NonNullable<StoreOptions['addSideFiles']> {
  return async (path, key) => {
    const file = await openDataFile(path, table.state.metadata);
    const keys: string[] = [];
    const wanted = names.filter((name) => isBuiltFromFile(name, Number(file.footer.num_rows)));
    const together = wanted.includes('logSummary') ? await buildTogether(context, table, file) : undefined;
    for (const name of wanted) {
      const bytes = together?.[name] ?? (await buildSideFile(context, table, { name, ...file }));
      if (!bytes) continue;
      await context.store.put(sideFileOf(key, name), bytes, { signal: context.stopping });
      keys.push(sideFileOf(key, name));
    }
    return keys;
  };
}

/** Builds all side files of a file of logs. Returns undefined if that is impossible for one of them. */
async function buildTogether(context: MaintenanceContext, table: MaintainedTable, file: FileToRead) {
  try {
    return await context.jobs.run('sideFilesOfLogs', withTableNames(file, table.state.metadata), context.stopping);
  } catch (error) {
    return giveUp(context, table, error);
  }
}

/** Builds a side file of a data file on this machine's disk. Returns undefined if that is impossible for this file. */
async function buildSideFile(
  context: MaintenanceContext,
  table: MaintainedTable,
  { name, ...file }: FileToRead & { readonly name: string },
): Promise<Uint8Array | undefined> {
  try {
    const job = { name, table: table.state.signal!.name, ...withTableNames(file, table.state.metadata) };
    return await context.jobs.run('sideFile', job, context.stopping);
  } catch (error) {
    return giveUp(context, table, error);
  }
}

/** Throws the error again if it may be temporary. */
function giveUp({ stopping, logger }: MaintenanceContext, { tenant, name }: MaintainedTable, err: unknown): undefined {
  if (stopping.aborted || isTransient(err)) throw err;
  logger.warn({ err, tenant, table: name }, 'a side file cannot be built, so queries read its whole data file');
}
