// Gives a process and its children a memory limit, as a container does.
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** A control group of Linux with a memory limit. */
export interface MemoryLimit {
  /** The command that runs a program inside the group. The program and its arguments follow it. */
  readonly launcher: readonly string[];
  /** The memory that the kernel can't take back, in bytes: everything but cached files. */
  usedBytes(): number;
  /** How many processes the kernel has killed for lack of memory. */
  kills(): number;
  /** Removes the group. Blocks for up to 10 s, until its processes have ended. */
  remove(): void;
}

const versions = [
  {
    own: /^\d+:memory:(.*)$/m,
    root: '/sys/fs/cgroup/memory',
    limit: 'memory.limit_in_bytes',
    swap: (bytes: number) => ['memory.memsw.limit_in_bytes', bytes] as const,
    events: 'memory.oom_control',
    used: ['rss', 'shmem'],
  },
  {
    own: /^0::(.*)$/m,
    root: '/sys/fs/cgroup',
    limit: 'memory.max',
    swap: () => ['memory.swap.max', 0] as const,
    events: 'memory.events',
    used: ['anon', 'shmem'],
  },
];

/**
 * Creates a group inside the one of this process, so that the limits of that one still apply. Undefined if Linux
 * doesn't allow it: it needs root, and with cgroup v2 a group that passes the memory controller on.
 */
export function createMemoryLimit(name: string, bytes: number): MemoryLimit | undefined {
  const groups = readFileSync('/proc/self/cgroup', 'utf8');
  const version = versions.find(({ own }) => own.test(groups));
  if (version === undefined) return undefined;
  const dir = join(version.root, version.own.exec(groups)![1]!, `signaldb-soak-${process.pid}-${name}`);
  const remove = () => {
    for (let tries = 0; tries < 100 && existsSync(dir); tries++) {
      try {
        rmdirSync(dir);
      } catch {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
      }
    }
  };
  try {
    mkdirSync(dir);
    writeFileSync(join(dir, version.limit), String(bytes), { flag: 'r+' });
    const [swap, swapBytes] = version.swap(bytes);
    if (existsSync(join(dir, swap))) writeFileSync(join(dir, swap), String(swapBytes));
  } catch {
    remove();
    return undefined;
  }
  const figure = (file: string, key: string) =>
    Number(new RegExp(`^${key} (\\d+)$`, 'm').exec(readFileSync(join(dir, file), 'utf8'))?.[1] ?? 0);
  return {
    launcher: ['sh', '-c', 'echo $$ > "$0" && exec "$@"', join(dir, 'cgroup.procs')],
    usedBytes: () => version.used.reduce((sum, key) => sum + figure('memory.stat', key), 0),
    kills: () => figure(version.events, 'oom_kill'),
    remove,
  };
}
