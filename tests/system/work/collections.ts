// Counts how often a process forces a collection or returns memory. Real counts depend on the machine's speed, so the
// real rules run against a model of the single process: its clock and its garbage advance in fixed steps.
import { ProcessTidier } from '@signaldb/runtime/garbage';
import type { Work } from './baseline.ts';

const MiB = 2 ** 20;
const [usedBytes, collectionCpuMs] = [270 * MiB, 70];
/** V8 collects by itself at this much garbage. The C library keeps that memory for the next buffers. */
const garbageBytesMax = 160 * MiB;
const garbageBytesPerCpuMs = 64 << 10;
const [checkMs, durationMs] = [250, 600_000];
/** The modelled process runs once at each of these CPU loads, in cores. */
const loads = [0.15, 0.6];

/** The calls are collections and trims. The bytes are returned to the operating system, and have to be faulted in again. */
export function countCollections(): Work {
  const functions = { collectGarbage: 0, releaseFreed: 0 };
  let returnedBytes = 0;
  for (const load of loads) {
    let [cpuMs, garbageBytes, freedBytes] = [0, 0, 0];
    function free(): void {
      freedBytes += garbageBytes;
      garbageBytes = 0;
    }
    const memory = {
      bytes: () => usedBytes + garbageBytes + freedBytes,
      collectGarbage() {
        functions.collectGarbage++;
        cpuMs += collectionCpuMs;
        free();
      },
      releaseFreed() {
        functions.releaseFreed++;
        returnedBytes += freedBytes;
        freedBytes = 0;
      },
    };
    const tidier = new ProcessTidier(memory, { isFrugal: true, cpuMs: () => cpuMs });
    const stepBytes = load * checkMs * garbageBytesPerCpuMs;
    for (let ms = checkMs; ms <= durationMs; ms += checkMs) {
      cpuMs += load * checkMs;
      garbageBytes += stepBytes;
      freedBytes = Math.max(0, freedBytes - stepBytes);
      if (garbageBytes > garbageBytesMax) free();
      tidier.check();
      if (ms % ProcessTidier.tickMs === 0) tidier.tick();
    }
  }
  return { calls: functions.collectGarbage + functions.releaseFreed, bytes: returnedBytes, functions };
}
