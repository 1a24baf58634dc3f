import { setTimeout as sleep } from 'node:timers/promises';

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
  for (const deadlineMs = performance.now() + timeoutMs; ; await sleep(isCondition ? 5 : 50)) {
    const result = await read();
    if (isCondition ? result : wanted(result)) return result;
    if (performance.now() <= deadlineMs) continue;
    const last = JSON.stringify(result, (_key, value) => (typeof value === 'bigint' ? String(value) : value));
    throw new Error(`Not within ${timeoutMs} ms${isCondition ? `: ${wanted}` : `; last: ${last}`}`);
  }
}
