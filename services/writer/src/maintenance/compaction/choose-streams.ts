// Chooses the files of logs that are sorted by stream. A commit's file has a few lines of each of a cluster's containers, so
// a query for one of them would read a page of every file. A sort puts the lines of several minutes side by side.
// If a tenant queries its logs, each round sorts the newest lines into a short run, which the next long run takes in.

import {
  columnByName,
  currentSchema,
  type DataFile,
  deserializeValue,
  type TableMetadata,
  totalBytes,
  totalRows,
} from '@signaldb/iceberg';
import { sortedRunOf, wantedSinceMs } from '@signaldb/tables';
import { partitionKey } from '../../columns/partitioning.ts';
import { sortedRowsMax } from './choose-files.ts';
import { filesOf, retentionShareMax } from './choose-hours.ts';
import { type FileRun, runsOf } from './choose-runs.ts';
import type { HourState } from './hour-states.ts';
import { firstWithin } from './small-files.ts';

/** A query reads one place in each run, and each file that waits for the next one. */
const runRows = 1_500_000;
/** Smaller files are combined while they wait. */
const waitingRowsMin = sortedRowsMax / 8;
/** The size of the column `service_name` in a row group with about 100 services, without page headers. */
const manyServicesBytes = 700;
const rowsPerHeaderByte = 100;
/** A short run has to remain a small file, even if sorting makes it larger. */
const shortRunShareMax = 0.75;

export interface StreamPolicy {
  readonly stateOf: (file: DataFile) => HourState;
  /** Compaction doesn't see files of this size. */
  readonly smallBytesMax: number;
  /** The size to which retention limits the table. */
  readonly tableBytesMax?: number | undefined;
}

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

/** The last file of a long run may be small too, but its first one isn't listed then. */
const isShort = ({ files, rows }: FileRun): boolean =>
  rows <= runRows && sortedRunOf(files[0]!['file-path'])?.part === 0;

/** Chooses among the small files of hours. */
export function chooseStreamSorts(
  files: readonly DataFile[],
  metadata: TableMetadata,
  policy: StreamPolicy,
): StreamSorts {
  const { stateOf, smallBytesMax, tableBytesMax = Infinity } = policy;
  const isQueried = wantedSinceMs(metadata.properties, 'logSummary') < Infinity;
  const pending = runsOf(files).filter((run) => !run.isSorted || (isQueried && isShort(run)));
  let due: FileRun[] | undefined;
  const waiting: DataFile[] = [];
  for (const runs of Map.groupBy(pending, (run) => partitionKey(run.files[0]!)).values()) {
    const all = filesOf({ runs });
    const unsorted = filesOf({ runs: runs.filter((run) => !run.isSorted) });
    const shortRuns = runs.length - unsorted.length;
    if (shortRuns === 0 && !unsorted.some((file) => hasManyServices(file, metadata))) continue;
    const rowBytes = totalBytes(all) / totalRows(all);
    if (2 * runRows * rowBytes > tableBytesMax * retentionShareMax) continue;
    const states = new Set(all.map(stateOf));
    const isLast = !states.has('open') && !states.has('filling');
    const hasManyUnsorted = totalRows(unsorted) > sortedRowsMax;
    if (isLast ? hasManyUnsorted || shortRuns > 1 : totalRows(all) > runRows)
      due ??= oldest(runs, 2 * runRows, metadata);
    else if (isQueried && states.has('open') && hasManyUnsorted)
      due ??= oldest(runsOf(unsorted), (shortRunShareMax * smallBytesMax) / rowBytes, metadata);
    else if (!isLast) waiting.push(...all.filter((file) => file['record-count'] >= waitingRowsMin));
  }
  return { due, waiting };
}

/** The oldest runs within a number of rows. A sorted one is never alone, because it would be chosen again. */
function oldest(runs: readonly FileRun[], rowsMax: number, metadata: TableMetadata): FileRun[] {
  const column = columnByName(currentSchema(metadata), 'time');
  const endOf = ({ files }: FileRun) => {
    const bound = column && files[0]!['upper-bounds']?.get(column.id);
    return bound ? Number(deserializeValue('long', bound)) : 0;
  };
  const oldestFirst = runs.toSorted((a, b) => endOf(a) - endOf(b));
  return firstWithin(oldestFirst, rowsMax, (run) => run.rows, oldestFirst[0]!.isSorted ? 2 : 1);
}
