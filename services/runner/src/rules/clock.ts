import { onSettled } from '@signaldb/runtime/async';

/** The time and the timers of rules. The simulation in tests/alerts supplies its own. */
export interface Clock {
  /** The Unix time in milliseconds. */
  readonly now: () => number;
  /** Calls a function after a time. Returns a function that cancels this. */
  after(ms: number, action: () => void): () => void;
}

export const systemClock: Clock = {
  now: () => Date.now(),
  after(ms, action) {
    const timer = setTimeout(action, Math.max(0, ms));
    return () => clearTimeout(timer);
  },
};

/** Waits for a promise that never rejects, or for a time if that is shorter. */
export function waitAtMost(clock: Clock, ms: number, promise: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const stopListening = onSettled(promise, () => {
      cancel();
      resolve();
    });
    const cancel = clock.after(ms, () => {
      stopListening();
      resolve();
    });
  });
}
