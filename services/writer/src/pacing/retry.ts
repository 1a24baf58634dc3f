import type { Logger } from '@signaldb/runtime';
import { createBackoff, retry } from '@signaldb/runtime/async';

export interface RetryOptions {
  readonly what: string;
  readonly logger: Logger;
  /** Aborting ends the attempts with the signal's reason. */
  readonly signal: AbortSignal;
  /** Called once after each failure. If it returns true, the error is thrown. */
  readonly isFinal?: (error: unknown) => boolean | Promise<boolean>;
  readonly onFailure?: () => void;
  /** Runs the pause before the next attempt. Default: it only waits. */
  readonly pause?: (wait: () => Promise<void>) => Promise<void>;
}

/**
 * Repeats an action until it succeeds. The object store and the catalog may be unavailable for a long time, and
 * received rows aren't given up.
 */
export function keepTrying<T>(action: () => Promise<T>, options: RetryOptions): Promise<T> {
  const backoff = createBackoff({ firstMs: 100, maxMs: 5000 });
  const { signal, pause = (wait) => wait() } = options;
  const when = async (error: unknown) => {
    options.onFailure?.();
    if (await options.isFinal?.(error)) return false;
    options.logger.warn({ err: error }, `${options.what} failed, trying again`);
    await pause(() => backoff.wait(signal));
    return true;
  };
  return retry(action, { when, signal });
}
