import { type BackoffOptions, backoffMs } from './backoff.ts';
import { pause } from './pause.ts';

export interface RetryOptions {
  /** Whether another attempt may succeed. Called once after each failure, also after the last one. */
  readonly when: (error: unknown, attempt: number) => boolean | Promise<boolean>;
  /** Default: no limit. */
  readonly attemptsMax?: number | undefined;
  /** A failure later than this after the call is final. Default: no limit. */
  readonly msMax?: number;
  /** Without it, the next attempt follows at once, which suits a lost race. */
  readonly backoff?: BackoffOptions;
  /** Ends the attempts and the pause with its reason. */
  readonly signal?: AbortSignal | undefined;
}

/** Repeats `attempt`, which gets its number from 1, until it succeeds. Otherwise rejects with the last error. */
export async function retry<T>(attempt: (count: number) => Promise<T> | T, options: RetryOptions): Promise<T> {
  const { when, attemptsMax = Infinity, msMax = Infinity, backoff, signal } = options;
  const deadlineMs = performance.now() + msMax;
  for (let count = 1; ; count++) {
    signal?.throwIfAborted();
    try {
      return await attempt(count);
    } catch (error) {
      signal?.throwIfAborted();
      if (!(await when(error, count)) || count >= attemptsMax || performance.now() >= deadlineMs) throw error;
    }
    if (backoff) await pause(backoffMs(count - 1, backoff), signal);
  }
}
