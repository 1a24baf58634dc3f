import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Node's flags for all programs that receive much data.
 *
 * What is received, and the columns that are made of it, lie in buffers outside of V8's heap. By default V8 marks its
 * whole heap each time such buffers have grown by some 32 MB, which is several times a second at full load. With these
 * flags the buffers count as part of the heap, and V8 collects when both together have grown by a third. This saves a
 * quarter of the CPU time that ingest takes, for a third more memory at full load.
 *
 * A young generation of 8 MB is as fast as the default, and takes 90 MB less in each busy thread. It is too small to be
 * worth collecting with several threads. Bytecode is kept, because V8 would otherwise discard the query engines whenever
 * nobody has queried for half a minute. When a process becomes quiet, one collection shrinks its heap as well as several.
 * Two threads mark and compile in the background. Node's four would take a small machine's cores from the main thread.
 *
 * A function is compiled to machine code at its first call, because most code of a request runs too rarely for V8 to do
 * that by itself. An occasional short query then takes a sixth less CPU time, for 5 MB of memory.
 *
 * Fast API calls are off, because Node.js 26 aborts if a collection discards optimized code during such a call, as of
 * `crc32` or `Buffer.byteLength` (https://github.com/nodejs/node/issues/66870).
 */
export const serverFlags: readonly string[] = JSON.parse(
  readFileSync(join(import.meta.dirname, 'server-flags.json'), 'utf8'),
);
