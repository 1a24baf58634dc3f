import { setTimeout as sleep } from 'node:timers/promises';

/** Checks a condition until it holds. @throws if it doesn't hold within `waitMsMax` */
export async function waitFor(
  what: string,
  holds: () => Promise<boolean>,
  pauseMs = 100,
  waitMsMax = 300_000,
): Promise<void> {
  const deadline = performance.now() + waitMsMax;
  while (!(await holds())) {
    if (performance.now() > deadline) throw new Error(`waited ${waitMsMax / 1000} s in vain for ${what}`);
    await sleep(pauseMs);
  }
}
