import type { SideFileBuilder } from '@signaldb/parquet';
import { buildSideFiles } from '@signaldb/trace-index/thread';
import { buildForHotFile } from './kinds.ts';

/** An option for `createEncoder`. Builds the side files that `encodeOptionsOf` asks for, for all signals. */
export const signalSideFiles: SideFileBuilder = {
  build: buildSideFiles,
  buildOfRows: buildForHotFile,
  // The file is next to this one: as source code during development, compiled in a container image.
  worker: new URL(import.meta.url.endsWith('.ts') ? './encode-worker.ts' : './encode-worker.js', import.meta.url),
};
