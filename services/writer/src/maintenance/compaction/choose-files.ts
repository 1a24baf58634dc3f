import { type DataFile, hasFormerNames, type PlannedFile, totalBytes } from '@signaldb/iceberg';
import { timeColumnOf } from '@signaldb/tables';
import { hasRenamedColumns } from '../../columns/current-columns.ts';
import { isOfFormerSpec, partitionKey } from '../../columns/partitioning.ts';
import { byNewestRow, endOfRows, exactTimeIdOf } from '../../files/row-times.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { retentionShareMax } from './choose-hours.ts';
import { atOnce, firstWithin, sizeClass } from './small-files.ts';
import { retentionOf } from './table-retention.ts';

/** How many rows are sorted together. They have to fit into memory. */
export const sortedRowsMax = 120_000;
/** How many files are combined at a time. */
const filesMax = 64;
/** This long after the time of its rows, a partition hardly changes any more. */
const settledMs = 3_600_000;

/**
 * Maps the path of each file that was added after its hour was rolled up to a key for the roll-ups that lack it. Only
 * files with the same key are combined: replacing a rolled-up file would put its roll-up out of use.
 */
export type LateFiles = ReadonlyMap<string, string>;

/** Groups consecutive files that have the same key. */
function neighbours(files: readonly DataFile[], keyOf: (file: DataFile) => unknown): DataFile[][] {
  const groups: DataFile[][] = [];
  for (const [i, file] of files.entries()) {
    if (i === 0 || keyOf(file) !== keyOf(files[i - 1]!)) groups.push([]);
    groups.at(-1)!.push(file);
  }
  return groups;
}

/**
 * Chooses files to combine: the largest group of files that belong to one partition and have similar sizes, limited to
 * what can be combined at a time. Files with a former partition spec are rewritten even if they are alone.
 */
export function chooseSmallFiles(
  { config, now }: Pick<MaintenanceContext, 'config' | 'now'>,
  table: MaintainedTable,
  files: readonly DataFile[],
  late?: LateFiles,
): DataFile[] | undefined {
  const { state } = table;
  const { metadata } = state;
  const tableBytesMax = (state.signal && retentionOf(config, table)?.bytesMax) ?? Infinity;
  const bytesMax = Math.min(config.combineBytesMax ?? Infinity, tableBytesMax * retentionShareMax);
  const column = timeColumnOf(metadata, state.signal !== undefined);
  const settledBeforeMs = now() - settledMs;
  const isSettled = (file: DataFile) =>
    column !== undefined && (endOfRows(file, metadata, column) ?? Number.POSITIVE_INFINITY) < settledBeforeMs;
  const filesMin = ([first]: readonly DataFile[]) => {
    if (isOfFormerSpec(first!, metadata)) return 1;
    // Few further rows are expected for the past, so it is worth combining two files.
    return isSettled(first!) ? 2 : config.compactFilesMin;
  };
  // If columns were renamed, row groups are copied. This wouldn't give the rows their new partitions, so the same files would be chosen again and again.
  const repartitionedRowsMax = hasRenamedColumns(metadata) ? 0 : sortedRowsMax;
  const isPossible = (file: DataFile): boolean =>
    file['file-size-in-bytes'] < Math.min(config.compactFileBytesMax, bytesMax / 2) &&
    (!isOfFormerSpec(file, metadata) || file['record-count'] <= repartitionedRowsMax);
  const classOf = (file: DataFile): string | undefined =>
    isPossible(file) ? `${sizeClass(file)}${late?.get(file['file-path']) ?? ''}` : undefined;
  // The size limit removes a large partition file by file. Old rows in a file with newer ones would outlast those between.
  const groups = [...Map.groupBy(files, partitionKey).values()].flatMap((own) =>
    totalBytes(own) > tableBytesMax * retentionShareMax
      ? neighbours(own.sort(byNewestRow(exactTimeIdOf(metadata, state.signal))), classOf)
      : [...Map.groupBy(own, classOf).values()],
  );
  const chosen = groups
    .filter((group) => isPossible(group[0]!) && group.length >= filesMin(group))
    .reduce<DataFile[]>((best, group) => (group.length > best.length ? group : best), []);
  if (chosen.length === 0) return undefined;
  const fitting = firstWithin(chosen.slice(0, filesMax), bytesMax, (file) => file['file-size-in-bytes']);
  return firstWithin(fitting, sortedRowsMax, (file) => file['record-count'], filesMin(chosen));
}

/**
 * Chooses files of one partition in which a column has a name that another column has now. Other engines can read them
 * only after they are rewritten with the current names.
 */
export function chooseMisnamedFiles(table: MaintainedTable, planned: readonly PlannedFile[]): DataFile[] | undefined {
  const { metadata } = table.state;
  const misnamed = besideFirst(planned.filter((one) => hasFormerNames(one, metadata))).map(({ file }) => file);
  return misnamed.length > 0 ? misnamed : undefined;
}

/** The first file, and others of its partition, as many as are rewritten at a time. */
export function besideFirst<T extends Pick<PlannedFile, 'file'>>(planned: readonly T[]): T[] {
  return atOnce(
    planned.filter(({ file }) => partitionKey(file) === partitionKey(planned[0]!.file)),
    ({ file }) => file,
  );
}
