import { type Host, threadHost } from './host.ts';

/** How a thread has spent an interval. `waitedMs` is the wall time that was neither CPU time nor idle time. */
export interface ThreadPeriod {
  readonly ms: number;
  readonly busyMs: number;
  readonly waitedMs: number;
}

/** Returns a function that measures the period since its last call. */
export function measureCoreWaits(host: Host = threadHost): () => ThreadPeriod {
  const read = () => ({ atMs: host.now(), busyMs: host.busyMs(), idleMs: host.idleMs() });
  let now = read();
  return () => {
    const last = now;
    now = read();
    const [ms, busyMs] = [now.atMs - last.atMs, now.busyMs - last.busyMs];
    return { ms, busyMs, waitedMs: ms - busyMs - (now.idleMs - last.idleMs) };
  };
}
