import { performance } from 'node:perf_hooks';
import { setImmediate, setTimeout } from 'node:timers';

/** The clock and the event loop of a scheduler. */
export interface Host {
  now(): number;
  /** The thread's CPU time. */
  busyMs(): number;
  /** The total idle time of the thread's event loop. */
  idleMs(): number;
  /** Calls back in the next turn of the event loop. */
  nextTurn(callback: () => void): void;
  /** Calls back when all promises have run as far as they can, before the event loop turns. */
  afterPromises(callback: () => void): void;
  after(ms: number, callback: () => void): Disposable;
}

// A test's fake timers must not reach the scheduler, which outlives them.
const [immediate, timeout, { nextTick, threadCpuUsage }] = [setImmediate, setTimeout, process];
const now = performance.now.bind(performance);
const { nodeTiming } = performance;
/** Reading the CPU time is a system call. */
const readMsMin = 0.25;
let read = { atMs: -Infinity, cpuMs: 0 };

/** Those of this thread. */
export const threadHost: Host = {
  now,
  busyMs() {
    if (now() - read.atMs >= readMsMin) {
      const { user, system } = threadCpuUsage();
      read = { atMs: now(), cpuMs: (user + system) / 1000 };
    }
    return read.cpuMs;
  },
  idleMs: () => nodeTiming.idleTime,
  nextTurn: (callback) => void immediate(callback),
  afterPromises: (callback) => void Promise.resolve(callback).then(nextTick),
  after: (ms, callback) => timeout(callback, ms),
};
