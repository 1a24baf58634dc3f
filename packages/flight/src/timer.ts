import timers from 'node:timers/promises';
import { cancelled } from './call-failure.ts';

/** The longest time of a Node timer. Longer ones fire at once. */
const timerMsMax = 2 ** 31 - 1;

/** Starts a timer for any time. Returns undefined if it would end too late to matter, for example for `Infinity`. */
export function startTimer(ms: number, onEnd: () => void): NodeJS.Timeout | undefined {
  return ms <= timerMsMax ? setTimeout(onEnd, Math.max(0, ms)) : undefined;
}

/** Waits between two calls. Throws CANCELLED if the signal aborts. */
export async function pause(ms: number, signal: AbortSignal | undefined, wait = sleep): Promise<void> {
  await wait(ms, signal).catch(() => {
    throw cancelled();
  });
}

const sleep = (ms: number, signal: AbortSignal | undefined): Promise<void> =>
  timers.setTimeout(ms, undefined, { signal });
