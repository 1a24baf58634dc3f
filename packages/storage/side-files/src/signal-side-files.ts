// The side files that the encoder builds together with each new data file.
import type { SideFileBuilder, SideFiles } from '@signaldb/parquet';
import type { FileRows } from '@signaldb/parquet/thread';
import { buildSideFiles } from './trace-index/build.ts';

/** Whether a side file is built from the rows of each new file, in a step after their encoding. */
export const isBuiltOfRows = (name: string): boolean => name === 'wordIndex';

/**
 * A side file that can't be built is left out, because the rows must be stored without it too. Compaction then tries
 * again, and logs the reason.
 */
async function buildOfRows(rows: FileRows, names: readonly string[]): Promise<SideFiles> {
  if (!names.some(isBuiltOfRows)) return {};
  try {
    // Loaded at its first use, because many installations have no logs.
    const { buildWordIndexOfRows } = await import('./word-index/build.ts');
    return { wordIndex: buildWordIndexOfRows(rows) };
  } catch {
    return {};
  }
}

/** An option for `createEncoder`. Builds the side files that `encodeOptionsOf` asks for, for all signals. */
export const signalSideFiles = {
  build: buildSideFiles,
  buildOfRows,
  // The file is next to this one: as source code during development, compiled in a container image.
  worker: new URL(import.meta.url.endsWith('.ts') ? './encode-worker.ts' : './encode-worker.js', import.meta.url),
} satisfies SideFileBuilder;
