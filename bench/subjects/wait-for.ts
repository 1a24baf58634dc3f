import { setTimeout as sleep } from 'node:timers/promises';

const waitMsMax = 300_000;

/** Checks a condition until it holds. @throws if it doesn't hold within five minutes */
export async function waitFor(what: string, holds: () => Promise<boolean>, pauseMs = 100): Promise<void> {
  const deadline = performance.now() + waitMsMax;
  while (!(await holds())) {
    if (performance.now() > deadline) throw new Error(`waited ${waitMsMax / 1000} s in vain for ${what}`);
    await sleep(pauseMs);
  }
}
