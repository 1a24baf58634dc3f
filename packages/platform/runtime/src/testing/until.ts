import { setTimeout as sleep } from 'node:timers/promises';

/** The pause between two attempts. It grows for expensive ones, which take CPU time from what the test waits for. */
export function pollPauseMs(firstBeganMs: number, lastBeganMs: number, msMin = 50): number {
  const nowMs = performance.now();
  return Math.max(msMin, Math.min(10 * (nowMs - lastBeganMs), (nowMs - firstBeganMs) / 5, 500));
}

/**
 * Repeats `read` until its result is the wanted one, and returns that. After a while, it fails with the last result.
 * @param wanted tests the result of a request. Or it names a cheap condition, which is checked more often until it is true
 */
export async function until<T>(
  read: () => T | Promise<T>,
  wanted: ((result: T) => boolean) | string = 'the condition',
  timeoutMs = 60_000,
): Promise<T> {
  const isCondition = typeof wanted === 'string';
  const firstMs = performance.now();
  for (let lastMs = firstMs; ; await sleep(pollPauseMs(firstMs, lastMs, isCondition ? 5 : 50))) {
    lastMs = performance.now();
    const result = await read();
    if (isCondition ? result : wanted(result)) return result;
    if (lastMs <= firstMs + timeoutMs) continue;
    const last = JSON.stringify(result, (_key, value) => (typeof value === 'bigint' ? String(value) : value));
    throw new Error(`Not within ${timeoutMs} ms${isCondition ? `: ${wanted}` : `; last: ${last}`}`);
  }
}
