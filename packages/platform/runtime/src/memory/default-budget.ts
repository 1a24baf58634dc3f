import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { posix } from 'node:path';

/** A budget, and where its size comes from. */
export interface BudgetSize {
  readonly bytesMax: number;
  readonly source: 'setting' | 'container' | 'machine';
}

export interface Machine {
  readonly totalBytes: number;
  /** Undefined if the file can't be read. */
  readText(path: string): string | undefined;
}

export const thisMachine: Machine = {
  totalBytes: totalmem(),
  readText(path) {
    try {
      return readFileSync(path, 'utf8');
    } catch {
      return undefined;
    }
  },
};

/** The memory limit of the container. Without one, half of the machine, which other programs use too. */
export function defaultBudget(machine: Machine = thisMachine): BudgetSize {
  const container = findContainer(machine);
  if (container) return { bytesMax: container.bytesMax, source: 'container' };
  return { bytesMax: Math.floor(machine.totalBytes / 2), source: 'machine' };
}

/** A control group with a memory limit. */
export interface Container {
  readonly bytesMax: number;
  /** What all of its processes use, with files in memory (tmpfs) but without cached files. */
  usedBytes(): number;
}

const versions = [
  {
    own: /^\d+:(?:[\w,]+,)?memory(?:,[\w,]+)?:(.*)$/m,
    root: '/sys/fs/cgroup/memory',
    files: ['memory.limit_in_bytes'],
    used: /^total_(?:rss|shmem) (\d+)$/gm,
  },
  { own: /^0::(.*)$/m, root: '/sys/fs/cgroup', files: ['memory.max', 'memory.high'], used: /^(?:anon|shmem) (\d+)$/gm },
];

/**
 * Finds the lowest limit of the process's control group and of those above it, in cgroup v1 or v2. Node's
 * `process.constrainedMemory` misses those above it, such as the limit of a systemd slice. A container may see its own
 * group as the root, so groups that aren't there are skipped.
 */
export function findContainer({ readText, totalBytes }: Machine = thisMachine): Container | undefined {
  const groups = readText('/proc/self/cgroup') ?? '';
  let lowest: Container | undefined;
  for (const { own, root, files, used } of versions) {
    let folder = root;
    for (const name of own.exec(groups)?.[1]?.split('/') ?? []) {
      folder = posix.join(folder, name);
      const limits = files.map((file) => Number(readText(posix.join(folder, file))));
      const bytesMax = Math.min(...limits.filter((bytes) => bytes > 0));
      const stat = posix.join(folder, 'memory.stat');
      const usedBytes = () => [...(readText(stat) ?? '').matchAll(used)].reduce((sum, [, n]) => sum + Number(n), 0);
      if (bytesMax < (lowest?.bytesMax ?? totalBytes)) lowest = { bytesMax, usedBytes };
    }
  }
  return lowest;
}
