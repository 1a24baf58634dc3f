// Measures the memory of this process, and gives what it doesn't need back to the operating system.
import v8 from 'node:v8';
import vm from 'node:vm';
import koffi from 'koffi';
import { privateBytes } from './private-bytes.ts';

/** What the guard needs from a process. */
export interface ProcessMemory {
  /** See `privateBytes`. */
  bytes(): number;
  /** How full the JavaScript heap is, from 0 to 1. At 1, V8 ends the process. */
  heapShare(): number;
  /** Collects all garbage. This stops the process for tens of milliseconds. */
  collectGarbage(): void;
  /** Returns memory that was freed to the operating system. */
  releaseFreed(): void;
}

/** V8's limit includes the young generation, which can't hold what stays. */
const oldShare = 0.8;

export function processMemory(): ProcessMemory {
  v8.setFlagsFromString('--expose-gc');
  const collect = vm.runInNewContext('gc') as (options?: { type: 'minor' }) => void;
  return {
    bytes: privateBytes,
    heapShare() {
      const { used_heap_size: used, heap_size_limit: limit } = v8.getHeapStatistics();
      return used / (limit * oldShare);
    },
    collectGarbage() {
      collect();
      // Another thread frees the buffers of a collection. The next collection waits for it.
      collect({ type: 'minor' });
    },
    releaseFreed: findMallocTrim(),
  };
}

/** Koffi's settings can't change once a library is loaded. `@signaldb/duckdb` needs stacks of this size. */
const stackBytes = 8 << 20;

/**
 * The GNU C library keeps freed buffers unless they are at the end of its heap: a third of the memory during ingest.
 * `malloc_trim` returns them. Other C libraries have no such function, and return memory by themselves.
 */
function findMallocTrim(): () => void {
  if (process.platform !== 'linux') return () => {};
  if (koffi.config().async_stack_size !== stackBytes)
    koffi.config({ sync_stack_size: stackBytes, async_stack_size: stackBytes });
  try {
    const trim = koffi.load(null).func('malloc_trim', 'int', ['size_t']);
    return () => void trim(0);
  } catch {
    return () => {};
  }
}
