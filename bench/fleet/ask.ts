// Times one query of a store.
import { uncompressed } from '../kit/sender.ts';
import { runTimeMsOf } from '../process-usage.ts';
import { type Result, resultOf } from './results.ts';
import type { Store } from './stores.ts';

export interface Timing {
  readonly kind: string;
  readonly round: number;
  /** The request for a stream that ends at time 0. Only equal requests are compared. */
  readonly key: string;
  readonly ms: number;
  readonly cpuMs: number;
  /** Or why the request failed. */
  readonly result: Result | string;
}

export const sumOf = ({ pids }: Store, usage: (pid: number) => number): number =>
  pids.reduce((sum, pid) => sum + usage(pid), 0);

/** The times end with the response's last byte. */
export async function ask(
  store: Store,
  request: string,
  endMs: number,
): Promise<Omit<Timing, 'kind' | 'round' | 'key'>> {
  const cpuBefore = sumOf(store, runTimeMsOf);
  const startedAt = performance.now();
  const times = () => ({
    ms: performance.now() - startedAt,
    // The total falls when a thread ends, because only running threads are counted.
    cpuMs: Math.max(0, sumOf(store, runTimeMsOf) - cpuBefore),
  });
  try {
    const response = await fetch(`${store.apiUrl}/api/v1/${request}`, { headers: uncompressed });
    const body = Buffer.from(await response.arrayBuffer());
    return {
      ...times(),
      result: response.ok ? resultOf(String(body), endMs) : `${response.status} ${String(body).slice(0, 300)}`,
    };
  } catch (error) {
    return { ...times(), result: String((error as Error).cause ?? error) };
  }
}
