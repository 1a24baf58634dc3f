import type { Machine } from '../memory/default-budget.ts';
import { measureCoreWaits, type ThreadPeriod } from './core-waits.ts';
import type { Host } from './host.ts';

/** A storm rests this many times as long as its thread's wait for a core has exceeded its work. */
const restFactor = 4;
const restMsMax = 300;
/** After such a gap between two slices, there is no storm. */
const gapMsMax = 1000;

/** Whether the container's CPU limit is below one core. Its thread then waits for that limit, and a rest helps nobody. */
export function isThrottled({ readText }: Pick<Machine, 'readText'>): boolean {
  const ofVersion1 = (name: string) => readText(`/sys/fs/cgroup/cpu/cpu.cfs_${name}_us`);
  const limit = readText('/sys/fs/cgroup/cpu.max')?.split(' ') ?? [ofVersion1('quota'), ofVersion1('period')];
  const cores = Number(limit[0]) / Number(limit[1]);
  return cores > 0 && cores < 1;
}

/**
 * The kernel divides cores among processes, whatever their classes of work. So while a thread gets less than half of a
 * core, its storm rests between slices, and leaves that time to the other services.
 */
export class CoreReserve {
  readonly #host: Host;
  readonly #measure: () => ThreadPeriod;
  /** Slices that didn't wait make up for one that does. */
  #savedMs = 0;
  #untilMs = 0;

  constructor(host: Host) {
    this.#host = host;
    this.#measure = measureCoreWaits(host);
  }

  get isResting(): boolean {
    return this.#host.now() < this.#untilMs;
  }

  /** Call this after each slice of work that may rest. @param isStorm whether further surges or queries wait */
  afterSlice(isStorm: boolean): void {
    const { ms, busyMs, waitedMs } = this.#measure();
    const restMs = isStorm && ms < gapMsMax ? restFactor * (waitedMs - busyMs) - this.#savedMs : 0;
    this.#untilMs = this.#host.now() + Math.min(restMs, restMsMax);
    this.#savedMs = Math.max(0, Math.min(-restMs, restMsMax));
  }
}
