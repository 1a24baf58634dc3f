// When all garbage is collected ahead of V8's own schedule. V8 lets hundreds of megabytes of unused buffers wait for its
// next full collection, which saves time at full load, but takes many minutes to come at a light one.
//
// The rule is the same for a process and for its threads: collect when memory has grown by some amount over its least
// size since the last collection. Memory that is in use raises that size, so it doesn't cause collection after collection.
// That size follows what is known to be in use: rows that wait for their commit cause no collection, and their release does.
import { fileURLToPath } from 'node:url';
import v8 from 'node:v8';
import vm from 'node:vm';
import { v8Collector } from '@signaldb/grpc/garbage';

const MiB = 2 ** 20;

/** For each situation, the size above which garbage is collected, given the least size since the last collection. */
const thresholds = {
  quietProcess: (least: number) => least + Math.max(10 * MiB, least / 12),
  frugalProcess: (least: number) => Math.max(280 * MiB, least + 24 * MiB, 1.2 * least - 50 * MiB),
  // For separate services, and while the two rules above have used their share of the CPU time.
  largeProcess: (least: number) => Math.max(768 * MiB, 1.15 * least),
  // A thread's heap is small, so a collection takes about 10 ms.
  idleThread: (least: number) => least + Math.max(4 * MiB, least / 4),
  busyThread: (least: number) => least + Math.max(24 * MiB, least / 2),
};

/** The memory of a process or of a thread. */
export interface Collectable {
  bytes(): number;
  /** How much of it is known to be in use. */
  trackedBytes?(): number;
  /** Collects all garbage. This stops the thread for tens of milliseconds. */
  collectGarbage(): void;
  /** See the function of this name. */
  collectInSteps?(): Promise<void>;
  /** Returns memory that was freed to the operating system. */
  releaseFreed(): void;
}

/** After a collection, a process works this many times as long as it took. Returned pages have to be faulted in again. */
const restFactor = 40;

function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Applies the rule to the memory of one process or thread. */
export class Tidier {
  readonly #memory: Collectable;
  /** Without the tracked bytes. */
  #leastBytes = Number.NEGATIVE_INFINITY;
  #collecting: Promise<void> | undefined;
  readonly #cpuMs: () => number;
  /** The CPU time at which memory was last returned, and the CPU time that the last collection took. */
  #returnedAtMs = 0;
  #collectionMs = 0;

  constructor(memory: Collectable, cpuMs: () => number = processCpuMs) {
    this.#memory = memory;
    this.#cpuMs = cpuMs;
  }

  /** Whether the process has worked long enough since memory was last returned. */
  get isRested(): boolean {
    return this.#cpuMs() - this.#returnedAtMs >= restFactor * this.#collectionMs;
  }

  /** The incremental collection that is running. */
  get collecting(): Promise<void> | undefined {
    return this.#collecting;
  }

