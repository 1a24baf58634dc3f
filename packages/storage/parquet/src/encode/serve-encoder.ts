import { parentPort } from 'node:worker_threads';
import type { EncodeReply, EncodeRequest } from './encoder.ts';
import { dropUnusedInts } from './int-pool.ts';
import { encodeWithSideFiles, type SideFileFunctions } from './with-side-files.ts';

const poolCheckMs = 10_000;

/** Runs the encoder's side of a worker thread of `createEncoder`. Throws outside of a worker thread. */
export function serveEncoder(functions?: SideFileFunctions): void {
  const port = parentPort;
  if (!port) throw new Error('this module must run in a worker thread');
  const answer = async ({ packed, options }: EncodeRequest) => {
    try {
      const files = await encodeWithSideFiles(packed, options, functions);
      const buffers = files.flatMap(({ bytes, sideFiles = {} }) =>
        [bytes, ...Object.values(sideFiles)].map(({ buffer }) => buffer as ArrayBuffer),
      );
      port.postMessage({ files } satisfies EncodeReply, buffers);
    } catch (error) {
      const { name, message } = error as Error;
      port.postMessage({ error: { name, message } } satisfies EncodeReply);
    }
  };
  port.on('message', (request: EncodeRequest) => void answer(request));
  setInterval(dropUnusedInts, poolCheckMs).unref();
}
