// Measures a process and its children with Linux's /proc, because each tenant's SQL runs in its own process.
import { readdirSync, readFileSync } from 'node:fs';

export interface TreeUsage {
  readonly memoryBytes: number;
  readonly openFiles: number;
  readonly cpuSeconds: number;
}

const ticksPerSecond = 100;

/** The resources of a process and its present children. Includes the CPU time of children that have ended. */
export function usageOf(pid: number): TreeUsage {
  const all = treeOf(pid).map(usageOfProcess);
  const sum = (of: (usage: TreeUsage) => number) => all.reduce((total, usage) => total + of(usage), 0);
  return {
    memoryBytes: sum(({ memoryBytes }) => memoryBytes),
    openFiles: sum(({ openFiles }) => openFiles),
    cpuSeconds: sum(({ cpuSeconds }) => cpuSeconds),
  };
}

/** The memory of a process and its children without mapped files, such as the programs, which Linux can take back. */
export function privateBytesOf(pid: number | undefined): number {
  if (pid === undefined) return 0;
  const kibibytesOf = (each: number) => /RssAnon:\s+(\d+) kB/.exec(readText(`/proc/${each}/status`) ?? '')?.[1];
  return treeOf(pid).reduce((sum, each) => sum + 1024 * Number(kibibytesOf(each) ?? 0), 0);
}

/** A process and all of its descendants. */
export const treeOf = (pid: number): number[] => [pid, ...childrenOf(pid)];

function childrenOf(pid: number): number[] {
  const tasks = read(`/proc/${pid}/task`, list) ?? [];
  const children = tasks.flatMap((task) => (readText(`/proc/${pid}/task/${task}/children`) ?? '').split(' '));
  return children
    .filter(Boolean)
    .map(Number)
    .flatMap((child) => [child, ...childrenOf(child)]);
}

/** Only of one process. */
export function usageOfProcess(pid: number): TreeUsage {
  const resident = /VmRSS:\s+(\d+) kB/.exec(readText(`/proc/${pid}/status`) ?? '')?.[1] ?? 0;
  // The fields after the name in parentheses, which may contain spaces.
  const fields = (readText(`/proc/${pid}/stat`) ?? ') ').split(') ').at(-1)!.split(' ');
  const ticks = [11, 12, 13, 14].reduce((total, field) => total + Number(fields[field] ?? 0), 0);
  return {
    memoryBytes: Number(resident) * 1024,
    openFiles: read(`/proc/${pid}/fd`, list)?.length ?? 0,
    cpuSeconds: ticks / ticksPerSecond,
  };
}

const list = (path: string): string[] => readdirSync(path);
const readText = (path: string) => read(path, (file) => readFileSync(file, 'utf8'));

/** Undefined if a process has ended in the meantime. */
function read<T>(path: string, how: (path: string) => T): T | undefined {
  try {
    return how(path);
  } catch {
    return undefined;
  }
}