  collectIfGrown(situation: keyof typeof thresholds): void {
    if (this.#collecting) return;
    const memory = this.#memory;
    const bytes = memory.bytes();
    const trackedBytes = memory.trackedBytes?.() ?? 0;
    this.#leastBytes = Math.min(this.#leastBytes, bytes - trackedBytes);
    const bytesMax = thresholds[situation](Math.max(0, this.#leastBytes + trackedBytes));
    if (bytes <= bytesMax) return;
    this.#returnedAtMs = this.#cpuMs();
    memory.releaseFreed();
    if (memory.bytes() <= bytesMax) return;
    this.#collecting = memory.collectInSteps?.().then(() => this.#onCollected());
    if (this.#collecting) return;
    memory.collectGarbage();
    this.#onCollected();
  }

  #onCollected(): void {
    this.#memory.releaseFreed();
    this.#leastBytes = this.#memory.bytes() - (this.#memory.trackedBytes?.() ?? 0);
    this.#collecting = undefined;
    this.#collectionMs = this.#cpuMs() - this.#returnedAtMs;
  }
}

/** A process that uses more of a core than this is busy, and V8 collects its garbage often enough. */
const quietShareMax = 0.25;
/** Between these shares, it frees some memory, and returning that costs next to nothing. */
const [idleProcessShareMax, lightShareMax] = [0.003, 0.05];

/** The memory of a whole process. */
export interface CollectableProcess extends Collectable {
  /** The threads of a frugal process keep less of the memory that they free. */
  setFrugal?(isFrugal: boolean): void;
}

export interface ProcessTidierOptions {
  /** Whether the process may share its machine, so that it trades some CPU time for memory. */
  readonly isFrugal: boolean;
  /** Returns the CPU time that the process has used. Tests set it; the default reads `process.cpuUsage`. */
  readonly cpuMs?: () => number;
}

/** Chooses the rule for a process by its load. Unless that is light, collections get a small share of its CPU time. */
export class ProcessTidier {
  /** The interval at which `tick` has to be called. */
  static readonly tickMs = 5000;
  readonly #memory: CollectableProcess;
  readonly #isFrugal: boolean;
  readonly #cpuMs: () => number;
  readonly #tidier: Tidier;
  #tickedAtMs: number;

  constructor(memory: CollectableProcess, { isFrugal, cpuMs = processCpuMs }: ProcessTidierOptions) {
    this.#memory = memory;
    this.#isFrugal = isFrugal;
    this.#cpuMs = cpuMs;
    this.#tidier = new Tidier(memory, cpuMs);
    this.#tickedAtMs = cpuMs();
  }

  /** Call this often in a process without a memory limit. Its guard would act only when the machine is full. */
  check(): void {
    this.#tidier.collectIfGrown(this.#isFrugal && this.#tidier.isRested ? 'frugalProcess' : 'largeProcess');
  }

  /** Measures the load since the last call, and tidies a quiet process. */
  tick(): void {
    const share = (this.#cpuMs() - this.#tickedAtMs) / ProcessTidier.tickMs;
    const [isQuiet, isLight] = [share <= quietShareMax, share <= lightShareMax];
    this.#memory.setFrugal?.(isQuiet || this.#isFrugal);
    if (isLight && share > idleProcessShareMax) this.#memory.releaseFreed();
    if (isLight || (isQuiet && this.#tidier.isRested)) this.#tidier.collectIfGrown('quietProcess');
    this.#tickedAtMs = this.#cpuMs();
  }
}

/** Collects all garbage of the calling thread at once. */
export function collectGarbage(): void {
  const collector = v8Collector();
  collector();
  // Another thread frees the buffers of a collection. The next collection waits for it.
  collector({ type: 'minor' });
}

/**
 * Collects it incrementally. A forced collection drops the shapes of all classes that have no object at that moment, and
 * with them most optimized code. An incremental one keeps them.
 */
export async function collectInSteps(): Promise<void> {
  // These come first: if a context is created during a measurement, V8 never finishes marking, and the thread hangs.
  const collector = v8Collector();
  createInternalContext();
  // Measuring is the only way to start an incremental collection. Node would warn that it is experimental.
  const { emitWarning } = process;
  process.emitWarning = () => {};
  const marked = vm.measureMemory({ execution: 'eager' });
  process.emitWarning = emitWarning;
  await marked;
  collector({ type: 'minor' });
}

/**
 * Node.js runs some of its regular expressions in a context that it creates at their first use, for example when the
 * reader of a web stream is released. Converting a Windows path is the cheapest such use.
 */
function createInternalContext(): void {
  fileURLToPath('file:///C:/', { windows: true });
}

/** A process can collect only the garbage of its main thread, so each other thread looks after its own. */
const thread = new Tidier({
  bytes() {
    const { used_heap_size: heap, external_memory: buffers } = v8.getHeapStatistics();
    return heap + buffers;
  },
  collectGarbage,
  collectInSteps,
  releaseFreed() {},
});

const checkMs = 2000;
const idleShareMax = 0.05;

/**
 * Call this once in a worker thread. A busy thread is left to V8.
 * @param dropUnused empties pools of what wasn't used since its last call
 */
export function keepThreadSmall(dropUnused?: () => void): void {
  let before = performance.eventLoopUtilization();
  setInterval(() => {
    dropUnused?.();
    if (performance.eventLoopUtilization(before).utilization <= idleShareMax) thread.collectIfGrown('idleThread');
    before = performance.eventLoopUtilization();
  }, checkMs).unref();
}

/** Call this between two large tasks of a thread, when little of its memory is in use. It resolves after the collection. */
export async function tidyBetweenTasks(): Promise<void> {
  thread.collectIfGrown('busyThread');
  await thread.collecting;
}

/**
 * Makes V8 collect early in the threads that start from now on. They would otherwise have the main thread's limit, with
 * which each of them gathers over 100 MB of garbage.
 */
export function limitGarbageOfThreads(): void {
  v8.setFlagsFromString('--initial-old-space-size=48');
}
