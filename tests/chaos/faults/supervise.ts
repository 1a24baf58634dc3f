import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster, ProcessName } from '../../system/cluster.ts';

/** Restarts processes that have ended, like an operating system or Kubernetes. */
export interface Supervisor {
  /** Starts a process and watches it, unless it is running. */
  start(name: ProcessName): void;
  /** Watches a running process. Returns at once. */
  watch(name: ProcessName): void;
  /** Says whether the end of this process is expected from now on, or is a crash. */
  expectEnd(name: ProcessName, isExpected: boolean): void;
  /** Restarts no more processes. */
  stop(): void;
}

const restartDelayMs = 1_000;

/** `onCrash` is called if a process has ended by itself. */
export function superviseProcesses(cluster: Cluster, onCrash: (process: ProcessName, how: string) => void): Supervisor {
  const expected = new Set<ProcessName>();
  let isStopped = false;

  const restartAfterEnd = async (name: ProcessName) => {
    const process = cluster.process(name);
    const code = await process.exited;
    if (process.wasKilled) return;
    if (!expected.has(name)) onCrash(name, code === null ? 'killed by a signal' : `exit code ${code}`);
    if (isStopped) return;
    await sleep(restartDelayMs);
    if (!isStopped && cluster.processes.get(name) === process) supervisor.start(name);
  };
  const supervisor: Supervisor = {
    start(name) {
      const process = cluster.process(name);
      if (process.running) return;
      process.start();
      supervisor.watch(name);
    },
    watch(name) {
      void restartAfterEnd(name); // Nobody may wait for this: it takes as long as the process runs.
    },
    expectEnd(name, isExpected) {
      if (isExpected) expected.add(name);
      else expected.delete(name);
    },
    stop() {
      isStopped = true;
    },
  };
  return supervisor;
}
