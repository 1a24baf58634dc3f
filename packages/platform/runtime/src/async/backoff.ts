import { pause } from './pause.ts';

export interface Backoff {
  /** Waits longer each time, with jitter, up to a maximum. Resolves early if the signal aborts. */
  wait(signal?: AbortSignal): Promise<void>;
  /** Starts again with the shortest wait. Call it after a success. */
  reset(): void;
}

export interface BackoffOptions {
  /** The longest first pause. Default 50. */
  readonly firstMs?: number;
  /** The longest pause. Default 2,000. */
  readonly maxMs?: number;
  readonly random?: () => number;
}

/** A random pause between a half and the whole of a time that doubles with each earlier pause. */
export function backoffMs(
  earlier: number,
  { firstMs = 50, maxMs = 2000, random = Math.random }: BackoffOptions,
): number {
  return Math.min(maxMs, firstMs * 2 ** Math.min(earlier, 30)) * (0.5 + random() / 2);
}

export function createBackoff(options: BackoffOptions = {}): Backoff {
  let earlier = 0;
  return {
    wait: (signal) => pause(backoffMs(earlier++, options), signal),
    reset() {
      earlier = 0;
    },
  };
}
