// Measures the memory of this process, and gives what it doesn't need back to the operating system.
import v8 from 'node:v8';
import koffi from 'koffi';
import { type CollectableProcess, collectGarbage, collectInSteps } from './garbage.ts';
import { privateBytes } from './private-bytes.ts';

/** What the guard needs from a process. */
export interface ProcessMemory extends CollectableProcess {
  /** How full the JavaScript heap is, from 0 to 1. At 1, V8 ends the process. */
  heapShare(): number;
}

/** V8's limit includes the young generation, which can't hold what stays. */
const oldShare = 0.8;

export function processMemory(): ProcessMemory {
  return {
    bytes: privateBytes,
    heapShare() {
      const { used_heap_size: used, heap_size_limit: limit } = v8.getHeapStatistics();
      return used / (limit * oldShare);
    },
    collectGarbage,
    collectInSteps,
    ...mallocFunctions(),
  };
}

/** Collects garbage without dropping optimized code, and returns its memory to the operating system. */
export async function freeGarbage(): Promise<void> {
  await collectInSteps();
  processMemory().releaseFreed();
}

/** Koffi's settings can't change once a library is loaded. `@signaldb/duckdb` needs stacks of this size. */
const stackBytes = 8 << 20;

/** Options of `mallopt`. Setting one of them ends their adaptation, which soon reaches `mappedBytesMin` and twice that. */
const [trimThreshold, mmapThreshold] = [-1, -3];
const mappedBytesMin = 32 << 20;
/** The free memory at the end of each thread's heap, which `malloc_trim` doesn't return. */
const frugalEndBytesMax = 1 << 20;

/**
 * The GNU C library keeps freed buffers unless they are at the end of its heap: a third of the memory during ingest.
 * `malloc_trim` returns them. Other C libraries have no such function, and return memory by themselves.
 */
function mallocFunctions(): Pick<ProcessMemory, 'releaseFreed' | 'setFrugal'> {
  if (process.platform !== 'linux') return { releaseFreed() {} };
  if (koffi.config().async_stack_size !== stackBytes)
    koffi.config({ sync_stack_size: stackBytes, async_stack_size: stackBytes });
  try {
    const library = koffi.load(null);
    const trim = library.func('malloc_trim', 'int', ['size_t']);
    const setOption = library.func('mallopt', 'int', ['int', 'int']);
    return {
      releaseFreed: () => void trim(0),
      setFrugal(isFrugal) {
        setOption(mmapThreshold, mappedBytesMin);
        setOption(trimThreshold, isFrugal ? frugalEndBytesMax : 2 * mappedBytesMin);
      },
    };
  } catch {
    return { releaseFreed() {} };
  }
}
