// Preloaded into each service. Whoever connects to its socket gets the bytes that a collection leaves in the main thread.
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isMainThread } from 'node:worker_threads';

async function keptBytes(): Promise<number> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // Buffers are freed after the collection that finds them unused.
  for (let i = 0; i < 2; i++) await setImmediate(collect());
  const { heapUsed, external } = process.memoryUsage();
  // Compiled code grows until every function is hot.
  const code = getHeapSpaceStatistics().filter(({ space_name }) => /code|trusted/.test(space_name));
  return code.reduce((bytes, { space_used_size }) => bytes - space_used_size, heapUsed + external);
}

if (isMainThread && process.env.PROBES)
  createServer(async (socket) => socket.end(String(await keptBytes())))
    .listen(join(process.env.PROBES, String(process.pid)))
    .unref();
