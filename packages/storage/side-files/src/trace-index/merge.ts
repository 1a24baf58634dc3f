import {
  bytesReader,
  type ConcatPart,
  concatFiles,
  readConcatPart,
  type SideFiles,
  selectColumns,
} from '@signaldb/parquet';
import { traceIndexColumns } from './columns.ts';
import { mergeTraceFilters } from './trace-filter.ts';

/** The side files of one of the joined files. */
export interface SideFilesPart {
  readonly sideFiles: SideFiles;
  /** The number of the file's first row group in the new file. */
  readonly firstRowGroup: number;
}

/** A column of trace indexes that older builds wrote. Nothing reads it. */
const formerColumn = 'parent_distances';

/** Merges the side files for a file that `concatFiles` created. Throws ParquetError if the parts aren't side files. */
export async function mergeSideFiles(parts: readonly SideFilesPart[]): Promise<SideFiles> {
  const filters = parts.map(({ sideFiles, firstRowGroup }) => ({ bytes: sideFiles.traceFilter!, firstRowGroup }));
  const indexes: ConcatPart[] = [];
  for (const { sideFiles } of parts) {
    const bytes = sideFiles.traceIndex!;
    if (bytes.length === 0) continue;
    const part = await readConcatPart(bytesReader(bytes));
    indexes.push(selectColumns(part, ({ name }) => (name === formerColumn ? undefined : name)));
  }
  const chunks: Uint8Array[] = [];
  for await (const chunk of concatFiles(indexes, traceIndexColumns).bytes()) chunks.push(chunk);
  return { traceFilter: mergeTraceFilters(filters), traceIndex: Buffer.concat(chunks) };
}
