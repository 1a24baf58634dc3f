// Chooses the files of logs that are sorted by stream. A commit's file has a few lines of each of a cluster's containers, so
// a query for one of them would read a page of every file. A sort puts the lines of several minutes side by side.

import { columnByName, currentSchema, type DataFile, type TableMetadata, totalRows } from '@signaldb/iceberg';
import { isSortedFile, timeColumnOf } from '@signaldb/tables';
import { partitionKey } from '../../columns/partitioning.ts';
import { endOfRows } from '../../files/row-times.ts';
import { sortedRowsMax } from './choose-files.ts';
import { retentionShareMax } from './choose-hours.ts';
import type { FileRun } from './choose-runs.ts';
import { firstWithin } from './small-files.ts';

/** A query reads one place in each run, and each file that waits for the next one. */
const runRows = 1_500_000;
/** Smaller files are combined while they wait. */
const waitingRowsMin = sortedRowsMax / 8;
/** The size of the column `service_name` in a row group with about 100 services, without page headers. */
const manyServicesBytes = 700;
const rowsPerHeaderByte = 100;

export interface StreamSorts {
  /** The files to sort next, oldest first. */
  readonly due: FileRun[] | undefined;
  /** Files that a later sort will take, so that combining them would be in vain. */
  readonly waiting: readonly DataFile[];
}

/** With few services, each has pages of its own in every row group already. */
function hasManyServices(file: DataFile, metadata: TableMetadata): boolean {
  const column = columnByName(currentSchema(metadata), 'service_name');
  const bytes = (column && file['column-sizes']?.get(column.id)) ?? 0;
  return bytes - file['record-count'] / rowsPerHeaderByte >= manyServicesBytes * (file['split-offsets']?.length ?? 1);
}

/**
 * @param isFinished whether few further rows are expected for a file's hour
 * @param tableBytesMax the size to which retention limits the table
 */
export function chooseStreamSorts(
  files: readonly DataFile[],
  metadata: TableMetadata,
  isFinished: (file: DataFile) => boolean,
  tableBytesMax = Infinity,
): StreamSorts {
  const unsorted = files.filter((file) => !isSortedFile(file['file-path']));
  let due: DataFile[] | undefined;
  const waiting: DataFile[] = [];
  for (const own of Map.groupBy(unsorted, partitionKey).values()) {
    if (!own.some((file) => hasManyServices(file, metadata))) continue;
    const rowBytes = own.reduce((sum, file) => sum + file['file-size-in-bytes'], 0) / totalRows(own);
    if (2 * runRows * rowBytes > tableBytesMax * retentionShareMax) continue;
    const isLast = own.every(isFinished);
    if (totalRows(own) > (isLast ? sortedRowsMax : runRows)) due ??= firstRun(own, metadata);
    else if (!isLast) waiting.push(...own.filter((file) => file['record-count'] >= waitingRowsMin));
  }
  return { due: due?.map((file) => ({ files: [file], isSorted: false, rows: file['record-count'] })), waiting };
}

/** The oldest files, with at most twice the rows of a run. */
function firstRun(files: readonly DataFile[], metadata: TableMetadata): DataFile[] {
  const column = timeColumnOf(metadata, true);
  const endOf = (file: DataFile) => (column && endOfRows(file, metadata, column)) ?? 0;
  const oldestFirst = files.toSorted((a, b) => endOf(a) - endOf(b));
  return firstWithin(oldestFirst, 2 * runRows, (file) => file['record-count']);
}
