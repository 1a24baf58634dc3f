import {
  currentSchema,
  currentSnapshot,
  type DataFile,
  formerNames,
  hasFormerNames,
  type PlannedFile,
  type PlannedManifest,
  planManifests,
} from '@signaldb/iceberg';
import { hourColumn, isSortedFile } from '@signaldb/tables';
import { hasRenamedColumns } from '../../columns/current-columns.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';

/**
 * The files that may be compacted, by the key of their manifest. Manifests never change, so each is read once. Large
 * files aren't remembered, so this stays small even for tables that are years old.
 */
export type SmallFiles = Map<string, readonly DataFile[]>;

type SmallFilesContext = Pick<MaintenanceContext, 'config' | 'store' | 'reader'>;

const manifestsOf = ({ store, reader }: SmallFilesContext, { state }: MaintainedTable): Promise<PlannedManifest[]> =>
  planManifests({ metadata: state.metadata, store, reader });

/**
 * Returns a function that drops the sizes and bounds by which compaction doesn't choose files. They take most of an
 * entry's memory. Counts show whether a rewrite of another engine's file would lose values, so they stay unless
 * compaction itself has written the file.
 */
function trimmer({ state: { metadata, signal } }: MaintainedTable): (file: DataFile) => DataFile {
  const names = [hourColumn, signal?.timeColumn, 'service_name'];
  const ids = currentSchema(metadata).fields.flatMap(({ id, name }) => (names.includes(name) ? id : []));
  const used = <T>(all: ReadonlyMap<number, T> | undefined, copy: (value: T) => T): Map<number, T> =>
    new Map(ids.flatMap((id) => (all?.has(id) ? [[id, copy(all.get(id)!)] as const] : [])));
  // A bound is a view of its manifest's bytes.
  const copyOf = (bound: Uint8Array): Uint8Array => new Uint8Array(bound);
  return (file) => ({
    ...file,
    ...(isSortedFile(file['file-path']) && {
      'value-counts': used(file['value-counts'], Number),
      'null-value-counts': used(file['null-value-counts'], Number),
    }),
    'column-sizes': used(file['column-sizes'], Number),
    'lower-bounds': used(file['lower-bounds'], copyOf),
    'upper-bounds': used(file['upper-bounds'], copyOf),
  });
}

/** Finds the files of a table that may be compacted: small ones, and all of metrics. Reads only manifests that aren't in `known` yet. */
export async function findSmallFiles(
  context: SmallFilesContext,
  table: MaintainedTable,
  known: SmallFiles,
): Promise<DataFile[]> {
  const [{ config }, { state }] = [context, table];
  const manifests = await manifestsOf(context, table);
  const hasSeries = state.signal !== undefined && 'seriesBy' in state.signal.order;
  const isSmall = (file: DataFile) =>
    isReadable(file) && (hasSeries || file['file-size-in-bytes'] < config.compactFileBytesMax);
  const current = new Set(manifests.map(({ key }) => key));
  for (const key of known.keys()) if (!current.has(key)) known.delete(key);
  const trim = trimmer(table);
  for (const { key, plan } of manifests) {
    if (known.has(key)) continue;
    const files = (await plan()).files.flatMap(({ file, deletes }) =>
      deletes.length === 0 && isSmall(file) ? [trim(file)] : [],
    );
    known.set(key, files);
  }
  return [...known.values()].flat();
}

/** For a manifest without such files, by its list in `SmallFiles`: the former names that it was searched for. */
const searchedNames = new WeakMap<readonly DataFile[], string>();

/** Finds files whose columns have former names. They have to be rewritten, whatever their size is. */
export async function findRenamedFiles(
  context: SmallFilesContext,
  table: MaintainedTable,
  known: SmallFiles,
): Promise<PlannedFile[]> {
  const { metadata } = table.state;
  if (!hasRenamedColumns(metadata)) return [];
  const names = JSON.stringify(formerNames(metadata));
  const found: PlannedFile[][] = [];
  for (const { key, plan } of await manifestsOf(context, table)) {
    const list = known.get(key) ?? [];
    if (searchedNames.get(list) === names) continue;
    const files = (await plan()).files.filter((one) => hasFormerNames(one, metadata));
    if (files.length === 0) searchedNames.set(list, names);
    found.push(files.filter(({ file, deletes }) => deletes.length === 0 && isReadable(file)));
  }
  return found.flat();
}

/** Only files whose sizes differ by less than this factor are joined, so that a row is rewritten few times. */
const sizeFactor = 8;

/** The same number for files of a similar size. */
export const sizeClass = (file: DataFile): number =>
  Math.floor(Math.log(file['file-size-in-bytes']) / Math.log(sizeFactor));

/** How many files are joined at a time, and their size: copies of them are on the disk meanwhile. */
const filesMax = 64;
const bytesMax = 512 << 20;

/** The first files, as many as are rewritten at a time. */
export const atOnce = <T>(files: readonly T[], fileOf: (one: T) => DataFile): T[] =>
  firstWithin(files.slice(0, filesMax), bytesMax, (one) => fileOf(one)['file-size-in-bytes']);

/** The first items whose sizes add up to at most a limit, but at least `countMin` of them. */
export function firstWithin<T>(items: readonly T[], sizeMax: number, sizeOf: (item: T) => number, countMin = 1): T[] {
  let size = 0;
  return items.filter((item, i) => {
    size += sizeOf(item);
    return i < countMin || size <= sizeMax;
  });
}

/** A file is rewritten if this share of its rows was deleted. */
export const deletedShareMin = 0.3;

/** The manifests whose deleted rows need no rewrite, by their lists in `SmallFiles`. */
const withFewDeletes = new WeakSet<readonly DataFile[]>();

/**
 * Finds files to rewrite without the rows that other engines have deleted: small ones, which couldn't be joined
 * otherwise, files with many deleted rows, and files with equality deletes, which not every engine can read.
 */
export async function findFilesWithDeletes(
  context: SmallFilesContext,
  table: MaintainedTable,
  known: SmallFiles,
): Promise<PlannedFile[]> {
  const { config } = context;
  if (currentSnapshot(table.state.metadata)?.summary['total-delete-files'] === '0') return [];
  function isDue({ file, deletes }: PlannedFile): boolean {
    if (deletes.length === 0 || !isReadable(file)) return false;
    const deleted = deletes.reduce((sum, deletion) => sum + deletion['record-count'], 0);
    const isByValue = deletes.some(({ content }) => content === 'equality-deletes');
    const isSmall = file['file-size-in-bytes'] < config.compactFileBytesMax;
    return isSmall || isByValue || deleted >= file['record-count'] * deletedShareMin;
  }
  const found: PlannedFile[][] = [];
  for (const { key, hasDeletes, plan } of await manifestsOf(context, table)) {
    const list = known.get(key) ?? [];
    if (!hasDeletes || withFewDeletes.has(list)) continue;
    const files = (await plan()).files.filter(isDue);
    if (files.length === 0) withFewDeletes.add(list);
    found.push(files);
  }
  return found.flat();
}

/** Files in other formats, or with their own encryption key, are left to the engine that wrote them. */
const isReadable = (file: DataFile): boolean => file['file-format'] === 'PARQUET' && !file['key-metadata'];
