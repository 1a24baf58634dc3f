import { setTimeout as sleep } from 'node:timers/promises';

/** Waits for `ms` milliseconds. Resolves early if the signal aborts. */
export async function pause(ms: number, signal?: AbortSignal): Promise<void> {
  await sleep(ms, undefined, signal && { signal }).catch(() => {});
}
