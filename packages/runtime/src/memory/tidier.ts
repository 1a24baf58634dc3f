import type { ProcessMemory } from './process-memory.ts';

/** A process that uses more of a core than this is busy, and V8 collects its garbage often enough. */
const quietShareMax = 0.25;
const growthBytesMin = 16 * 2 ** 20;
const growthShareMin = 0.1;

/**
 * Keeps a process small while it has little to do. V8 lets hundreds of megabytes of unused buffers wait for its next full
 * collection, which saves time at full load, but takes many minutes to come at a light one.
 */
export class Tidier {
  readonly #process: ProcessMemory;
  /** The least memory since the last collection. */
  #leastBytes = 0;

  constructor(process: ProcessMemory) {
    this.#process = process;
  }

  /** Call this every few seconds, with the share of a core that the process has used since the last call. */
  check(cpuShare: number): void {
    const process = this.#process;
    this.#leastBytes = Math.min(this.#leastBytes, process.bytes());
    const hasGrown = () =>
      process.bytes() - this.#leastBytes > Math.max(growthBytesMin, growthShareMin * this.#leastBytes);
    if (cpuShare > quietShareMax || !hasGrown()) return;
    process.releaseFreed();
    if (!hasGrown()) return;
    process.collectGarbage();
    process.releaseFreed();
    this.#leastBytes = process.bytes();
  }
}
