// Walks through the files of a table by time, and reads a manifest only when the walk reaches its hours. All functions
// also take tables that were listed whole. services/querier/docs/read-path.md#listing-files has the reasons.
import { type BoundedRange, overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { type Direction, filesByTime, positionOf } from '@signaldb/query-kit/walk';
import pMap from 'p-map';
import type { TableFile } from '../files/table-file.ts';

/** Some committed files of a table, as the manifest list describes them. */
export interface TableManifest {
  readonly path: string;
  /** Whole hours or days. Open if they aren't known, as for the partition of 1970. */
  readonly times: TimeRange;
  /** These two include files outside the requested times. */
  readonly fileCount: number;
  readonly rows: number;
  /** No file in it was added by a later commit. */
  readonly sequenceNumber: number;
  /** Whether delete files may apply to its files. */
  readonly hasDeletes?: boolean;
  /** Its files within the requested times. A query gets the same objects from each call. */
  files(): Promise<readonly TableFile[]>;
}

/** The files of a table that are known, and the manifests with the others. */
export interface LazyFiles {
  readonly files: readonly TableFile[];
  readonly manifests: readonly TableManifest[];
}

export { filesByTime };

/** Only late rows and wrong clocks make a file or batch span more. No window waits for the end of such a one. */
const dayNs = 86_400_000_000_000n;
const readsAtOnce = 48;

/** A manifest that keeps its files, but not a failure. */
export function readOnce(manifest: Omit<TableManifest, 'files'>, read: TableManifest['files']): TableManifest {
  let files: ReturnType<typeof read> | undefined;
  function forget(error: unknown): never {
    files = undefined;
    throw error;
  }
  return { ...manifest, files: () => (files ??= read().catch(forget)) };
}

/** Returns the files that may contain rows in this time range. */
export async function filesIn({ files, manifests }: LazyFiles, times: TimeRange): Promise<TableFile[]> {
  const wanted = manifests.filter((manifest) => overlaps(manifest.times, times));
  const listed = await pMap(wanted, (manifest) => manifest.files(), { concurrency: readsAtOnce });
  return [files, ...listed].flatMap((some) => some.filter((file) => overlaps(file.times, times)));
}

export interface WindowOptions {
  readonly direction: Direction;
  /** How many files begin in the first window. Each later one has four times as many, up to `filesMax`. */
  readonly filesFirst: number;
  readonly filesMax: number;
  /** How many files one counts for. Default 1. */
  readonly weightOf?: (file: TableFile) => number;
}

/** A part of a range. */
export interface TimeWindow {
  readonly times: BoundedRange;
  /** For each table, all files that overlap the times. So a file may be in several windows. */
  readonly files: readonly (readonly TableFile[])[];
}

/**
 * Divides a range into adjacent windows. A window ends, if possible, where no file continues: it takes up to twice its
 * number of files for that.
 */
export async function* timeWindows(
  tables: readonly LazyFiles[],
  range: BoundedRange,
  { direction, filesFirst, filesMax, weightOf = () => 1 }: WindowOptions,
): AsyncGenerator<TimeWindow> {
  const isBackward = direction === 'backward';
  const all = { files: tables.flatMap(({ files }) => files), manifests: tables.flatMap(({ manifests }) => manifests) };
  const endOf = (times: TimeRange): bigint => -positionOf(times, isBackward ? 'forward' : 'backward');
  async function windowOf(from: bigint, to: bigint): Promise<TimeWindow> {
    const times = isBackward ? { min: -to, max: -from } : { min: from, max: to };
    return { times, files: await Promise.all(tables.map((table) => filesIn(table, times))) };
  }
  let start = positionOf(range, direction);
  let [count, wanted, reach] = [0, filesFirst, start];
  for await (const file of filesByTime(all, direction, range)) {
    const at = positionOf(file.times, direction);
    if (at > start && count >= (at > reach ? wanted : 2 * wanted)) {
      yield await windowOf(start, at - 1n);
      [start, count, wanted] = [at, 0, Math.min(filesMax, 4 * wanted)];
    }
    count += weightOf(file);
    const end = endOf(file.times);
    if (end > reach && end - at < dayNs) reach = end;
  }
  if (range.min <= range.max) yield await windowOf(start, endOf(range));
}
