import { parentPort } from 'node:worker_threads';
import type { EncodeReply, EncodeRequest } from './encoder.ts';
import { encodeWithSideFiles, type SideFileFunctions } from './with-side-files.ts';

/** Runs the encoder's side of a worker thread of `createEncoder`. Throws outside of a worker thread. */
export function serveEncoder(functions?: SideFileFunctions): void {
  const port = parentPort;
  if (!port) throw new Error('this module must run in a worker thread');
  const answer = async ({ packed, options }: EncodeRequest) => {
    try {
      const files = await encodeWithSideFiles(packed, options, functions);
      port.postMessage({ files } satisfies EncodeReply); // A copy: see `SharedPackingBuffer`.
    } catch (error) {
      const { name, message } = error as Error;
      port.postMessage({ error: { name, message } } satisfies EncodeReply);
    }
  };
  port.on('message', (request: EncodeRequest) => void answer(request));
}
