// The side files that are built from a finished data file. Their modules are loaded at their first use, because most
// threads need few of them.
import { summarizedLinesMin } from '@signaldb/log-engine/log-summary';
import type { ByteReader, SideFiles } from '@signaldb/parquet';
import type { SideFilePart } from '@signaldb/side-files';
import { summarizedRowsMin } from '@signaldb/trace-engine/summary-format';

interface Builder {
  /**
   * Builds the side file of a Parquet file whose columns have the table's names. Throws ParquetError.
   * @param stored the same file with its own footer
   */
  build(file: ByteReader, table: string, stored: ByteReader): Promise<Uint8Array>;
  /** Merges side files for a file that `concatFiles` created. Undefined if it should get a new one. Throws ParquetError. */
  merge?(parts: readonly SideFilePart[]): Promise<Uint8Array | undefined>;
  /** Files with fewer rows get none. */
  readonly rowsMin?: number;
  /** If set, new files get it only after a query of the tenant has missed it, or also after an import. */
  readonly waitsFor?: 'query' | 'query or import';
}

/** The builders of side files, keyed by the names that the tables in `@signaldb/tables` use. */
export const kinds: Readonly<Record<string, Builder>> = {
  wordIndex: {
    build: async (file) => (await import('@signaldb/side-files/word-index')).buildWordIndex(file),
    merge: async (parts) => (await import('@signaldb/side-files/word-index')).mergeWordIndexes(parts),
  },
  spanSummary: {
    build: async (file) => (await import('@signaldb/trace-engine/build-summary')).buildSummary(file),
    merge: async (parts) => (await import('@signaldb/trace-engine/build-summary')).joinSummaries(parts),
    rowsMin: summarizedRowsMin,
    waitsFor: 'query',
  },
  logSummary: {
    build: async (file) => (await import('@signaldb/log-engine/build-summary')).buildLogSummary(file),
    merge: async (parts) => (await import('@signaldb/side-files/summary')).mergeSummaries(parts),
    rowsMin: summarizedLinesMin,
    waitsFor: 'query or import',
  },
  seriesIndex: {
    async build(file, table, stored) {
      const { buildSeriesIndex } = await import('@signaldb/metric-engine/index-file');
      return buildSeriesIndex(file, table, stored);
    },
  },
};

/** Builds the word index and the summary of a file of logs in one pass, which decodes its lines once. Throws ParquetError. */
export async function buildSideFilesOfLogs(file: ByteReader): Promise<SideFiles> {
  const { WordIndexBuilder } = await import('@signaldb/side-files/word-index');
  const { buildLogSummary } = await import('@signaldb/log-engine/build-summary');
  const words = new WordIndexBuilder();
  const logSummary = await buildLogSummary(file, (rows) => words.add(rows));
  return { wordIndex: words.finish(), logSummary };
}

/** Whether a side file is built from a stored data file with so many rows. Trace-id filters are built only from rows in memory. */
export const isBuiltFromFile = (name: string, rows = Number.POSITIVE_INFINITY): boolean =>
  name in kinds && rows >= (kinds[name]!.rowsMin ?? 0);
