// Keeps a thread small. The flags of the process let each thread gather 160 MB of garbage, which takes minutes at light
// load, and the process can collect only that of its main thread.
import v8 from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isMainThread } from 'node:worker_threads';

const checkMs = 2000;
/** A thread's heap is small, so a collection takes about 10 ms. */
const [idleGrowthBytes, busyGrowthBytes] = [8 << 20, 48 << 20];

let collect: (() => void) | undefined;
/** The least memory since the last collection. */
let leastBytes = 0;

function usedBytes(): number {
  const { used_heap_size: heap, external_memory: buffers } = v8.getHeapStatistics();
  return heap + buffers;
}

/** Call this during long work, in which no timer runs. It does nothing in the main thread. */
export function collectIfGrown(growthBytes = busyGrowthBytes): void {
  if (isMainThread) return;
  const bytes = usedBytes();
  leastBytes = Math.min(leastBytes, bytes);
  if (bytes - leastBytes <= Math.max(growthBytes, leastBytes / 4)) return;
  if (collect === undefined) {
    v8.setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as () => void;
  }
  collect();
  leastBytes = usedBytes();
}

export function keepThreadSmall(): void {
  setInterval(() => collectIfGrown(idleGrowthBytes), checkMs).unref();
}
