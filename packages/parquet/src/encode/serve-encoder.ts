import { parentPort } from 'node:worker_threads';
import { type BuildSideFiles, encodePacked } from './encode.ts';
import type { EncodeReply, EncodeRequest } from './encoder.ts';

/** Runs the encoder's side of a worker thread of `createEncoder`. Throws outside of a worker thread. */
export function serveEncoder(buildSideFiles?: BuildSideFiles): void {
  const port = parentPort;
  if (!port) throw new Error('this module must run in a worker thread');
  port.on('message', ({ id, packed, options }: EncodeRequest) => {
    try {
      const files = encodePacked(packed, options, buildSideFiles);
      const buffers = files.flatMap(({ bytes, sideFiles = {} }) =>
        [bytes, ...Object.values(sideFiles)].map(({ buffer }) => buffer as ArrayBuffer),
      );
      port.postMessage({ id, files } satisfies EncodeReply, buffers);
    } catch (error) {
      const { name, message } = error as Error;
      port.postMessage({ id, error: { name, message } } satisfies EncodeReply);
    }
  });
}
