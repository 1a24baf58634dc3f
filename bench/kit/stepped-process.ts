// Preloaded into a process that follows stepping-clock.ts. `Date` and `performance.now` move in all threads. Timers and
// files' times move in the main thread. `AbortSignal.timeout` and the timeouts of sockets keep real time.
import { once } from 'node:events';
import files from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import promisedTimers from 'node:timers/promises';
import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads';
import type { Step } from './stepping-clock.ts';

/** Node has no public way to change the delay of a timer. */
type Timer = NodeJS.Timeout & { _idleTimeout: number; _destroyed: boolean };

const offsets = (getEnvironmentData('clock') ?? new Float64Array(new SharedArrayBuffer(16))) as Float64Array;
const [wall, steady] = [0, 1];
const [realNow, realElapsed] = [Date.now, performance.now.bind(performance)];
Date.now = () => realNow() + offsets[wall]!;
performance.now = () => realElapsed() + offsets[steady]!;
globalThis.Date = new Proxy(Date, {
  construct: (real, args, derived) => Reflect.construct(real, args.length > 0 ? args : [Date.now()], derived),
});

/** Returns a function that reschedules the pending timers after a step. */
function trackTimers(): () => void {
  const dueMs = new Map<Timer, number>();
  const sweep = () => {
    for (const timer of dueMs.keys()) if (timer._destroyed) dueMs.delete(timer);
  };
  const { refresh } = setInterval(sweep, 1000).unref();
  for (const name of ['setTimeout', 'setInterval'] as const) {
    const real = globalThis[name];
    Reflect.set(globalThis, name, (action: (...args: unknown[]) => void, ms = 1, ...args: unknown[]) => {
      const arm = () => dueMs.set(timer, performance.now() + ms);
      const timer = real(() => {
        arm();
        action(...args);
      }, ms) as Timer;
      const delayMs = timer._idleTimeout;
      timer.refresh = () => {
        if (timer._onTimeout !== null) timer._idleTimeout = delayMs;
        arm();
        return refresh.call(timer) as Timer;
      };
      arm();
      return timer;
    });
  }
  const sleep = promisedTimers.setTimeout;
  promisedTimers.setTimeout = (ms, value, { signal, ref = true } = {}) =>
    new Promise((resolve) => {
      const end = () => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', end);
        // The original rejects with Node's own AbortError.
        resolve(signal?.aborted ? sleep(0, value, { signal }) : value!);
      };
      const timer = setTimeout(end, ms);
      if (!ref) timer.unref();
      signal?.addEventListener('abort', end);
      if (signal?.aborted) end();
    });
  return () => {
    sweep();
    for (const [timer, ms] of [...dueMs].sort((a, b) => a[1] - b[1])) {
      const leftMs = Math.max(1, Math.ceil(ms - performance.now()));
      // Node keeps a list for each distinct delay until that has passed, which would look like a leak.
      const unitMs = leftMs < 10_000 ? 1 : 10 ** Math.floor(Math.log10(leftMs) - 1);
      timer._idleTimeout = Math.ceil(leftMs / unitMs) * unitMs;
      refresh.call(timer);
    }
  };
}

if (isMainThread) {
  setEnvironmentData('clock', offsets);
  const reschedule = trackTimers();
  const history: { atMs: number; offsetMs: number }[] = [];
  const { stat } = files;
  Reflect.set(files, 'stat', async (...args: Parameters<typeof stat>) => {
    const found = await stat(...args);
    const step = found && history.findLast(({ atMs }) => atMs <= found.mtimeMs);
    if (step) found.mtime = new Date(Number(found.mtimeMs) + step.offsetMs);
    return found;
  });
  syncBuiltinESMExports();
  const socket = connect(Number(new URL(import.meta.url).search.slice(1)), '127.0.0.1');
  let hasCaughtUp = false;
  const lines = createInterface({ input: socket }).on('line', (line) => {
    for (const { ms, isWallOnly, atMs } of JSON.parse(line) as Step[]) {
      offsets[wall]! += ms;
      if (!isWallOnly && hasCaughtUp) offsets[steady]! += ms;
      history.push({ atMs, offsetMs: offsets[wall]! });
    }
    reschedule();
    if (hasCaughtUp) socket.write('.');
    hasCaughtUp = true;
  });
  await once(lines, 'line');
  socket.unref();
}
