import { serveThread } from '@signaldb/runtime/threads';
import type { EncoderProcedures } from './encoder.ts';
import { encodeWithSideFiles, type SideFileFunctions } from './with-side-files.ts';

/** Runs the encoder's side of a worker thread of `createEncoder`. The files are copied: see `SharedPackingBuffer`. */
export function serveEncoder(functions?: SideFileFunctions): void {
  serveThread({
    encode: ({ packed, options }) => encodeWithSideFiles(packed, options, functions),
  } satisfies EncoderProcedures);
}
