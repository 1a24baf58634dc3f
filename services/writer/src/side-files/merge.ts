import { ParquetError, type SideFiles } from '@signaldb/parquet';
import { mergeTraceFilters } from '@signaldb/side-files/trace-index';
import { kinds } from './kinds.ts';

/** The side files of one of the joined files. */
export interface SideFilesPart {
  readonly sideFiles: SideFiles;
  /** The number of the file's first row group in the new file. */
  readonly firstRowGroup: number;
}

/**
 * The side files for a file that `concatFiles` created. The result lacks a side file if one of the parts lacks it or has
 * a damaged one. Throws ParquetError for a damaged trace-id filter, which can't be added later.
 */
export async function mergeSideFiles(parts: readonly SideFilesPart[]): Promise<SideFiles> {
  const allHave = (name: string) => parts.every(({ sideFiles }) => name in sideFiles);
  const partsOf = (name: string) =>
    parts.map(({ sideFiles, firstRowGroup }) => ({ bytes: sideFiles[name]!, firstRowGroup }));
  const merged: Record<string, Uint8Array> = {};
  if (allHave('traceFilter')) merged.traceFilter = mergeTraceFilters(partsOf('traceFilter'));
  for (const [name, { merge }] of Object.entries(kinds)) {
    if (!merge || !allHave(name)) continue;
    try {
      const bytes = await merge(partsOf(name));
      if (bytes) merged[name] = bytes;
    } catch (error) {
      if (!(error instanceof ParquetError)) throw error;
    }
  }
  return merged;
}
