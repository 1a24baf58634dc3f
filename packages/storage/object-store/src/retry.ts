import { retry } from '@signaldb/runtime/async';
import { ObjectStoreError } from './object-store.ts';

export interface RetryPolicy {
  /** The number of attempts if they fail with UNAVAILABLE, including the first. */
  readonly attemptsMax: number;
  /** The number of attempts if they fail with THROTTLED, including the first. */
  readonly throttledAttemptsMax: number;
  /** The time limit for all attempts and pauses of one call, in milliseconds. */
  readonly callMsMax: number;
  /**
   * The first pause in milliseconds. Each following pause is twice as long, up to 5 s. Each is shortened at random by
   * up to a half.
   */
  readonly pauseMs: number;
  /** Called after each failed attempt that will be repeated. */
  readonly onRetry?: ((reason: 'THROTTLED' | 'UNAVAILABLE') => void) | undefined;
}

/** The policy of the stores in the network. */
export const defaultRetryPolicy: RetryPolicy = {
  attemptsMax: 3,
  throttledAttemptsMax: 10,
  callMsMax: 120_000,
  pauseMs: 100,
};

const pauseMsMax = 5000;

/**
 * Runs `attempt` until it succeeds, fails permanently, or reaches a limit of the policy. The signal that it gets aborts
 * with the caller's signal and when the time is up; the latter ends in UNAVAILABLE.
 */
export async function withRetries<T>(
  policy: RetryPolicy,
  caller: AbortSignal | undefined,
  what: string,
  attempt: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  caller?.throwIfAborted();
  // `AbortSignal.timeout` would keep each call's signals in memory for the whole time limit.
  const limit = new AbortController();
  const timer = setTimeout(
    () => limit.abort(new DOMException('the time is up', 'TimeoutError')),
    policy.callMsMax,
  ).unref();
  const deadline = limit.signal;
  const signal = caller ? AbortSignal.any([caller, deadline]) : deadline;
  const failures = { UNAVAILABLE: 0, THROTTLED: 0 };
  let lastError: unknown;
  function when(error: unknown): boolean {
    const code = error instanceof ObjectStoreError ? error.code : undefined;
    if (code !== 'UNAVAILABLE' && code !== 'THROTTLED') return false;
    if (++failures[code] >= (code === 'THROTTLED' ? policy.throttledAttemptsMax : policy.attemptsMax)) return false;
    policy.onRetry?.(code);
    return true;
  }
  function noteError(error: unknown): never {
    lastError = error;
    throw error;
  }
  try {
    return await retry(() => attempt(signal).catch(noteError), {
      when,
      backoff: { firstMs: policy.pauseMs, maxMs: pauseMsMax },
      signal,
    });
  } catch (error) {
    caller?.throwIfAborted();
    throw deadline.aborted ? timedOut(what, policy, lastError) : error;
  } finally {
    clearTimeout(timer);
  }
}

function timedOut(what: string, policy: RetryPolicy, cause: unknown): ObjectStoreError {
  return new ObjectStoreError('UNAVAILABLE', `cannot ${what}: no success within ${policy.callMsMax} ms`, cause);
}
