import type { ProcessMemory } from './process-memory.ts';

/** A process that uses more of a core than this is busy, and V8 collects its garbage often enough. */
const quietShareMax = 0.25;
const growthBytesMin = 16 * 2 ** 20;
const growthShareMin = 0.1;
/** See `limit`. */
const [usualBytesMax, largeGrowthShare] = [768 * 2 ** 20, 0.15];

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
    this.#process.setQuiet?.(cpuShare <= quietShareMax);
    this.#keepBelow((least) =>
      cpuShare > quietShareMax ? Infinity : least + Math.max(growthBytesMin, growthShareMin * least),
    );
  }

  /** Collects at any load, but only once the process is large. Call it several times a second. */
  limit(): void {
    this.#keepBelow((least) => Math.max(usualBytesMax, (1 + largeGrowthShare) * least));
  }

  #keepBelow(bytesMaxOf: (leastBytes: number) => number): void {
    const process = this.#process;
    const bytes = process.bytes();
    this.#leastBytes = Math.min(this.#leastBytes, bytes);
    const bytesMax = bytesMaxOf(this.#leastBytes);
    if (bytes <= bytesMax) return;
    process.releaseFreed();
    if (process.bytes() <= bytesMax) return;
    process.collectGarbage();
    process.releaseFreed();
    this.#leastBytes = process.bytes();
  }
}
