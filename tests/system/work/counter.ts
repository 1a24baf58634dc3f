import { once } from 'node:events';
import { Session } from 'node:inspector/promises';
import { GCProfiler, getHeapStatistics } from 'node:v8';
import type { Work } from './baseline.ts';

const root = new URL('../../..', import.meta.url).href;

// V8 counts all calls only in code that it compiles after this.
const session = new Session();
session.connect();
await session.post('Profiler.enable');
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });

/** Resolves when the process has nothing left to do: it would end, if it had no sockets and child processes. */
export async function untilIdle(): Promise<void> {
  const handles = (process as unknown as { _getActiveHandles(): NodeJS.RefCounted[] })._getActiveHandles();
  for (const handle of handles) handle.unref();
  await once(process, 'beforeExit');
  for (const handle of handles) handle.ref();
}

/** The calls since the last time, by function, in SignalDB and its libraries. Names have no lines and no versions. */
async function takeCalls(): Promise<Record<string, number>> {
  const calls: Record<string, number> = {};
  for (const { url, functions } of (await session.post('Profiler.takePreciseCoverage')).result) {
    const file = url.replace(root, '').replace(/.*\/node_modules\//, '');
    if (!url.startsWith('file:') || /^(tests|bench)\//.test(file)) continue;
    for (const { functionName, ranges } of functions) {
      const name = `${file} ${functionName || '(anonymous)'}`;
      if (ranges[0]!.count > 0) calls[name] = (calls[name] ?? 0) + ranges[0]!.count;
    }
  }
  return calls;
}

/** Counts what this thread does during a task. */
export async function countWork(task: () => Promise<void>): Promise<Work> {
  await takeCalls();
  const collections = new GCProfiler();
  collections.start();
  const usedBefore = getHeapStatistics().used_heap_size;
  await task();
  let bytes = getHeapStatistics().used_heap_size - usedBefore;
  for (const { beforeGC, afterGC } of collections.stop().statistics)
    bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  const functions = await takeCalls();
  return { calls: Object.values(functions).reduce((sum, calls) => sum + calls, 0), bytes, functions };
}
