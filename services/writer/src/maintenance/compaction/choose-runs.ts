// Chooses the files of metrics that are sorted together next. The files that one sort wrote are a run, and so is each
// file that isn't sorted yet.
import type { DataFile } from '@signaldb/iceberg';
import { sortedRunOf } from '@signaldb/tables';
import { partitionKey } from '../../columns/partitioning.ts';

export interface FileRun {
  /** In the order of their rows. */
  readonly files: readonly DataFile[];
  readonly isSorted: boolean;
  readonly rows: number;
}

export interface RunPolicy {
  /** The number of similar runs at which they are merged while their partition is written to. */
  readonly runsMin: number;
  /** Whether few further rows are expected for the partition of a file. */
  readonly isQuiet: (file: DataFile) => boolean;
  /** The free space on the writer's disk. Default: enough. */
  readonly freeBytes?: number;
}

/** While a partition is written to, only runs whose sizes differ by less than this factor are merged. */
const sizeFactor = 8;
/** In a quiet partition, a run is rewritten only for at least this share of further rows, unless it is small. */
const lateShareMin = 1 / 16;
const smallRowsMax = 250_000;
/** How much is sorted at a time. */
const runsMax = 64;
const bytesMax = 1 << 30;
/** The disk holds up to three copies of the files during a sort. Half of the free space stays for ingest. */
export const freeBytesPerSortedByte = 6;

/** The runs of one partition, the largest first. Newer partitions come first, because more queries read them. */
export function chooseRuns(files: readonly DataFile[], policy: RunPolicy): FileRun[] | undefined {
  const { runsMin, isQuiet, freeBytes = Infinity } = policy;
  const hourOf = ([file]: readonly DataFile[]) => Number(file!.partition[0]) || 0;
  for (const own of [...Map.groupBy(files, partitionKey).values()].sort((a, b) => hourOf(b) - hourOf(a))) {
    const runs = runsOf(own).sort((a, b) => a.rows - b.rows);
    const wanted = isQuiet(own[0]!) ? worthJoining(runs) : similarRuns(runs, runsMin);
    const chosen = [wanted, wanted.filter(({ isSorted }) => !isSorted)]
      .map((some) => atOnce(some, freeBytes))
      .find(isProgress);
    if (chosen) return chosen.reverse();
  }
  return undefined;
}

const isProgress = (runs: readonly FileRun[]): boolean => runs.length > 1 || runs.some(({ isSorted }) => !isSorted);

/** Groups files into their runs. */
export function runsOf(files: readonly DataFile[]): FileRun[] {
  const placeOf = (file: DataFile) => sortedRunOf(file['file-path']);
  return [...Map.groupBy(files, (file) => placeOf(file)?.uuid ?? file).values()].map((own) => ({
    files: own.sort((a, b) => placeOf(a)!.part - placeOf(b)!.part),
    isSorted: placeOf(own[0]!) !== undefined,
    rows: own.reduce((sum, file) => sum + file['record-count'], 0),
  }));
}

function similarRuns(runs: readonly FileRun[], runsMin: number): FileRun[] {
  const classOf = ({ isSorted, rows }: FileRun) => (isSorted ? Math.floor(Math.log(rows) / Math.log(sizeFactor)) : -1);
  return [...Map.groupBy(runs, classOf).values()].find(({ length }) => length >= runsMin) ?? [];
}

/** All runs, except for the largest finished ones if few rows would be added to them. */
export function worthJoining(ascending: readonly FileRun[], isFinished = (run: FileRun) => run.isSorted): FileRun[] {
  let count = 0;
  let smallerRows = 0;
  for (const [i, run] of ascending.entries()) {
    const { rows } = run;
    if (!isFinished(run) || rows <= smallRowsMax || smallerRows >= rows * lateShareMin) count = i + 1;
    smallerRows += rows;
  }
  return ascending.slice(0, count);
}

function atOnce(runs: readonly FileRun[], freeBytes: number): FileRun[] {
  let bytes = 0;
  return runs.slice(0, runsMax).filter(({ files }, i) => {
    for (const file of files) bytes += file['file-size-in-bytes'];
    return (i === 0 || bytes <= bytesMax) && bytes * freeBytesPerSortedByte <= freeBytes;
  });
}
