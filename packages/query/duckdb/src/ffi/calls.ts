import { setTimeout as delay } from 'node:timers/promises';
import { Semaphore } from '@signaldb/runtime/async';
import type { NativeFunction } from './library.ts';

/** Calls C functions. */
export interface Calls {
  /** Calls a function and resolves with its result. The caller must keep buffers in the arguments alive until then. */
  call<T>(native: NativeFunction, ...args: readonly unknown[]): Promise<T>;
  /** Waits between two calls. A pause under a millisecond is possible only where calls block their own thread. */
  pause(ms: number): Promise<void>;
}

const onThread = <T>(native: NativeFunction, args: readonly unknown[]) =>
  new Promise<T>((resolve, reject) => {
    native.async(...args, (error: Error | null, value: T) => (error ? reject(error) : resolve(value)));
  });

/**
 * Runs C calls on libuv's threads, at most `slots` at a time. The pool has 4 threads by default and also serves files
 * and DNS, so long calls of queries must not fill it. Callers are served in order of arrival.
 */
export function callSlots(slots: number): Calls {
  const semaphore = new Semaphore({ atOnce: slots });
  return {
    call: (native, ...args) => semaphore.run(() => onThread(native, args)),
    pause: (ms) => delay(Math.ceil(ms)),
  };
}

const neverNotified = new Int32Array(new SharedArrayBuffer(4));

/**
 * Runs C calls synchronously on the calling thread, for threads that have nothing else to do. This saves two thread
 * switches per call, and DuckDB needs thousands of calls to return a large result.
 */
export const directCalls = (beforeCall: () => void): Calls => ({
  async call(native, ...args) {
    beforeCall();
    return native(...args);
  },
  async pause(ms) {
    Atomics.wait(neverNotified, 0, 0, ms);
  },
});
