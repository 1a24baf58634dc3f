import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Calls `make`, and measures the bytes of the heap that its result keeps from being collected. */
export async function withKeptBytes<T>(make: () => T | Promise<T>): Promise<{ result: T; keptBytes: number }> {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const used = (): number => {
    collectGarbage();
    return process.memoryUsage().heapUsed;
  };
  const before = used();
  const result = await make();
  return { result, keptBytes: used() - before };
}
