// The side files that are built from a finished data file. Their modules are loaded at their first use, because most
// threads need few of them.
import type { ByteReader, SideFiles } from '@signaldb/parquet';
import type { FileRows } from '@signaldb/parquet/thread';
import { summarizedRowsMin } from '@signaldb/trace-engine/summary-format';

/** The side file of one of several files that were joined. */
export interface SideFilePart {
  readonly bytes: Uint8Array;
  /** The number of the file's first row group in the joined file. */
  readonly firstRowGroup: number;
}

export interface SideFileKind {
  /** Builds the side file of a Parquet file whose columns have the table's names. Throws ParquetError. */
  build(file: ByteReader, table: string): Promise<Uint8Array>;
  /** Builds the same from the rows of a new file. A kind without this function is built only by compaction. */
  buildOfRows?(rows: FileRows): Promise<Uint8Array>;
  /** Merges side files for a file that `concatFiles` created. Throws ParquetError. */
  merge?(parts: readonly SideFilePart[]): Promise<Uint8Array>;
  /** Files with fewer rows get none. */
  readonly rowsMin?: number;
}

/** By the names that the tables in `@signaldb/tables` give them. */
export const kinds: Readonly<Record<string, SideFileKind>> = {
  wordIndex: {
    build: async (file) => (await import('@signaldb/log-index')).buildWordIndex(file),
    buildOfRows: async (rows) => (await import('@signaldb/log-index')).buildWordIndexOfRows(rows),
    merge: async (parts) => (await import('@signaldb/log-index')).mergeWordIndexes(parts),
  },
  spanSummary: {
    build: async (file) => (await import('@signaldb/trace-engine/build-summary')).buildSummary(file),
    rowsMin: summarizedRowsMin,
  },
  spanValues: {
    build: async (file) => (await import('@signaldb/trace-engine/build-values')).buildValueCounts(file),
    merge: async (parts) => (await import('@signaldb/trace-engine/values-format')).mergeValueCounts(parts),
    rowsMin: summarizedRowsMin,
  },
  seriesIndex: {
    async build(file, table) {
      const { buildSeriesIndex } = await import('@signaldb/metric-engine/index-file');
      return buildSeriesIndex(file, table);
    },
  },
};

/** Whether a side file is built from a stored data file with so many rows. Indexes of traces are built only from rows in memory. */
export const isBuiltFromFile = (name: string, rows = Number.POSITIVE_INFINITY): boolean =>
  name in kinds && rows >= (kinds[name]!.rowsMin ?? 0);

/** Whether a side file is built from the rows of each new file, apart from encoding them. */
export const isBuiltOfRows = (name: string): boolean => kinds[name]?.buildOfRows !== undefined;

/**
 * Builds those of the named side files that hot files have. One that can't be built is left out, because rows must be
 * stored without it too. Compaction then tries again, and logs the reason.
 */
export async function buildForHotFile(rows: FileRows, names: readonly string[]): Promise<SideFiles> {
  const built: Record<string, Uint8Array> = {};
  for (const name of names) {
    const bytes = await kinds[name]?.buildOfRows?.(rows).catch(() => undefined);
    if (bytes) built[name] = bytes;
  }
  return built;
}
