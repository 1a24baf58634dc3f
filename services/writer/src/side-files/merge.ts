import { ParquetError, type SideFiles } from '@signaldb/parquet';
import { mergeSideFiles as mergeTraceSideFiles, type SideFilesPart } from '@signaldb/side-files/trace-index';
import { kinds } from './kinds.ts';

/**
 * The side files for a file that `concatFiles` created. The result lacks a side file if one of the parts lacks it or has
 * a damaged one. Throws ParquetError for damaged side files of spans, which can't be added later.
 */
export async function mergeSideFiles(parts: readonly SideFilesPart[]): Promise<SideFiles> {
  const allHave = (name: string) => parts.every(({ sideFiles }) => name in sideFiles);
  const merged = { ...(allHave('traceFilter') && allHave('traceIndex') && (await mergeTraceSideFiles(parts))) };
  for (const [name, { merge }] of Object.entries(kinds)) {
    if (!merge || !allHave(name)) continue;
    try {
      merged[name] = await merge(
        parts.map(({ sideFiles, firstRowGroup }) => ({ bytes: sideFiles[name]!, firstRowGroup })),
      );
    } catch (error) {
      if (!(error instanceof ParquetError)) throw error;
    }
  }
  return merged;
}
