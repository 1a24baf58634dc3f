import { currentSnapshot, type DataFile, type PlannedFile, planFiles } from '@signaldb/iceberg';
import { hasRenamedColumns } from '../../columns/current-columns.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';

/**
 * The files that may be compacted, by the manifest that lists them. Manifests never change, so each is read once. Large
 * files aren't remembered, so this stays small even for tables that are years old.
 */
export type SmallFiles = Map<string, readonly DataFile[]>;

type SmallFilesContext = Pick<MaintenanceContext, 'config' | 'store' | 'reader'>;

/** Finds the files of a table that may be compacted: small ones, and all of metrics. Reads only manifests that aren't in `known` yet. */
export async function findSmallFiles(
  { config, store, reader }: SmallFilesContext,
  { state }: MaintainedTable,
  known: SmallFiles,
): Promise<DataFile[]> {
  const { metadata } = state;
  const current = metadata.snapshots.findLast((one) => one['snapshot-id'] === metadata['current-snapshot-id']);
  const manifests = current ? await reader.list(current, metadata) : [];
  const hasSeries = state.signal !== undefined && 'seriesBy' in state.signal.order;
  const isSmall = (file: DataFile) =>
    isReadable(file) && (hasSeries || file['file-size-in-bytes'] < config.compactFileBytesMax);
  // Only all manifests together say which rows of a file were deleted.
  if (manifests.some(({ content }) => content === 'deletes')) {
    known.clear();
    const plan = await planFiles({ metadata, store, reader });
    return plan.files.flatMap(({ file, deletes }) => (deletes.length === 0 && isSmall(file) ? [file] : []));
  }
  const listed = new Set(manifests.map((manifest) => manifest['manifest-path']));
  for (const path of known.keys()) if (!listed.has(path)) known.delete(path);
  for (const manifest of manifests) {
    if (known.has(manifest['manifest-path'])) continue;
    const entries = await reader.entries(manifest, metadata);
    const files = entries.flatMap(({ status, file }) => (status !== 'deleted' && isSmall(file) ? [file] : []));
    known.set(manifest['manifest-path'], files);
  }
  return [...known.values()].flat();
}

/** Finds files whose columns may have former names. They have to be rewritten, whatever their size is. */
export async function findRenamedFiles(
  { store, reader }: SmallFilesContext,
  { state: { metadata } }: MaintainedTable,
): Promise<PlannedFile[]> {
  if (!hasRenamedColumns(metadata)) return [];
  const plan = await planFiles({ metadata, store, reader });
  return plan.files.filter(({ file, deletes }) => deletes.length === 0 && isReadable(file));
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

/**
 * Finds files to rewrite without the rows that other engines have deleted: small ones, which couldn't be joined
 * otherwise, files with many deleted rows, and files with equality deletes, which not every engine can read.
 */
export async function findFilesWithDeletes(
  { config, store, reader }: SmallFilesContext,
  { state: { metadata } }: MaintainedTable,
): Promise<PlannedFile[]> {
  if (currentSnapshot(metadata)?.summary['total-delete-files'] === '0') return [];
  const supports = { positionDeletes: true, equalityDeletes: true };
  const { files } = await planFiles({ metadata, store, reader, supports });
  return files.filter(({ file, deletes }) => {
    if (deletes.length === 0 || !isReadable(file)) return false;
    const deleted = deletes.reduce((sum, deletion) => sum + deletion['record-count'], 0);
    const isByValue = deletes.some(({ content }) => content === 'equality-deletes');
    const isSmall = file['file-size-in-bytes'] < config.compactFileBytesMax;
    return isSmall || isByValue || deleted >= file['record-count'] * deletedShareMin;
  });
}

/** Files in other formats, or with their own encryption key, are left to the engine that wrote them. */
const isReadable = (file: DataFile): boolean => file['file-format'] === 'PARQUET' && !file['key-metadata'];
